import { afterMicrotasks } from './time-slices.ts';

/**
 * Maximum time for the requests that arrive in one iteration of the event loop. The remaining ones wait for the next
 * iteration.
 */
const burstMs = 8;

let burstSinceMs: number | undefined;

/**
 * Returns true if the requests in this iteration of the event loop have used up their time. The next request must then
 * await afterRequestBurst().
 */
export function isRequestTimeUsedUp(): boolean {
  const now = performance.now();
  if (burstSinceMs !== undefined) return now - burstSinceMs > burstMs;
  burstSinceMs = now;
  setImmediate(() => (burstSinceMs = undefined));
  return false;
}

/**
 * Waits for a later iteration of the event loop. Requests continue in the order of their calls. They do not wait for
 * the tasks that call nextTimeSlice().
 */
export const afterRequestBurst = waitingLine(1);

/**
 * Waits for the other writes that arrive in this iteration of the event loop. All writes of a group finish one step
 * before the next, so the code of the step stays in the caches of the CPU. That saves about a third of their time.
 */
export const startWithOtherWrites = waitingLine(32);

/** Continues waiting requests in groups until burstMs is over. The remaining ones continue in the next iteration. */
function waitingLine(groupSize: number): () => Promise<void> {
  const held: (() => void)[] = [];
  const release = (startMs = performance.now()): void => {
    if (held.length === 0) return;
    if (performance.now() - startMs > burstMs) return void setImmediate(() => release());
    for (const resume of held.splice(0, groupSize)) resume();
    afterMicrotasks(() => release(startMs));
  };
  return () =>
    new Promise((resolve) => {
      if (held.push(resolve) === 1) setImmediate(() => release());
    });
}
