import { any, maxFields } from '@wherry/apimachinery';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import { waitUntilRested } from '../testing/rested-event-loop.ts';
import type { RequestContext } from './context.ts';
import { chargeFields, withFieldBudget } from './field-budget.ts';

const largeBody = Buffer.alloc(3 * maxFields);

/** The clock stands still, so that only the steps of a test decide whether the event loop was blocked. */
let nowMs = 0;
beforeEach(async () => {
  nowMs = await waitUntilRested();
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
});
afterEach(() => void vi.restoreAllMocks());

/** Starts a write that lasts until it is finished or its client leaves. */
function startWrite(body: Buffer) {
  const [leave, end] = [new AbortController(), Promise.withResolvers<void>()];
  const started = Promise.withResolvers<void>();
  const context = { body, signal: leave.signal } as RequestContext;
  const write = {
    context,
    isRunning: false,
    started: started.promise,
    finish: end.resolve,
    leave: () => leave.abort(),
  };
  const done = withFieldBudget(context, undefined, () => {
    write.isRunning = true;
    started.resolve();
    return end.promise;
  });
  return Object.assign(write, { done });
}

/** Starts writes until one has to wait. */
function fill(body: Buffer) {
  const running = [];
  for (;;) {
    const write = startWrite(body);
    if (!write.isRunning) return { running, waiting: write };
    running.push(write);
  }
}

async function finish(writes: ReturnType<typeof startWrite>[]): Promise<void> {
  for (const write of writes) write.finish();
  await Promise.all(writes.map(({ done }) => done));
}

test('a large write waits until another one ends, and a small one does not wait', async () => {
  const { running, waiting } = fill(largeBody);
  const small = startWrite(Buffer.alloc(1_000));
  expect(small.isRunning).toBe(true);
  running[0]!.finish();
  await waiting.started;
  await finish([...running, waiting, small]);
});

test('a large body with few fields releases its reservation as soon as it is parsed', async () => {
  const { running, waiting } = fill(largeBody);
  for (const { context } of running) chargeFields(context, any, { text: 'long' });
  await waiting.started;
  expect(waiting.isRunning).toBe(true);
  await finish([...running, waiting]);
});

test('a small body that becomes a large object is rejected while the budget is used up', async () => {
  const { running, waiting } = fill(largeBody);
  const small = startWrite(Buffer.alloc(10));
  const object = Object.fromEntries(Array.from({ length: maxFields }, (_, i) => [i, 0]));
  expect(() => chargeFields(small.context, any, object)).toThrow('too many large objects');
  await finish([...running, waiting]);
  expect(() => chargeFields(small.context, any, object)).not.toThrow();
  await finish([small]);
});

test('a write whose client leaves stops waiting and reserves nothing', async () => {
  const first = fill(largeBody);
  first.waiting.leave();
  await expect(first.waiting.done).rejects.toMatchObject({ code: 429 });
  await finish(first.running);
  const second = fill(largeBody);
  expect(second.running).toHaveLength(first.running.length);
  await finish([...second.running, second.waiting]);
});

test('after a long step, a large write waits although there is room, and a small one does not', async () => {
  await new Promise((resolve) => setImmediate(resolve));
  await pauseIfBlocking();
  nowMs += 100;
  await new Promise((resolve) => setImmediate(resolve));
  const [large, small] = [startWrite(largeBody), startWrite(Buffer.alloc(1_000))];
  expect([large.isRunning, small.isRunning]).toEqual([false, true]);
  await finish([large, small]);
  expect(large.isRunning).toBe(true);
});
