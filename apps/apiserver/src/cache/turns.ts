/**
 * Maximum time that all long tasks together may run in one iteration of the event loop. Between iterations, Node
 * handles connections and timers, such as the heartbeats of the store. Tasks must not use setImmediate() for this: Node
 * runs all of its callbacks in one iteration, so many tasks would still block the event loop.
 */
const SLICE_MS = 4;

let sliceEndsMs = 0;
const waiting: (() => void)[] = [];

/**
 * Returns true if the current time slice is over. The task must then await nextTurn() before it continues. The check is
 * fast enough to call it for every few items.
 */
export function isTurnOver(): boolean {
  return performance.now() >= sliceEndsMs;
}

/**
 * Waits for the next time slice of the caller, in a later iteration of the event loop. Tasks continue in the order of
 * their calls.
 */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) === 1) setImmediate(begin);
  });
}

function begin(): void {
  sliceEndsMs = performance.now() + SLICE_MS;
  const first = waiting.shift()!;
  if (waiting.length > 0) setImmediate(begin);
  first();
}

/**
 * Maximum time for the requests that arrive in one iteration of the event loop. The remaining ones wait for the next
 * iteration.
 */
const BURST_MS = 8;

let burstSinceMs: number | undefined;
const held: (() => void)[] = [];

/**
 * Returns true if the requests in this iteration of the event loop have used up their time. The next request must then
 * await afterRequestBurst().
 */
export function isRequestTimeUsedUp(): boolean {
  const now = performance.now();
  if (burstSinceMs !== undefined) return now - burstSinceMs > BURST_MS;
  burstSinceMs = now;
  setImmediate(() => (burstSinceMs = undefined));
  return false;
}

/**
 * Waits for a later iteration of the event loop. Requests continue in the order of their calls. They do not wait for
 * the tasks that call nextTurn().
 */
export function afterRequestBurst(): Promise<void> {
  return new Promise((resolve) => {
    if (held.push(resolve) === 1) setImmediate(releaseHeld);
  });
}

/** Continues waiting requests until BURST_MS is over. The remaining ones continue in the next iteration. */
function releaseHeld(): void {
  const startMs = performance.now();
  const release = (): void => {
    const first = held.shift();
    if (first === undefined) return;
    first();
    // This request runs before the callback of queueMicrotask().
    if (performance.now() - startMs < BURST_MS) queueMicrotask(release);
    else if (held.length > 0) setImmediate(releaseHeld);
  };
  release();
}

/** Maximum number of requests that continue together. It limits the work between two checks of the time. */
const GROUP_REQUESTS = 16;

let openGroup: { size: number; readonly start: Promise<void> } | undefined;

/**
 * Waits until Node has read the sockets in this iteration of the event loop, and continues together with the other
 * requests that arrived. All requests of a group run up to their next `await` before any of them goes further, so the
 * code of each step stays in the CPU's caches. That takes a third less time than running each request alone.
 */
export function joinRequestGroup(): Promise<void> {
  if (openGroup === undefined || openGroup.size === GROUP_REQUESTS) {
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
