import { expect, test } from 'vitest';
import type { Suite } from '../suites.ts';
import { canStart, longestFirst } from './schedule.ts';

function suite(name: string, fields: Partial<Suite> = {}): Suite {
  return { name, level: 'all', minutes: 1, files: '', covers: [], ...fields };
}

const short = suite('short');
const medium = suite('medium', { minutes: 5 });
const long = suite('long', { minutes: 9 });
const waiting = suite('waiting', { mostlyWaits: true });
const alone = suite('alone', { alone: true });

test('suites that run alone come first, and then the longest', () => {
  expect(longestFirst([short, long, alone, medium])).toEqual([alone, long, medium, short]);
});

test('two jobs run two busy suites', () => {
  expect(canStart(short, [long], 2)).toBe(true);
  expect(canStart(short, [long, medium], 2)).toBe(false);
});

test('a suite that mostly waits makes room for a third, but not for a fourth', () => {
  expect(canStart(waiting, [long, medium], 2)).toBe(true);
  expect(canStart(short, [long, waiting], 2)).toBe(true);
  expect(canStart({ ...waiting, name: 'other' }, [long, medium, waiting], 2)).toBe(false);
});

test('one job runs one suite, also if it mostly waits', () => {
  expect(canStart(waiting, [long], 1)).toBe(false);
});

test('nothing runs beside a suite that runs alone', () => {
  expect(canStart(alone, [], 2)).toBe(true);
  expect(canStart(alone, [waiting], 2)).toBe(false);
  expect(canStart(waiting, [alone], 2)).toBe(false);
});

test('two parts of one suite do not run at once', () => {
  expect(canStart(short, [short], 2)).toBe(false);
});
