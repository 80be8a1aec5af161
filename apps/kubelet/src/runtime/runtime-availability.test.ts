import { expect, test } from 'vitest';
import { RuntimeAvailability } from './runtime-availability.ts';

test('a runtime counts as down after 30 seconds, and each interruption is reported once', () => {
  let now = 0;
  const link = new RuntimeAvailability(() => now);
  expect([link.isUp, link.isDown, link.markUp()]).toEqual([true, false, false]);
  expect([link.markDown(), link.markDown()]).toEqual([true, false]);
  now = 29_999;
  expect([link.isUp, link.isDown]).toEqual([false, false]);
  expect([link.markUp(), link.markUp(), link.isUp]).toEqual([true, false, true]);
  expect(link.markDown()).toBe(true);
  now += 29_999;
  expect([link.markDown(), link.isDown]).toEqual([false, false]);
  now += 1;
  expect(link.isDown).toBe(true);
  expect([link.markUp(), link.isDown]).toEqual([true, false]);
});
