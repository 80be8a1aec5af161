/** Reads and writes the Secrets and the ConfigMap. Reads bypass the informers, because an old state would repeat an order. */
import { configMaps, type Secret, secrets } from '@wherry/api';
import {
  acmeRecordOf,
  type AcmeSettings,
  type AcmeStatus,
  ingressCertificates,
} from '@wherry/api/ingress-certificates';
import { isNotFound } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';

const { namespace, name, credentialsName } = ingressCertificates;

export interface Records {
  readonly settings: AcmeSettings;
  readonly status: AcmeStatus | undefined;
  readonly secret: Secret | undefined;
  readonly credentials: Secret | undefined;
}

export async function readRecords(client: RestClient, signal: AbortSignal): Promise<Records> {
  const readSecret = async (one: string): Promise<Secret | undefined> => {
    try {
      return await client.resource(secrets).get(one, { namespace, signal });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  };
  const { settings, status } = acmeRecordOf(await client.resource(configMaps).get(name, { namespace, signal }));
  if (settings === undefined)
    throw new Error('the settings are missing; run "wherry addon enable ingress --force-conflicts"');
  return { settings, status, secret: await readSecret(name), credentials: await readSecret(credentialsName) };
}

/** Fails if the Secret has changed since `live` was read. */
export async function writeSecret(
  client: RestClient,
  live: Secret | undefined,
  data: Record<string, string>,
): Promise<void> {
  if (Object.entries(data).every(([key, value]) => live?.data?.[key] === value)) return;
  const metadata = { name, namespace, resourceVersion: live?.metadata.resourceVersion };
  // With server-side apply, a role can allow the creation of a single name.
  const options = { type: 'apply', namespace, fieldManager: name, force: true } as const;
  await client.resource(secrets).patch(name, { apiVersion: 'v1', kind: 'Secret', metadata, data }, options);
}

/** Also removes the last problem. */
export async function writeStatus(client: RestClient, status: AcmeStatus): Promise<void> {
  const data = { status: JSON.stringify(status, undefined, 2), problem: null };
  await client.resource(configMaps).patch(name, { data }, { type: 'merge', namespace });
}

export async function writeProblem(client: RestClient, problem: string): Promise<void> {
  await client.resource(configMaps).patch(name, { data: { problem } }, { type: 'merge', namespace });
}

/** Returns the variables for the DNS provider. A value from a file usually ends with a line break. */
export function variablesOf(credentials: Secret | undefined): Record<string, string> {
  const entries = Object.entries(credentials?.data ?? {});
  return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString().trim()]));
}
