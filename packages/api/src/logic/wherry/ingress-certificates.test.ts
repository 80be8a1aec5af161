import { expect, test } from 'vitest';
import { expiryWarningTimeMs } from './ingress-certificates.ts';

const dayMs = 86_400_000;
const warnedDays = (lifetimeDays: number): number => {
  const validity = { notBeforeMs: 1000 * dayMs, notAfterMs: (1000 + lifetimeDays) * dayMs };
  return (validity.notAfterMs - expiryWarningTimeMs(validity)) / dayMs;
};

test.for([
  [6, 0.86],
  [45, 6.43],
  [90, 12.86],
  [365, 28],
  [3650, 28],
] as const)('a certificate for %d days is reported for its last %d days', ([lifetimeDays, days]) => {
  expect(warnedDays(lifetimeDays)).toBeCloseTo(days);
});

test('the warning comes after the usual times of renewal', () => {
  for (const days of [1, 6, 45, 90, 365]) expect(warnedDays(days)).toBeLessThan(days / 3);
  expect(warnedDays(90)).toBeLessThan(15);
  expect(warnedDays(365)).toBeLessThan(30);
});
