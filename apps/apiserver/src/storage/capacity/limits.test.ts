import { expect, test } from 'vitest';
import { limitsOf } from './limits.ts';
import { usableMemory } from './usable-memory.ts';

const MIB = 1024 * 1024;

test.each([
  ['the heap', 0, 1024, 16_384, 1024],
  ['half of a small host', 0, 4096, 2048, 1024],
  ['the setting', 512, 4096, 16_384, 512],
  ['the heap, if the setting is larger', 8192, 4096, 16_384, 4096],
  ['three quarters of the host, if the setting is larger', 8192, 8192, 4096, 3072],
])('the usable memory is %s', (_, requested, heap, host, expected) => {
  const facts = { requestedBytes: requested * MIB, heapBytes: heap * MIB, hostBytes: host * MIB };
  expect(usableMemory(facts)).toBe(expected * MIB);
});

test('the quota follows from the memory unless it is set', () => {
  const memoryBytes = 768 * MIB;
  expect(limitsOf({ memoryBytes, quotaBytes: 0 })).toEqual({ diskBytes: 256 * MIB, memoryBytes: 528 * MIB });
  expect(limitsOf({ memoryBytes, quotaBytes: 8192 * MIB })).toEqual({ diskBytes: 8192 * MIB, memoryBytes: 528 * MIB });
});

test('an upgraded store keeps its quota, and may grow beyond the memory that it has', () => {
  const inherited = { diskBytes: 600 * MIB, memoryBytes: 600 * MIB };
  const limits = limitsOf({ memoryBytes: 768 * MIB, quotaBytes: 0 }, inherited);
  expect(limits.diskBytes).toBe(8192 * MIB);
  expect(limits.memoryBytes).toBeGreaterThan(630 * MIB);
  expect(limitsOf({ memoryBytes: 768 * MIB, quotaBytes: 700 * MIB }, inherited).diskBytes).toBe(700 * MIB);
});
