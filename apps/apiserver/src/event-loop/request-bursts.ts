import { afterMicrotasks } from './time-slices.ts';

/**
 * Maximum time for the requests that arrive in one iteration of the event loop. The remaining ones wait for the next
 * iteration.
 */
const burstMs = 8;

let burstSinceMs: number | undefined;
const held: (() => void)[] = [];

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
export function afterRequestBurst(): Promise<void> {
  return new Promise((resolve) => {
    if (held.push(resolve) === 1) setImmediate(releaseHeld);
  });
}

/** Continues waiting requests until burstMs is over. The remaining ones continue in the next iteration. */
function releaseHeld(): void {
  const startMs = performance.now();
  const release = (): void => {
    if (held.length === 0) return;
    if (performance.now() - startMs > burstMs) return void setImmediate(releaseHeld);
    held.shift()!();
    afterMicrotasks(release);
  };
  release();
}
