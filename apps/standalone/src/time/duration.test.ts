import { expect, test } from 'vitest';
import { toMilliseconds } from './duration.ts';

test('durations are numbers of milliseconds or texts in the format of Kubernetes', () => {
  const texts = [250, '250ms', '90s', '1h30m', '1.5h', '30d', '0s'].map(toMilliseconds);
  expect(texts).toEqual([250, 250, 90_000, 5_400_000, 5_400_000, 2_592_000_000, 0]);
});

test('other values are rejected', () => {
  for (const wrong of ['', '1 hour', '5', 'h', '-1s', '1h x', -1, Number.NaN, Infinity]) {
    expect(() => toMilliseconds(wrong)).toThrow('is not a duration: use milliseconds or a text such as "1h30m"');
  }
});
