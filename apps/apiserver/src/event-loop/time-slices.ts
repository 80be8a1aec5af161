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
    waiting.push(resolve);
    if (waiting.length === 1) setImmediate(begin);
  });
}

function begin(): void {
  sliceEndsMs = performance.now() + sliceMs;
  measureSteps();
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
const beforeStep: (() => void)[] = [];
const paused: (() => void)[] = [];
let isResuming = false;
let restEndsMs = 0;

/** Whether the steps in this iteration of the event loop have taken too long. */
function isBlocking(): boolean {
  return stepsSinceMs !== undefined && performance.now() - stepsSinceMs > blockingMs;
}

/** Measures the time from the first step to the end of this iteration, and plans a rest if that time was long. */
function measureSteps(): void {
  if (stepsSinceMs !== undefined) return;
  const startMs = performance.now();
  stepsSinceMs = startMs;
  setImmediate(() => {
    stepsSinceMs = undefined;
    const endMs = performance.now();
    const durationMs = endMs - startMs;
    if (durationMs > blockingMs) restEndsMs = endMs + Math.min(durationMs / 2, maxRestMs);
  });
}

/** Whether long steps have run a moment ago. A new task with long steps must then await pause(). Others need not. */
export function isResting(): boolean {
  return isResuming || performance.now() < restEndsMs;
}

/**
 * Await this before a step whose time depends on the size of an object. It waits if earlier steps have blocked the event
 * loop. Tasks continue in the order of their calls.
 */
export function pauseIfBlocking(): Promise<void> {
  return new Promise((resolve) => {
    beforeStep.push(resolve);
    if (beforeStep.length === 1) void Promise.resolve().then(beginStep);
  });
}

/** Checks the time for one task, and for the next one only after that step. Otherwise all would pass at once. */
function beginStep(): void {
  const resume = beforeStep.shift()!;
  measureSteps();
  if (isBlocking()) void pause().then(resume);
  else resume();
  if (beforeStep.length > 0) void Promise.resolve().then(beginStep);
}

/** Waits until the paused tasks have had their turn. */
export function pause(): Promise<void> {
  return new Promise((resolve) => {
    paused.push(resolve);
    if (!isResuming) resumeAfterRest();
  });
}

function resumeAfterRest(): void {
  isResuming = true;
  setImmediate(() => setTimeout(resumePaused, Math.max(0, restEndsMs - performance.now())));
}

/** Continues paused tasks until their steps block the event loop again. */
function resumePaused(): void {
  measureSteps();
  paused.shift()!();
  afterMicrotasks(() => {
    if (paused.length === 0) isResuming = false;
    else if (isBlocking()) resumeAfterRest();
    else resumePaused();
  });
}

/** Calls a function when all tasks that have been resumed wait for I/O or a timer again, however often they await. */
export function afterMicrotasks(callback: () => void): void {
  queueMicrotask(() => process.nextTick(callback));
}

/** Runs the steps of a computation, and lets other requests run between them if they take long. */
export async function runWithPauses<T>(steps: Steps<T>): Promise<T> {
  for (;;) {
    await pauseIfBlocking();
    const { done, value } = steps.next();
    if (done) return value;
  }
}
