import { createLogger } from '@wherry/daemon';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runAfterWrites } from './background-tasks.ts';

const log = createLogger('test');
log.level = 'silent';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start() {
  const task = vi.fn(async (): Promise<void> => undefined);
  const stop = new AbortController();
  const observers: { wrote(): void }[] = [];
  runAfterWrites({ observe: (observer) => observers.push(observer) }, 'test', log, stop.signal, task);
  return { task, stop, write: () => observers[0]?.wrote() };
}

test('a task runs rarely at rest, once a second during writes, and never after the stop', async () => {
  const { task, stop, write } = start();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(task).toHaveBeenCalledTimes(4);
  for (let i = 0; i < 30; i++) {
    write();
    await vi.advanceTimersByTimeAsync(100);
  }
  expect(task).toHaveBeenCalledTimes(7);
  stop.abort();
  write();
  expect(vi.getTimerCount()).toBe(0);
});

test('a write during a run causes another run afterwards', async () => {
  const { task, write } = start();
  const running = Promise.withResolvers<void>();
  task.mockReturnValueOnce(running.promise);
  await vi.advanceTimersByTimeAsync(1_000);
  write();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(task).toHaveBeenCalledTimes(1);
  running.resolve();
  await vi.advanceTimersByTimeAsync(1_000);
  expect(task).toHaveBeenCalledTimes(2);
});

test('a failed task is repeated after a second', async () => {
  const { task } = start();
  task.mockRejectedValueOnce(new Error('no leader'));
  await vi.advanceTimersByTimeAsync(2_000);
  expect(task).toHaveBeenCalledTimes(2);
});
