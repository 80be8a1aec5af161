import { configMaps, deployments, secrets } from '@wherry/api';
import {
  type AcmeRecord,
  acmeRecordOf,
  describeFailedOrder,
  ingressCertificates,
} from '@wherry/api/ingress-certificates';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { CliError, isStatusReason } from '@wherry/command-line';
import type { HttpsValues } from './https-flags.ts';
import { redirectArgs } from './https-manifest.ts';

const { namespace, name, credentialsName } = ingressCertificates;
const pollMs = 500;

export async function requireDnsCredentials(client: RestClient, { acme }: HttpsValues): Promise<void> {
  if (acme?.dns === undefined) return;
  try {
    await client.resource(secrets).get(credentialsName, { namespace });
  } catch (error) {
    if (!isStatusReason(error, 'NotFound')) throw error;
    const command = `kubectl -n ${namespace} create secret generic ${credentialsName} --from-env-file=FILE`;
    throw new CliError(`DNS-01 needs the variables of your provider in a Secret; create it with "${command}"`);
  }
}

/** The arguments are one field. If the owner has changed one of them, the add-on cannot add its own. */
export async function requireRedirect(client: RestClient): Promise<void> {
  const { spec } = await client.resource(deployments).get('traefik', { namespace });
  const args = spec.template.spec.containers.flatMap((container) => container.args ?? []);
  const missing = redirectArgs.filter((one) => !args.includes(one));
  if (missing.length === 0) return;
  throw new CliError(
    `you have changed the arguments of Deployment ${namespace}/traefik; add ${missing.join(' ')} to them, or undo your changes with --force-conflicts`,
  );
}

/** Returns a sentence for each certificate that is missing or due. */
export async function readCertificateProblems(client: RestClient): Promise<string[]> {
  return problemsOf(await readRecord(client));
}

/** Waits until each order has been tried once with the current settings. Returns the problems. */
export async function waitForOrders(
  client: RestClient,
  limits: { timeoutMs: number; signal: AbortSignal | undefined },
): Promise<string[]> {
  const isSettled = async (): Promise<boolean> => {
    const { settings, status, problem } = await readRecord(client);
    if (problem !== undefined) return true;
    if (status === undefined || status.requestedAt !== settings?.requestedAt) return false;
    return status.certificates.every(({ attempts, error }) => attempts === undefined || error !== undefined);
  };
  await poll(isSettled, { ...limits, intervalMs: pollMs });
  return readCertificateProblems(client);
}

function problemsOf({ settings, status, problem }: AcmeRecord): string[] {
  if (problem !== undefined) return [`no certificates are ordered: ${problem}`];
  if (status === undefined || status.requestedAt !== settings?.requestedAt)
    return ['the orders of certificates with these settings have not begun'];
  return status.certificates
    .filter(({ attempts, error }) => attempts !== undefined || error !== undefined)
    .map((one) => describeFailedOrder(one) ?? `the certificate for ${one.name} is being ordered`);
}

async function readRecord(client: RestClient): Promise<AcmeRecord> {
  try {
    return acmeRecordOf(await client.resource(configMaps).get(name, { namespace }));
  } catch (error) {
    if (!isStatusReason(error, 'NotFound')) throw error;
    const problem = `ConfigMap ${namespace}/${name} does not exist; run "wherry addon enable ingress"`;
    return { settings: undefined, status: undefined, problem };
  }
}
