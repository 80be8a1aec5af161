/** Maximum delay of a timer, about 25 days. Node.js fires timers with a longer delay after one millisecond. */
export const maxTimerMs = 2 ** 31 - 1;

/** Limits a delay from the spec of a pod to the range that timers support. */
export function timerDelayMs(delayMs: number): number {
  return delayMs > 0 ? Math.min(delayMs, maxTimerMs) : 0;
}
