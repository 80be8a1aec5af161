import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readVarint, varintSize, writeVarint } from './varint.ts';

const read = (bytes: number[], end = bytes.length) => readVarint(Uint8Array.from(bytes), { position: 0, end });

test("varints have protobuf's encoding", () => {
  const bytes = Buffer.alloc(12);
  expect(writeVarint(bytes, writeVarint(bytes, 0, 150), -2)).toBe(12);
  expect(bytes.toString('hex')).toBe('9601feffffffffffffffff01');
});

test('every integer of 64 bits is read as it was written, and as a number if it is safe', () => {
  const integers = fc.nat(63).chain((bits) => fc.bigInt(-(2n ** BigInt(bits)), 2n ** BigInt(bits + 1) - 1n));
  const narrow = (value: bigint) => (Number.isSafeInteger(Number(value)) ? Number(value) : value);
  fc.assert(
    fc.property(integers, (value) => {
      const bytes = Buffer.alloc(11);
      const cursor = { position: 1, end: writeVarint(bytes, 1, narrow(value)) };
      expect(readVarint(bytes, cursor)).toBe(narrow(BigInt.asUintN(64, value)));
      expect([cursor.position, cursor.end]).toEqual([1 + varintSize(value), 1 + varintSize(narrow(value))]);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

test('an incomplete varint and one of eleven bytes are invalid', () => {
  expect([read([]), read([0x80, 1], 1), read([...new Array(10).fill(0x80), 1])]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});
