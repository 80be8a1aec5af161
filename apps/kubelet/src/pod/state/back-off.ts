/**
 * The delay before the next restart of a container, as in upstream's flowcontrol.Backoff. It doubles from 10 seconds to
 * 5 minutes, and is reset after 10 minutes without a failure.
 */
export interface BackOff {
  readonly delayMs: number;
  readonly lastUpdateMs: number;
}

export const initialDelayMs = 10_000;
export const maxDelayMs = 300_000;
const forgetAfterMs = 2 * maxDelayMs;

/**
 * Returns the back-off after a container was restarted again.
 * @param eventMs time at which the container had exited
 * @param nowMs time of the restart
 * @param firstMs the first delay
 */
export function nextBackOff(
  entry: BackOff | undefined,
  eventMs: number,
  nowMs: number,
  firstMs: number = initialDelayMs,
): BackOff {
  if (entry === undefined || eventMs - entry.lastUpdateMs > forgetAfterMs) {
    return { delayMs: firstMs, lastUpdateMs: nowMs };
  }
  return { delayMs: Math.min(entry.delayMs * 2, Math.max(maxDelayMs, firstMs)), lastUpdateMs: nowMs };
}

/** Returns the time at which a container that exited at `eventMs` may restart, or 0 if it may restart now. */
export function restartTimeMs(entry: BackOff | undefined, eventMs: number, nowMs: number): number {
  if (entry === undefined || eventMs - entry.lastUpdateMs > forgetAfterMs) return 0;
  const until = eventMs + entry.delayMs;
  return nowMs < until ? until : 0;
}
