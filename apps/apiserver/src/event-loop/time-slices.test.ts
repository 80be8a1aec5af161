import type { Steps } from '@wherry/apimachinery';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { waitUntilRested } from '../testing/rested-event-loop.ts';
import { afterRequestBurst, isRequestTimeUsedUp, startWithOtherWrites } from './request-bursts.ts';
import { isResting, isTimeSliceOver, nextTimeSlice, pause, pauseIfBlocking, runWithPauses } from './time-slices.ts';

/** A clock that advances by a millisecond with each call, so that the speed of the machine does not matter. */
let nowMs = 0;
beforeEach(async () => {
  nowMs = await waitUntilRested();
  vi.spyOn(performance, 'now').mockImplementation(() => ++nowMs);
});
afterEach(() => void vi.restoreAllMocks());

test('long tasks get one time slice in each turn of the event loop, in order', async () => {
  const seen: string[] = [];
  const work = async (name: string): Promise<void> => {
    for (let n = 0; n < 2; n++) {
      await nextTimeSlice();
      seen.push(name);
      expect(isTimeSliceOver()).toBe(false);
      while (!isTimeSliceOver());
    }
  };
  let turns = 0;
  let done = false;
  const count = (): void => {
    turns++;
    seen.push('|');
    if (!done) setImmediate(count);
  };
  setImmediate(count);
  await Promise.all([work('a'), work('b'), work('c')]);
  done = true;
  expect(seen.filter((name) => name !== '|')).toEqual(['a', 'b', 'c', 'a', 'b', 'c']);
  expect(turns).toBeGreaterThanOrEqual(6);
  expect(seen.join('')).not.toMatch(/[abc]{2}/);
});

test('a task that starts when no other is waiting gets a turn too', async () => {
  await nextTimeSlice();
  nowMs += 10;
  expect(isTimeSliceOver()).toBe(true);
  await nextTimeSlice();
  expect(isTimeSliceOver()).toBe(false);
});

test('requests that arrive in a long turn continue in the next turns, in order, and do not wait for long tasks', async () => {
  const seen: string[] = [];
  expect(isRequestTimeUsedUp()).toBe(false);
  const startMs = performance.now();
  while (performance.now() - startMs < 9);
  expect(isRequestTimeUsedUp()).toBe(true);
  const long = async (): Promise<void> => {
    for (let n = 0; n < 5; n++) {
      await nextTimeSlice();
      seen.push('long');
    }
  };
  const request = async (n: number): Promise<void> => {
    await afterRequestBurst();
    seen.push(`request ${n}`);
  };
  const numbers = Array.from({ length: 100 }, (_, n) => n);
  await Promise.all([long(), long(), ...numbers.map(request)]);
  expect(seen.filter((name) => name !== 'long')).toEqual(numbers.map((n) => `request ${n}`));
  expect(seen.slice(0, 2)).toEqual(['long', 'request 0']);
  expect(isRequestTimeUsedUp()).toBe(false);
});

test('the event loop runs between the long steps of several tasks, and all of them finish', async () => {
  const events: string[] = [];
  function* steps(name: string): Steps<string> {
    for (let i = 0; i < 2; i++) {
      events.push('step');
      setImmediate(() => events.push('other'));
      nowMs += 60;
      yield;
    }
    return name;
  }
  expect(await Promise.all([runWithPauses(steps('a')), runWithPauses(steps('b'))])).toEqual(['a', 'b']);
  expect(events.join(' ')).toBe('step other '.repeat(4).trim());
});

test('paused tasks do not run their long steps in one iteration, even if they await something first', async () => {
  const events: string[] = [];
  const task = async (): Promise<void> => {
    await pause();
    await pauseIfBlocking();
    events.push('step');
    setImmediate(() => events.push('other'));
    nowMs += 60;
  };
  await Promise.all([task(), task(), task()]);
  expect(events).toEqual(['step', 'other', 'step', 'other', 'step']);
});

test('writes that start together take their short steps in turns', async () => {
  const steps: string[] = [];
  const write = async (name: string): Promise<void> => {
    await startWithOtherWrites();
    for (const step of ['decode', 'validate']) {
      await pauseIfBlocking();
      steps.push(`${step} ${name}`);
    }
  };
  await Promise.all([write('a'), write('b')]);
  expect(steps).toEqual(['decode a', 'decode b', 'validate a', 'validate b']);
});

test('writes that start together do not run their long steps in one iteration', async () => {
  const events: string[] = [];
  const write = async (): Promise<void> => {
    await startWithOtherWrites();
    await pauseIfBlocking();
    events.push('step');
    setImmediate(() => events.push('other'));
    nowMs += 60;
  };
  await Promise.all([write(), write(), write()]);
  expect(events).toEqual(['step', 'other', 'step', 'other', 'step']);
});

test('a long step is followed by a rest, also if no other task waits yet', async () => {
  const nextIteration = () => new Promise((resolve) => setImmediate(resolve));
  await nextIteration();
  await pauseIfBlocking();
  nowMs += 400;
  await nextIteration();
  expect(isResting()).toBe(true);
  nowMs += 400;
  expect(isResting()).toBe(false);
});
