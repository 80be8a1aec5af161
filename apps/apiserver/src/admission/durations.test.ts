import { expect, test } from 'vitest';
import { AdmissionDurations } from './durations.ts';

test('new webhooks replace the oldest series', async () => {
  const { webhook } = new AdmissionDurations();
  for (let i = 0; i < 2_500; i++) await webhook.measure({ name: `${i}`, operation: 'CREATE', type: 'admit' }, () => i);
  const names = Array.from(webhook.series.values(), ({ labels }) => labels['name']);
  expect([names.length, names[0], names.at(-1)]).toEqual([2_000, '500', '2499']);
});
