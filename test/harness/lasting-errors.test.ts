import { expect, test } from 'vitest';
import { findMissingRights, findRepeatingErrors } from './lasting-errors.ts';

const at = (seconds: number[], message: string) =>
  seconds.map((second) => ({ unit: 'wherry-scheduler.service', message, atMs: second * 1_000 }));
const warning = JSON.stringify({ level: 40, msg: 'list or watch failed' });

test.each([
  warning,
  JSON.stringify({ level: 30, msg: 'trying again', err: {} }),
  'error: the backup has failed',
  "wherry-scheduler.service: Failed with result 'exit-code'.",
])('%s counts as repeating until it is overdue', (message) => {
  const entries = at([0, 60, 120], message);
  expect(findRepeatingErrors(entries, 190_000)).toEqual([entries[2]]);
  expect(findRepeatingErrors(entries, 260_000)).toEqual([]);
});

test('an error counts while it goes on without a pause', () => {
  expect(findRepeatingErrors(at([1, 3, 5], warning), 7_000)).toHaveLength(1);
});

test('separate faults and ordinary messages do not count', () => {
  expect(findRepeatingErrors(at([1, 2, 12, 100, 101], warning), 110_000)).toEqual([]);
  expect(findRepeatingErrors(at([1, 2, 3], '{"level":30,"msg":"pod bound"}'), 3_000)).toEqual([]);
});

test('a missing right counts at its first occurrence', () => {
  expect(findMissingRights([...at([1], warning), ...at([2], '{"err":{"code":"EROFS"}}')])).toHaveLength(1);
});
