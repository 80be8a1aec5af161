// The varints of protobuf and LevelDB have seven bits in each byte, the lowest first. The top bit is set in all bytes
// but the last.

export const maxVarintBytes = 10;

/** A position in bytes, and the position at which the input ends. */
export interface Cursor {
  position: number;
  readonly end: number;
}

/**
 * Reads an unsigned varint of 64 bits and advances the cursor. The result is a bigint only if it is not a safe integer.
 * Returns undefined if the input ends within the varint, or if the varint is longer than ten bytes.
 */
export function readVarint(bytes: Uint8Array, cursor: Cursor): number | bigint | undefined {
  const start = cursor.position;
  const end = Math.min(cursor.end, start + maxVarintBytes);
  for (let value = 0, scale = 1; cursor.position < end; scale *= 0x80) {
    const byte = bytes[cursor.position++]!;
    value += (byte & 0x7f) * scale;
    if (byte >= 0x80) continue;
    if (value <= Number.MAX_SAFE_INTEGER) return value;
    const all = bytes.subarray(start, cursor.position).reduceRight((sum, one) => (sum << 7n) | BigInt(one & 0x7f), 0n);
    const exact = BigInt.asUintN(64, all);
    return exact <= Number.MAX_SAFE_INTEGER ? Number(exact) : exact;
  }
  return undefined;
}

/** Writes an integer as a varint, and returns the position after it. As in Go, a negative integer needs ten bytes. */
export function writeVarint(bytes: Uint8Array, position: number, value: number | bigint): number {
  let at = position;
  let rest = toUnsigned(value);
  if (typeof rest === 'bigint') for (; rest >= 0x80n; rest >>= 7n) bytes[at++] = Number(rest & 0x7fn) | 0x80;
  else for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[at++] = (rest & 0x7f) | 0x80;
  bytes[at] = Number(rest);
  return at + 1;
}

/** Returns the number of bytes that `writeVarint` writes. */
export function varintSize(value: number | bigint): number {
  const unsigned = toUnsigned(value);
  let size = 1;
  for (let bound = 0x80; unsigned >= bound; bound *= 0x80) size++;
  return size;
}

function toUnsigned(value: number | bigint): number | bigint {
  return typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER
    ? value
    : BigInt.asUintN(64, BigInt(value));
}
