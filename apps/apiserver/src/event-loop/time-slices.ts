import type { Steps } from '@wherry/apimachinery';

/**
 * Maximum time that all long tasks together may run in one iteration of the event loop. Between iterations, Node
 * handles connections and timers, such as the heartbeats of the store. Tasks must not use setImmediate() for this: Node
 * runs all of its callbacks in one iteration, so many tasks would still block the event loop.
 */
const sliceMs = 4;

let sliceEndsMs = 0;
const waiting: (() => void)[] = [];

/**
 * Returns true if the current time slice is over. The task must then await nextTimeSlice() before it continues. The check is
 * fast enough to call it for every few items.
 */
export function isTimeSliceOver(): boolean {
  return performance.now() >= sliceEndsMs;
}

/**
 * Waits for the next time slice of the caller, in a later iteration of the event loop. Tasks continue in the order of
 * their calls.
 */
export function nextTimeSlice(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) === 1) setImmediate(begin);
  });
}

function begin(): void {
  sliceEndsMs = performance.now() + sliceMs;
  isBlocking();
  const first = waiting.shift()!;
  if (waiting.length > 0) setImmediate(begin);
  first();
}

/**
 * Some steps of a write cannot be interrupted, and take hundreds of milliseconds for the largest objects. After
 * blockingMs of such steps, the next one waits half as long as they took. One iteration of the event loop would not be enough,
 * because a health check on a new connection needs several.
 */
const blockingMs = 50;
const maxRestMs = 1_000;

let stepsSinceMs: number | undefined;
const paused: (() => void)[] = [];
let isResuming = false;

function isBlocking(): boolean {
  const now = performance.now();
  if (stepsSinceMs !== undefined) return now - stepsSinceMs > blockingMs;
  stepsSinceMs = now;
  setImmediate(() => (stepsSinceMs = undefined));
  return false;
}

/**
 * Call this before a step whose time depends on the size of an object. It returns a promise if earlier steps have
 * blocked the event loop. Paused tasks continue in the order of their calls.
 */
export function pauseIfBlocking(): Promise<void> | undefined {
  return isBlocking() ? pause() : undefined;
}

/** Waits until the paused tasks have had their turn. */
export function pause(): Promise<void> {
  return new Promise((resolve) => {
    paused.push(resolve);
    if (!isResuming) resumeAfterRest(stepsSinceMs ?? performance.now());
  });
}

function resumeAfterRest(startMs: number): void {
  isResuming = true;
  setImmediate(() => {
    const blockedMs = performance.now() - startMs;
    setTimeout(resumePaused, blockedMs > blockingMs ? Math.min(blockedMs / 2, maxRestMs) : 0);
  });
}

/** Continues paused tasks until their steps block the event loop again. */
function resumePaused(): void {
  isBlocking();
  paused.shift()!();
  // The step of this task runs before the callback of queueMicrotask().
  queueMicrotask(() => {
    if (paused.length === 0) isResuming = false;
    else if (isBlocking()) resumeAfterRest(stepsSinceMs!);
    else resumePaused();
  });
}

/** Runs the steps of a computation, and lets other requests run between them if they take long. */
export async function runWithPauses<T>(steps: Steps<T>): Promise<T> {
  for (;;) {
    const waiting = pauseIfBlocking();
    if (waiting !== undefined) await waiting;
    const { done, value } = steps.next();
    if (done) return value;
  }
}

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
    const first = held.shift();
    if (first === undefined) return;
    first();
    // This request runs before the callback of queueMicrotask().
    if (performance.now() - startMs < burstMs) queueMicrotask(release);
    else if (held.length > 0) setImmediate(releaseHeld);
  };
  release();
}

/** Maximum number of requests that continue together. It limits the work between two checks of the time. */
const groupRequests = 16;

let openGroup: { size: number; readonly start: Promise<void> } | undefined;

/**
 * Waits until Node has read the sockets in this iteration of the event loop, and continues together with the other
 * requests that arrived. All requests of a group run up to their next `await` before any of them goes further, so the
 * code of each step stays in the CPU's caches. That takes a third less time than running each request alone.
 */
export function joinRequestGroup(): Promise<void> {
  if (openGroup === undefined || openGroup.size === groupRequests) {
    const { promise, resolve } = Promise.withResolvers<void>();
    const group = (openGroup = { size: 0, start: promise });
    setImmediate(() => {
      if (openGroup === group) openGroup = undefined;
      resolve();
    });
  }
  openGroup.size++;
  return openGroup.start;
}
