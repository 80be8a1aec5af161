import { metricHeader } from '@wherry/daemon/metric-text';
import { Histogram, Registry } from '@wherry/daemon/metrics';
import { expect, test } from 'vitest';
import { PlainHistogram } from '../request/plain-histogram.ts';
import { histogramLines } from './metric-text.ts';

test.each([[[]], [[0.5, 1, 2, 3]]])('a histogram of %j has the same text as in prom-client', async (values) => {
  const registry = new Registry();
  const reference = new Histogram({ name: 'size', help: 'Sizes.', buckets: [1, 2], registers: [registry] });
  const histogram = new PlainHistogram([1, 2]);
  for (const value of values) {
    reference.observe(value);
    histogram.observe(value);
  }
  const text = metricHeader('size', 'Sizes.', 'histogram') + histogramLines('size', '', histogram);
  expect(text.trimStart()).toBe(await registry.metrics());
});
