import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runWorkers, WorkQueue } from './work-queue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.restoreAllMocks().useRealTimers());

test('returns a key once, even if it was added several times', async () => {
  const queue = new WorkQueue();
  for (const key of ['a', 'b', 'a', 'a']) queue.add(key);
  expect(queue.length).toBe(2);
  expect([await queue.get(), await queue.get()]).toEqual(['a', 'b']);
});

test('returns a key that was added during its processing only after done', async () => {
  const queue = new WorkQueue();
  queue.add('a');
  expect(await queue.get()).toBe('a');
  queue.add('a');
  expect(queue.length).toBe(0);
  queue.done('a');
  expect(queue.length).toBe(1);
  expect(await queue.get()).toBe('a');
  queue.done('a');
  expect(queue.length).toBe(0);
});

test('serves waiting workers in order', async () => {
  const queue = new WorkQueue();
  const waiting = [queue.get(), queue.get()];
  queue.add('a');
  queue.add('b');
  expect(await Promise.all(waiting)).toEqual(['a', 'b']);
});

test('uses the earliest of several delays', async () => {
  const queue = new WorkQueue();
  queue.addAfter('a', 1_000);
  queue.addAfter('a', 100);
  queue.addAfter('a', 500);
  vi.advanceTimersByTime(99);
  expect(queue.length).toBe(0);
  vi.advanceTimersByTime(1);
  expect(await queue.get()).toBe('a');
  queue.done('a');
  vi.advanceTimersByTime(10_000);
  expect(queue.length).toBe(0);
});

test('doubles the delay with each failure up to 1000 s, until it is reset', async () => {
  const queue = new WorkQueue();
  const delays: number[] = [];
  for (let i = 0; i < 20; i++) {
    queue.addRateLimited('a');
    const start = performance.now();
    vi.advanceTimersToNextTimer();
    delays.push(performance.now() - start);
    queue.done((await queue.get()) as string);
  }
  expect(delays.slice(0, 4)).toEqual([5, 10, 20, 40]);
  expect(delays.at(-1)).toBe(1_000_000);
  queue.forget('a');
  expect(queue.failures('a')).toBe(0);
});

test('releases waiting workers at shutdown and at abort', async () => {
  const queue = new WorkQueue();
  const controller = new AbortController();
  const aborted = queue.get(controller.signal);
  controller.abort();
  expect(await aborted).toBeUndefined();
  const waiting = queue.get();
  queue.shutDown();
  expect(await waiting).toBeUndefined();
  queue.add('late');
  expect(await queue.get()).toBeUndefined();
});

test('retries failed keys, requeues on request, and never processes a key twice at the same time', async () => {
  const queue = new WorkQueue();
  const controller = new AbortController();
  const log: string[] = [];
  let working = 0;
  const running = runWorkers(
    queue,
    3,
    async (key) => {
      expect(++working).toBe(1);
      await Promise.resolve();
      working--;
      log.push(`${key} ${queue.failures(key)}`);
      if (log.length < 3) throw new Error('not yet');
      if (log.length === 3) return { requeueAfterMs: 60_000 };
      controller.abort();
    },
    controller.signal,
    (key, error) => log.push(`${key} failed: ${(error as Error).message}`),
  );
  queue.add('a');
  await vi.advanceTimersByTimeAsync(59_000);
  expect(log).toEqual(['a 0', 'a failed: not yet', 'a 1', 'a failed: not yet', 'a 2'].slice(0, log.length));
  await vi.advanceTimersByTimeAsync(2_000);
  await running;
  expect(controller.signal.aborted).toBe(true);
});

test('reports its events like client-go', async () => {
  const seen: string[] = [];
  const note = (what: string) => (key: string) => void seen.push(`${what} ${key}`);
  const observer = {
    added: note('added'),
    started: note('started'),
    finished: note('finished'),
    retried: () => void seen.push('retried'),
  };
  const queue = new WorkQueue({ observer });
  queue.add('a');
  queue.add('a');
  await queue.get();
  queue.add('a');
  queue.addRateLimited('b');
  queue.done('a');
  expect(seen).toEqual(['added a', 'started a', 'added a', 'retried', 'finished a']);
  queue.shutDown();
});

test.each([0, -1, Number.NaN])('backs off from a key that is always requeued after %d ms', async (requeueAfterMs) => {
  const queue = new WorkQueue();
  const stop = new AbortController();
  const delays: number[] = [];
  vi.spyOn(queue.clock, 'after').mockImplementation((delayMs, callback) => {
    delays.push(delayMs);
    queueMicrotask(callback);
    return { cancel: () => undefined };
  });
  let calls = 0;
  const reconcile = () => {
    if (++calls === 10) stop.abort();
    return Promise.resolve({ requeueAfterMs });
  };
  queue.add('a');
  await runWorkers(queue, 1, reconcile, stop.signal, () => undefined);
  expect(delays).toEqual([5, 10, 20, 40, 80, 160, 320, 640, 1_000, 1_000]);
});

test('yields to the event loop while a reconcile keeps adding its own key', async () => {
  vi.useRealTimers();
  const queue = new WorkQueue();
  const stop = new AbortController();
  setImmediate(() => stop.abort());
  let calls = 0;
  const reconcile = (key: string) => {
    if (++calls < 1_000) queue.add(key);
    return Promise.resolve();
  };
  queue.add('a');
  await runWorkers(queue, 1, reconcile, stop.signal, () => undefined);
  expect(calls).toBe(1);
});

test('discards the delay of a key', () => {
  const queue = new WorkQueue();
  queue.addAfter('a', 1e15);
  queue.cancelDelay('a');
  expect(vi.getTimerCount()).toBe(0);
});
