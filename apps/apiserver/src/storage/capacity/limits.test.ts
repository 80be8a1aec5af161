import { expect, test } from 'vitest';
import { limitsOf } from './limits.ts';
import { usableMemory } from './usable-memory.ts';

const mib = 1024 * 1024;

test.each([
  ['the heap', 0, 1024, 16_384, 1024],
  ['half of a small host', 0, 4096, 2048, 1024],
  ['the setting', 512, 4096, 16_384, 512],
  ['the heap, if the setting is larger', 8192, 4096, 16_384, 4096],
  ['three quarters of the host, if the setting is larger', 8192, 8192, 4096, 3072],
])('the usable memory is %s', (_, requested, heap, host, expected) => {
  const facts = { requestedBytes: requested * mib, heapBytes: heap * mib, hostBytes: host * mib };
  expect(usableMemory(facts)).toBe(expected * mib);
});

test('the quota is derived from the memory unless it is set', () => {
  const memoryBytes = 768 * mib;
  expect(limitsOf({ memoryBytes, quotaBytes: 0 })).toEqual({ diskBytes: 256 * mib, memoryBytes: 528 * mib });
  expect(limitsOf({ memoryBytes, quotaBytes: 8192 * mib })).toEqual({ diskBytes: 8192 * mib, memoryBytes: 528 * mib });
});

test('an upgraded store keeps its quota, and may exceed the usual memory limit', () => {
  const inherited = { diskBytes: 600 * mib, memoryBytes: 600 * mib };
  const limits = limitsOf({ memoryBytes: 768 * mib, quotaBytes: 0 }, inherited);
  expect(limits.diskBytes).toBe(8192 * mib);
  expect(limits.memoryBytes).toBeGreaterThan(630 * mib);
  expect(limitsOf({ memoryBytes: 768 * mib, quotaBytes: 700 * mib }, inherited).diskBytes).toBe(700 * mib);
});
