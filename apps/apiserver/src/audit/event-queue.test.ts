import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { AuditEventQueue, type AuditEventQueueOptions } from './event-queue.ts';

let stored: string[];
let attempts: number;
let lost: number;
/** Whether the next calls of the backend succeed. */
let isWorking: boolean;

beforeEach(() => {
  vi.useFakeTimers();
  [stored, attempts, lost, isWorking] = [[], 0, 0, true];
});
afterEach(() => {
  vi.useRealTimers();
});

function queue(more: Partial<AuditEventQueueOptions> = {}): AuditEventQueue {
  return new AuditEventQueue({
    mode: 'batch',
    bufferSize: 5,
    maxBatchSize: 3,
    maxWaitMs: 1_000,
    attempts: 3,
    initialBackoffMs: 10_000,
    store(lines) {
      attempts++;
      if (!isWorking) return Promise.reject(new Error('dead'));
      stored.push(lines.toString());
      return Promise.resolve();
    },
    dropped: (count) => void (lost += count),
    ...more,
  });
}

/** Adds an event for each letter at once, and waits for the results as requests do. */
const add = (to: AuditEventQueue, letters: string): Promise<(boolean | undefined)[]> =>
  Promise.all(letters.split('').map(async (letter) => to.add(letter)));

test('a batch is stored when it is full, or after the maximum wait', async () => {
  const events = queue();
  expect(await add(events, 'abcd')).toEqual(Array(4).fill(undefined));
  await vi.advanceTimersByTimeAsync(0);
  expect(stored).toEqual(['abc']);
  await vi.advanceTimersByTimeAsync(999);
  expect(stored).toEqual(['abc']);
  await vi.advanceTimersByTimeAsync(1);
  expect(stored).toEqual(['abc', 'd']);
});

test('a large event gets its own batch, and the order is kept', async () => {
  const large = 'ü'.repeat(1_000_000);
  const events = queue({ maxBatchSize: 100 });
  await add(events, 'ab');
  for (const line of [large, 'c']) void events.add(line);
  await events.close();
  expect(stored).toEqual(['ab', large, 'c']);
});

test('closing the queue stores the remaining events', async () => {
  const events = queue();
  await add(events, 'abcde');
  await events.close();
  expect(stored).toEqual(['abc', 'de']);
});

test('a batch is sent again with growing delays, and dropped after the last attempt', async () => {
  isWorking = false;
  const events = queue();
  await add(events, 'abc');
  await vi.advanceTimersByTimeAsync(9_999);
  expect(attempts).toBe(1);
  await vi.advanceTimersByTimeAsync(1);
  expect(attempts).toBe(2);
  await vi.advanceTimersByTimeAsync(15_000);
  expect([attempts, lost]).toEqual([3, 3]);
  isWorking = true;
  await add(events, 'def');
  await vi.advanceTimersByTimeAsync(0);
  expect(stored).toEqual(['def']);
});

test('events are dropped and counted while the buffer is full', async () => {
  isWorking = false;
  const events = queue();
  await add(events, 'abc');
  await add(events, 'defghij');
  expect(lost).toBe(2);
  isWorking = true;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(stored).toEqual(['abc', 'def']);
  await events.close();
  expect(stored).toEqual(['abc', 'def', 'gh']);
});

test('the mode blocking waits until events are stored, and writes those that arrive meanwhile together', async () => {
  const events = queue({ mode: 'blocking' });
  expect(await add(events, 'abcde')).toEqual(Array(5).fill(true));
  expect(stored).toEqual(['a', 'bcde']);
});

test('the mode blocking rejects no request, and does not wait for a failing backend', async () => {
  isWorking = false;
  const events = queue({ mode: 'blocking' });
  expect(await events.add('a')).toBe(true);
  expect(events.add('b')).toBeUndefined();
  isWorking = true;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(stored).toEqual(['a', 'b']);
});

test('the mode blocking-strict rejects requests until the backend works again', async () => {
  isWorking = false;
  const events = queue({ mode: 'blocking-strict' });
  expect(await events.add('a')).toBe(false);
  expect(await events.add('b')).toBe(false);
  isWorking = true;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await events.add('c')).toBe(true);
  expect(stored).toEqual(['a', 'b', 'c']);
});

test('clients without permissions can fill only half of the buffer', async () => {
  const events = queue({ bufferSize: 4, maxBatchSize: 10 });
  for (const letter of 'xxxx') void events.add(letter, 'outsider');
  await add(events, 'ab');
  await events.close();
  expect([stored, lost]).toEqual([['xxab'], 2]);
});
