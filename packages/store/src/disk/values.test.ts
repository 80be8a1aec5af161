import { expect, test } from 'vitest';
import { ValueReader } from './values.ts';

test('a cached value does not keep the larger buffer that it came in', () => {
  const values = new ValueReader({ getSync: () => undefined }, 1024);
  const version = { mod: 1, sub: 0, create: 1, version: 1, lease: 0, bytes: 0, checksum: 0 };
  values.cache(version, Buffer.alloc(65_536, 'v').subarray(10, 15));
  expect(values.read(version)).toEqual(Buffer.from('vvvvv'));
  expect(values.read(version).buffer.byteLength).toBe(5);
});
