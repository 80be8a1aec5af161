import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ConcurrencyLimit } from './concurrency-limit.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function runTasks(limit: ConcurrencyLimit, count: number) {
  const started: PromiseWithResolvers<string>[] = [];
  const task = () => started[started.push(Promise.withResolvers()) - 1]!.promise;
  return { started, results: Array.from({ length: count }, () => limit.run(task)) };
}

test('a waiting task starts when another one succeeds or fails', async () => {
  const { started, results } = runTasks(new ConcurrencyLimit(2), 5);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(started).toHaveLength(2);
  started[0]!.resolve('done');
  started[1]!.reject(new Error('failed'));
  await expect(results[1]).rejects.toThrow('failed');
  expect(await results[0]).toBe('done');
  await vi.advanceTimersByTimeAsync(0);
  expect(started).toHaveLength(4);
});

test('a task that hangs makes room for exactly one more, even if it ends later', async () => {
  const { started } = runTasks(new ConcurrencyLimit(1, 1_000), 3);
  await vi.advanceTimersByTimeAsync(999);
  expect(started).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(1);
  expect(started).toHaveLength(2);
  started[0]!.resolve('late');
  await vi.advanceTimersByTimeAsync(0);
  expect(started).toHaveLength(2);
});

test('a task that is aborted leaves the queue at once, and the next one gets its place', async () => {
  const limit = new ConcurrencyLimit(1);
  const first = Promise.withResolvers<void>();
  void limit.run(() => first.promise);
  const stop = new AbortController();
  const task = vi.fn();
  const rejected = vi.fn();
  limit.run(task, stop.signal).catch(rejected);
  const next = limit.run(async () => 'next');
  stop.abort();
  await vi.runAllTimersAsync();
  expect(rejected).toHaveBeenCalledWith(stop.signal.reason);
  first.resolve();
  expect(await next).toBe('next');
  await expect(limit.run(task, stop.signal)).rejects.toBe(stop.signal.reason);
  expect(task).not.toHaveBeenCalled();
});
