import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatDuration, mustParseDuration, parseDuration, parseDurationNanos } from './duration.ts';

test("durations are read in Go's notation", () => {
  const texts = ['0', '-0', '300ms', '1.5h', '2h45m', '-1s', '+.5s', '1.s', '100us', '1µs'];
  expect(texts.map(mustParseDuration)).toEqual([0, 0, 300, 5_400_000, 9_900_000, -1_000, 500, 1_000, 0.1, 0.001]);
  expect(parseDurationNanos('2562047h47m16.854775807s')).toBe(2n ** 63n - 1n);
});

test('other texts are invalid', () => {
  for (const text of ['', '-', '1', 's', '.s', '1x', '1s2', '1s ', '--1s', '1d', `${'9'.repeat(100_000)}s`])
    expect(parseDuration(text), text).toBeUndefined();
  expect(() => mustParseDuration('5')).toThrow('expected a duration such as 1m30s, not "5"');
});

test('days are accepted on request', () => {
  expect(parseDuration('1d12h', { days: true })).toBe(36 * 3_600_000);
});

test('durations are formatted as in Go, and can be read again', () => {
  const formatted = [0, 500, 999.7, 60_500, 7_200_000, -90_000].map(formatDuration);
  expect(formatted).toEqual(['0s', '500ms', '1s', '1m0.5s', '2h0m0s', '-1m30s']);
  const roundTrip = fc.property(fc.integer(), (ms) => parseDuration(formatDuration(ms)) === ms);
  fc.assert(roundTrip, { seed: 1, numRuns: 1_000 });
});
