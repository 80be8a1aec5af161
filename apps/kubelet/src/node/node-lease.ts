import { leases, type Lease } from '@wherry/api';
import { isAlreadyExists, isConflict, isNotFound } from '@wherry/apimachinery';
import { pause } from '@wherry/basics';
import { formatMicroTime, type RestClient } from '@wherry/client';
import type { Logger } from '../logger.ts';
import { alignedDelayMs } from '../timers.ts';

export interface NodeLeaseOptions {
  readonly client: RestClient;
  readonly log: Logger;
  readonly node: { readonly name: string; uid(): string };
  readonly durationSeconds: number;
  readonly now: () => number;
}

const namespace = 'kube-node-lease';
const retryMs = 1_000;

/**
 * Renews the node's Lease four times within its duration. If the Lease expires, the control plane treats the node as
 * failed.
 */
export async function keepNodeLeaseRenewed(options: NodeLeaseOptions, signal: AbortSignal): Promise<void> {
  const everyMs = (options.durationSeconds * 1000) / 4;
  let lease: Lease | undefined;
  while (!signal.aborted) {
    let waitMs = everyMs;
    try {
      lease = await renew(options, lease, signal);
    } catch (error) {
      if (signal.aborted) return;
      options.log.warn({ err: error }, 'node lease not renewed');
      lease = undefined;
      waitMs = retryMs;
    }
    await pause(alignedDelayMs(waitMs), signal);
  }
}

async function renew(options: NodeLeaseOptions, lease: Lease | undefined, signal: AbortSignal): Promise<Lease> {
  const { client, durationSeconds, now } = options;
  const { name } = options.node;
  const api = client.resource(leases);
  const current = lease ?? (await readLease(options, signal));
  const spec = { holderIdentity: name, leaseDurationSeconds: durationSeconds, renewTime: formatMicroTime(now()) };
  if (current !== undefined) {
    try {
      return await api.update({ ...current, spec: { ...current.spec, ...spec } }, { signal });
    } catch (error) {
      if (!isConflict(error) && !isNotFound(error)) throw error;
      return renew(options, undefined, signal);
    }
  }
  const uid = options.node.uid();
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid }];
  try {
    return await api.create({ metadata: { name, namespace, ownerReferences }, spec }, { signal });
  } catch (error) {
    if (isAlreadyExists(error)) return renew(options, undefined, signal);
    throw error;
  }
}

async function readLease({ client, node }: NodeLeaseOptions, signal: AbortSignal): Promise<Lease | undefined> {
  try {
    return await client.resource(leases).get(node.name, { namespace, signal });
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}
