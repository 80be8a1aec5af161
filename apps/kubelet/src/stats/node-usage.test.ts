import { expect, test } from 'vitest';
import { parseMeminfo } from './node-usage.ts';

test('inactive files do not count as used memory of a node', () => {
  const text = [
    'MemTotal:       1000 kB',
    'MemFree:         200 kB',
    'MemAvailable:    600 kB',
    'Buffers:          50 kB',
    'Cached:          490 kB',
    'SwapCached:       10 kB',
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

test('caches of the kernel do not count as used memory of a node', () => {
  const sizes = { MemTotal: 2000, MemFree: 60, AnonPages: 500, Cached: 200, 'Inactive(file)': 30, SReclaimable: 1150 };
  const lines = Object.entries(sizes).map(([name, size]) => `${name}: ${size} kB`);
  expect(parseMeminfo(lines.join('\n')).availableBytes).toBe(1330 * 1024);
});

test('memory that the kernel needs for itself is not available', () => {
  // A host with 1 GiB after "wherry init". Its memory without the working set is 441376 kB.
  const text = [
    'MemTotal:         990568 kB',
    'MemAvailable:     322288 kB',
    'Buffers:            2448 kB',
    'Cached:           351928 kB',
    'Inactive(file):   216808 kB',
    'AnonPages:        411624 kB',
  ].join('\n');
  expect(parseMeminfo(text).availableBytes).toBe(322288 * 1024);
});
