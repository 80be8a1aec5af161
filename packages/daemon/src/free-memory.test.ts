import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { freeMemoryWhenIdle, freeRelayedChunks } from './free-memory.ts';

const mib = 2 ** 20;
const collect = vi.fn();
let busy = 0;
let heapBytes = 40 * mib;
let youngBytes = 0;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'setInterval'] });
  vi.stubGlobal('gc', collect.mockReset());
  vi.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => ({ idle: 0, active: 0, utilization: busy }));
  [busy, heapBytes, youngBytes] = [0, 40 * mib, 4 * mib];
  freeMemoryWhenIdle(
    () => heapBytes,
    () => youngBytes,
  );
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

function check() {
  collect.mockClear();
  vi.advanceTimersByTime(10_000);
  return collect.mock.calls.length;
}

test('a busy daemon is not interrupted: its memory is freed when the work is over', () => {
  busy = 0.5;
  expect(check()).toBe(0);
  busy = 0.01;
  expect(check()).toBe(1);
});

test('without growth, memory is freed every ten minutes', () => {
  vi.advanceTimersByTime(170_000);
  collect.mockClear();
  vi.advanceTimersByTime(3_600_000);
  expect(collect).toHaveBeenCalledTimes(6);
});

test('memory is freed sooner after the heap has grown', () => {
  expect(check()).toBe(1);
  heapBytes = 42 * mib;
  expect(check()).toBe(0);
  heapBytes = 60 * mib;
  expect(check()).toBe(1);
});

test('the space for young objects is freed after a load that left no old objects', () => {
  expect(check()).toBe(1);
  youngBytes = 64 * mib;
  expect(check()).toBe(1);
});

test('memory is freed a second time within three minutes after a load', () => {
  vi.advanceTimersByTime(180_000);
  expect(collect).toHaveBeenCalledTimes(2);
});

test('a heap that is full of garbage gets an ordinary collection, and a thorough one at the next check', () => {
  heapBytes = 200 * mib;
  collect.mockImplementation(() => (heapBytes = 70 * mib));
  vi.advanceTimersByTime(60_000);
  expect(collect.mock.calls).toEqual([[], [expect.objectContaining({ flavor: 'last-resort' })]]);
});

test('a heap with many live objects gets only an ordinary collection', () => {
  heapBytes = 200 * mib;
  youngBytes = 64 * mib;
  vi.advanceTimersByTime(60_000);
  expect(collect.mock.calls).toEqual([[]]);
});

test('a large heap is left to Node, because the daemon would answer nobody meanwhile', () => {
  heapBytes = 400 * mib;
  expect(check()).toBe(0);
});

test('a long stream causes one collection of young objects for every 2 MiB', () => {
  for (let chunk = 0; chunk < 5; chunk++) freeRelayedChunks(new Uint8Array(mib));
  expect(collect.mock.calls).toEqual([[{ type: 'minor' }], [{ type: 'minor' }]]);
});
