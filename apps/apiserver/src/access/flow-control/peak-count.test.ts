import { expect, test } from 'vitest';
import { PeakCount } from './peak-count.ts';

test('a peak is reported during the next second, and a lasting value for as long as it lasts', () => {
  const count = new PeakCount();
  count.add(3, 100);
  count.add(-2, 200);
  expect([900, 1_000, 1_999, 2_000].map((nowMs) => count.lastPeak(nowMs))).toEqual([0, 3, 3, 1]);
  count.add(5, 2_100);
  count.add(-5, 2_200);
  expect(count.lastPeak(60_000)).toBe(1);
});
