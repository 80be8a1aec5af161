import { expect, test, vi } from 'vitest';
import { warnOnceAboutNativeHistograms } from './native-histograms.ts';

test('only the first scrape that prefers protobuf gives a warning', () => {
  const warn = vi.fn();
  const scraped = warnOnceAboutNativeHistograms({ warn });
  scraped('text/plain;version=0.0.4');
  expect(warn).not.toHaveBeenCalled();
  const protobuf = 'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily,text/plain;q=0.3';
  scraped(protobuf);
  scraped(protobuf);
  expect(warn).toHaveBeenCalledOnce();
});
