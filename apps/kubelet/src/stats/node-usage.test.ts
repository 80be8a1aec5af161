import { expect, test } from 'vitest';
import { parseMeminfo } from './node-usage.ts';

test('inactive files do not count as used memory of a node', () => {
  const text = [
    'MemTotal:       1000 kB',
    'MemFree:         200 kB',
    'MemAvailable:    600 kB',
    'Inactive:        500 kB',
    'Inactive(file):  300 kB',
    'AnonPages:       250 kB',
  ].join('\n');
  expect(parseMeminfo(text)).toEqual({
    totalBytes: 1000 * 1024,
    usageBytes: 800 * 1024,
    workingSetBytes: 500 * 1024,
    availableBytes: 500 * 1024,
    rssBytes: 250 * 1024,
  });
});
