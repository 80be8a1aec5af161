import type { Pod, ReplicaSet } from '@wherry/api';

/** Pods count as failing if they were created and failed within this time. */
const windowMs = 10 * 60_000;
/** Number of times that all replicas may fail before their replacement is delayed. */
const freeRounds = 3;
const firstMs = 1_000;
const longestMs = 60_000;

/**
 * Returns the time until a ReplicaSet whose pods keep failing may create pods again, or undefined if it may do so now.
 * Without the delay, a node that rejects the pods would get new ones all the time, and they would fill the store.
 */
export function replacementDelayMs({ spec }: ReplicaSet, pods: readonly Pod[], now: number): number | undefined {
  const created = pods
    .filter(({ status }) => status?.phase === 'Failed')
    .map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? ''))
    .filter((atMs) => atMs > now - windowMs);
  const rounds = Math.floor(created.length / (spec.replicas ?? 1)) - freeRounds;
  if (rounds <= 0) return undefined;
  const newestMs = created.reduce((a, b) => Math.max(a, b));
  const leftMs = newestMs + Math.min(longestMs, firstMs * 2 ** (rounds - 1)) - now;
  return leftMs > 0 ? leftMs : undefined;
}
