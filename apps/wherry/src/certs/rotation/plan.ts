import { createPublicKey, sign, verify } from 'node:crypto';
import { type ConfigMap, configMaps } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { CliError, isStatusReason } from '@wherry/command-line';
import { pemBlocks } from '@wherry/pki/cluster-keys';
import { clusterConfigurationMapName } from '../../config/cluster-configuration.ts';
import { caCertHash } from '../bootstrap/ca-cert-hash.ts';

/** Contents of files, by their paths below the `pki` folder. */
export type KeyFiles = Readonly<Record<string, string>>;

/**
 * The plan of `wherry certs rotate`. It stays in the cluster afterwards, for hosts that were off. Write access
 * to a ConfigMap must not be enough to add an authority, so the old authority signs the new ones, which sign the plan.
 */
export interface Plan {
  readonly version: 1;
  /** The new authorities, and the new public key of service accounts. */
  readonly publicFiles: KeyFiles;
  /** The signature of `publicFiles` by the old authority. */
  readonly handover: string;
  /** The hashes of all earlier authorities, by which a worker recognizes its cluster. */
  readonly former: readonly string[];
  /** The new private keys, encrypted for each control plane. */
  readonly sealed: Readonly<Record<string, string>>;
  readonly stage: number;
  /** The control planes whose turn in this stage has not come yet. */
  readonly later: readonly string[];
  readonly state: 'running' | 'paused' | 'finished';
}

const namespace = 'kube-system';
const planKey = 'KeyRotation';
const signatureKey = 'KeyRotationSignature';

export function newAuthorityOf({ publicFiles }: Plan): string {
  return publicFiles['ca.crt']!;
}

export function idOf(plan: Plan): string {
  return caCertHash(newAuthorityOf(plan));
}

/** Returns the plan of the cluster, unless there is none that the authorities in `caPem` vouch for. */
export async function readPlan(client: RestClient, caPem: string, signal?: AbortSignal): Promise<Plan | undefined> {
  const { data = {} } = (await findConfigMap(client, signal)) ?? {};
  const text = data[planKey];
  const signature = data[signatureKey] ?? '';
  if (text === undefined) return undefined;
  try {
    const plan = JSON.parse(text) as Plan;
    if (plan.version !== 1 || !isVouchedFor(plan, caPem)) return undefined;
    return isSignedBy(newAuthorityOf(plan), text, signature) ? plan : undefined;
  } catch {
    // Wherry has not written this text. The next rotation replaces it.
    return undefined;
  }
}

/** Whether a host that trusts `caPem` may follow a plan: it has the new authority, or one that has signed the new keys. */
export function isVouchedFor(plan: Plan, caPem: string): boolean {
  return caPem === newAuthorityOf(plan) || isSignedBy(caPem, JSON.stringify(plan.publicFiles), plan.handover);
}

/** @throws {CliError} if `expected` is given, and the cluster has another plan by now */
export async function writePlan(client: RestClient, plan: Plan, key: string, expected?: Plan): Promise<void> {
  const text = JSON.stringify(plan);
  const data = { [planKey]: text, [signatureKey]: signWith(key, text) };
  const found = await findConfigMap(client);
  const resource = client.resource(configMaps);
  const stored = found?.data?.[planKey];
  if (stored === text) return;
  if (expected !== undefined && stored !== JSON.stringify(expected))
    throw new CliError('another "wherry certs rotate" has taken over; let that one finish');
  if (found === undefined) await resource.create({ metadata: { name: clusterConfigurationMapName, namespace }, data });
  else await resource.update({ ...found, data: { ...found.data, ...data } });
}

export function signWith(key: string, text: string): string {
  return sign('sha256', Buffer.from(text), key).toString('base64');
}

export function isSignedBy(authorities: string, text: string, signature: string): boolean {
  return pemBlocks(authorities).some((authority) =>
    verify('sha256', Buffer.from(text), createPublicKey(authority), Buffer.from(signature, 'base64')),
  );
}

/** Nodes and bootstrap tokens may read this ConfigMap. A cluster of `wherry up` has it only for the plan. */
async function findConfigMap(client: RestClient, signal?: AbortSignal): Promise<ConfigMap | undefined> {
  try {
    return await client.resource(configMaps).get(clusterConfigurationMapName, { namespace, signal });
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  }
}
