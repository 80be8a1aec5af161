import { expect, test } from 'vitest';
import { requestDelayMs } from './throttled-client.ts';

test('sends a burst at once, and then the configured number of requests per second', () => {
  const limit = { perSecond: 10, burst: 3 };
  let nextMs = 0;
  const delays = Array.from({ length: 6 }, () => {
    const delay = requestDelayMs(limit, nextMs, 1_000);
    nextMs = Math.max(1_000, nextMs) + 100;
    return delay;
  });
  expect(delays).toEqual([0, 0, 0, 100, 200, 300]);
  expect(requestDelayMs(limit, nextMs, 10_000)).toBe(0);
});
