/** The delay before a failed pod is replaced, for one node of a DaemonSet or one ordinal of a StatefulSet. */
export interface BackOff {
  readonly sinceMs: number;
  readonly delayMs: number;
}

export interface BackOffMemory {
  /** The generation of the set to which `backOffs` belongs. After a change of the spec, pods are replaced without delay. */
  readonly generation: number | undefined;
  /** The delays by the name of the node or pod. */
  readonly backOffs: Readonly<Record<string, BackOff>>;
}

const firstMs = 1_000;
const longestMs = 15 * 60_000;

/** Returns a copy of the remembered delays that still apply. */
export function currentBackOffs(
  memory: BackOffMemory | undefined,
  generation: number | undefined,
  now: number,
): Map<string, BackOff> {
  const known = memory?.generation === generation ? Object.entries(memory?.backOffs ?? {}) : [];
  return new Map(known.filter(([, backOff]) => !hasBackOffExpired(backOff, now)));
}

/** Returns the remaining delay. The failed pod may be replaced if it is 0. */
export function remainingBackOffMs(backOff: BackOff | undefined, now: number): number {
  return backOff === undefined ? 0 : Math.max(0, backOff.sinceMs + backOff.delayMs - now);
}

/** Starts the next delay, which is twice as long as the last one. */
export function nextBackOff(backOff: BackOff | undefined, now: number): BackOff {
  return { sinceMs: now, delayMs: Math.min(longestMs, Math.max(firstMs, 2 * (backOff?.delayMs ?? 0))) };
}

/** Whether the last failure was so long ago that the next delay is the shortest one again. */
function hasBackOffExpired(backOff: BackOff, now: number): boolean {
  return now - backOff.sinceMs > 2 * longestMs;
}
