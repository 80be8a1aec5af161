import { pause } from '@wherry/basics';

/** Maximum delay of a timer, about 25 days. Node.js fires timers with a longer delay after one millisecond. */
export const maxTimerMs = 2 ** 31 - 1;

const tickMs = 1_000;
/** Timers can fire a little early. Such a run must not count as nearly a whole tick late. */
const tickMarginMs = 5;
const maxShiftMs = 100;

/** Limits a delay from the spec of a pod to the range that timers support. */
export function timerDelayMs(delayMs: number): number {
  return delayMs > 0 ? Math.min(delayMs, maxTimerMs) : 0;
}

/**
 * Returns the delay until the next run of a periodic task. It is up to 100 ms shorter than the period, so that all tasks
 * move to the start of a second. Together they need half the CPU time, because a process wakes up with cold caches.
 * Tasks that end more than 100 ms late drift away again, which limits the work of one moment.
 */
export function alignedDelayMs(periodMs: number): number {
  if (periodMs < tickMs) return periodMs;
  const lateMs = Math.floor(performance.now() % tickMs) - tickMarginMs;
  return periodMs - Math.min(lateMs, maxShiftMs);
}

/**
 * Runs a task periodically until the signal is aborted. Waits for about `periodMs` before each run. Errors do not end
 * the loop.
 */
export async function runPeriodically(
  periodMs: number,
  task: () => unknown,
  onError: (error: unknown) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await pause(alignedDelayMs(periodMs), signal);
    if (signal.aborted) return;
    try {
      await task();
    } catch (error) {
      onError(error);
    }
  }
}
