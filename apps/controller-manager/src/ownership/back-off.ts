/** The delay before a failed pod is replaced, for one node. */
export interface BackOff {
  readonly sinceMs: number;
  readonly delayMs: number;
}

const firstMs = 1_000;
const longestMs = 15 * 60_000;

/** Returns the remaining delay. The failed pod may be replaced if it is 0. */
export function remainingBackOffMs(backOff: BackOff | undefined, now: number): number {
  return backOff === undefined ? 0 : Math.max(0, backOff.sinceMs + backOff.delayMs - now);
}

/** Starts the next delay, which is twice as long as the last one. */
export function nextBackOff(backOff: BackOff | undefined, now: number): BackOff {
  return { sinceMs: now, delayMs: Math.min(longestMs, Math.max(firstMs, 2 * (backOff?.delayMs ?? 0))) };
}

/** Whether the last failure was so long ago that the next delay is the shortest one again. */
export function hasBackOffExpired(backOff: BackOff, now: number): boolean {
  return now - backOff.sinceMs > 2 * longestMs;
}
