import { setImmediate as nextTurn } from 'node:timers/promises';
import fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { SyncLoop, syncBurst, syncIntervalMs } from './sync-loop.ts';

afterEach(() => vi.useRealTimers());

test('the event loop has a turn between two syncs, even if each sync requests the next one', async () => {
  const order: string[] = [];
  const done = Promise.withResolvers<void>();
  const loop: SyncLoop = new SyncLoop(async () => {
    if (order.push('sync') > 4) return done.resolve();
    void nextTurn().then(() => order.push('other work'));
    loop.request();
  }, done.reject);
  loop.request();
  await done.promise;
  expect(order).toEqual(['sync', 'other work', 'sync', 'other work', 'sync']);
});

const behaviour = fc.record({
  requests: fc.constantFrom('nothing', 'at once', 'at once', 'in a microtask', 'with a delay'),
  delayMs: fc.constantFrom(Number.NaN, -1, 0, 1, 700, 2 ** 31, Number.POSITIVE_INFINITY),
  takesMs: fc.constantFrom(0, 0, 0, 30),
  fails: fc.boolean(),
});

test('whatever syncs do, they never overlap, their rate is limited, and no request is lost', async () => {
  const behaviours = fc.array(behaviour, { minLength: 1, maxLength: 6 });
  const requestTimes = fc.array(fc.nat(20_000), { maxLength: 30 });
  const property = fc.asyncProperty(behaviours, requestTimes, async (cycle, times) => {
    vi.useFakeTimers();
    const starts: number[] = [];
    let [running, mostRunning, longestWaitMs] = [0, 0, 0];
    let requestedAtMs: number | undefined;
    const request = (): void => {
      requestedAtMs ??= performance.now();
      loop.request();
    };
    const sync = async (): Promise<void> => {
      const step = cycle[starts.push(performance.now()) % cycle.length];
      // A loop without a limit must fail the test, not hang it.
      if (step === undefined || starts.length > 10 * syncBurst) return loop.stop();
      longestWaitMs = Math.max(longestWaitMs, performance.now() - (requestedAtMs ?? Number.POSITIVE_INFINITY));
      requestedAtMs = undefined;
      mostRunning = Math.max(mostRunning, (running += 1));
      if (step.requests === 'at once') request();
      if (step.requests === 'with a delay') loop.requestIn(step.delayMs);
      if (step.takesMs > 0) await new Promise((resolve) => setTimeout(resolve, step.takesMs));
      if (step.requests === 'in a microtask') queueMicrotask(() => queueMicrotask(request));
      running -= 1;
      if (step.fails) throw new Error('failed');
    };
    const loop = new SyncLoop(sync, () => undefined);
    for (const atMs of [0, ...times]) setTimeout(request, atMs);
    await vi.advanceTimersByTimeAsync(21_000);
    longestWaitMs = Math.max(longestWaitMs, performance.now() - (requestedAtMs ?? Number.POSITIVE_INFINITY));
    vi.useRealTimers();
    expect(mostRunning).toBe(1);
    expect(longestWaitMs).toBeLessThanOrEqual(syncIntervalMs + 50);
    const tooMany = starts.some((fromMs, first) =>
      starts.some((toMs, last) => last - first > syncBurst + Math.max(toMs - fromMs, 0) / syncIntervalMs),
    );
    expect(tooMany).toBe(false);
  });
  await fc.assert(property, { seed: 29, numRuns: cases(500) });
});

test('a failed sync is repeated after a delay that doubles up to ten seconds, until it succeeds', async () => {
  vi.useFakeTimers();
  const beganMs = performance.now();
  const seconds: number[] = [];
  const errors: unknown[] = [];
  const sync = async (): Promise<void> => {
    if (seconds.push(Math.round((performance.now() - beganMs) / 1000)) < 7) throw new Error('failed');
  };
  new SyncLoop(sync, (error) => errors.push(error)).request();
  await vi.advanceTimersByTimeAsync(100_000);
  expect(seconds).toEqual([0, 1, 3, 7, 15, 25, 35]);
  expect(errors).toHaveLength(6);
});

test('a stopped loop runs no sync that was requested before', async () => {
  vi.useFakeTimers();
  const sync = vi.fn<() => Promise<void>>(async () => undefined);
  const loop = new SyncLoop(sync, () => undefined);
  loop.request();
  loop.requestIn(1_000);
  loop.stop();
  await vi.runAllTimersAsync();
  expect(sync).not.toHaveBeenCalled();
});
