import { createHistogram } from 'node:perf_hooks';
import { Registry } from 'prom-client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sampleLagWhileScraped } from './event-loop-lag.ts';

test('the event loop is sampled from the first scrape until five minutes after the last', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let isSampling = false;
  const delays = Object.assign(createHistogram(), {
    enable: () => (isSampling = true),
    disable: () => (isSampling = false),
    [Symbol.dispose]: vi.fn(),
  });
  const registry = new Registry();
  sampleLagWhileScraped(registry, () => delays);
  expect(isSampling).toBe(false);
  expect(await registry.metrics()).toContain('nodejs_eventloop_lag_mean_seconds 0\n');

  vi.advanceTimersByTime(4 * 60_000);
  delays.record(2.5e9);
  expect(await registry.metrics()).toContain('nodejs_eventloop_lag_p99_seconds 2.5');
  vi.advanceTimersByTime(4 * 60_000);
  expect(isSampling).toBe(true);
  vi.advanceTimersByTime(60_000);
  expect(isSampling).toBe(false);

  expect(await registry.metrics()).toContain('nodejs_eventloop_lag_p99_seconds 0\n');
  expect(isSampling).toBe(true);
});
