import { pause } from '@wherry/basics';

/** Maximum delay of a timer, about 25 days. Node.js fires timers with a longer delay after one millisecond. */
export const maxTimerMs = 2 ** 31 - 1;

/** Limits a delay from the spec of a pod to the range that timers support. */
export function timerDelayMs(delayMs: number): number {
  return delayMs > 0 ? Math.min(delayMs, maxTimerMs) : 0;
}

/**
 * Runs a task periodically until the signal is aborted. Waits for `periodMs` before each run. Errors do not end the
 * loop.
 */
export async function runPeriodically(
  periodMs: number,
  task: () => Promise<unknown>,
  onError: (error: unknown) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await pause(periodMs, signal);
    if (signal.aborted) return;
    await task().catch(onError);
  }
}
