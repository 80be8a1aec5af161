import { varintSize } from '@wherry/basics';
import { type WireReader, WireError, type WireWriter } from './wire-format.ts';

/**
 * Encodes and decodes the values of one type of field. `D` is the decoded value, and `I` the input for encoding. They
 * differ only for messages, where the input may omit fields.
 */
export interface FieldType<D, I = D> {
  readonly wireType: 0 | 2;
  /** The value of a field that is missing in the encoded message. Fields with this value are not encoded. */
  readonly defaultValue: D | undefined;
  read(reader: WireReader): D;
  size(value: I): number;
  write(writer: WireWriter, value: I): void;
}

const noBytes = Buffer.alloc(0);

/** A field with bytes. The decoded value is a view of the message's buffer. */
export const bytes: FieldType<Uint8Array> = {
  wireType: 2,
  defaultValue: noBytes,
  read: (reader) => reader.bytes(),
  size: (value) => varintSize(value.length) + value.length,
  write: (writer, value) => writer.bytes(value),
};

/** A field with bytes, decoded as a string with one character (at most U+00FF) per byte. */
export const byteString: FieldType<string> = {
  wireType: 2,
  defaultValue: '',
  read: (reader) => reader.latin1(),
  size: (value) => varintSize(value.length) + value.length,
  write: (writer, value) => writer.latin1(value),
};

export const text: FieldType<string> = {
  wireType: 2,
  defaultValue: '',
  read: (reader) => reader.utf8(),
  size(value) {
    const length = Buffer.byteLength(value);
    return varintSize(length) + length;
  },
  write: (writer, value) => writer.utf8(value, Buffer.byteLength(value)),
};

export const bool: FieldType<boolean> = {
  wireType: 0,
  defaultValue: false,
  read: (reader) => reader.uint64() !== 0,
  size: () => 1,
  write: (writer, value) => writer.varint(value ? 1 : 0),
};

const number = { wireType: 0, defaultValue: 0, size: varintSize } as const;

export const uint32: FieldType<number> = {
  ...number,
  read: (reader) => reader.uint32(),
  write: (writer, value) => writer.varint(value),
};

export const enumeration: FieldType<number> = {
  ...number,
  read: (reader) => reader.uint32() | 0,
  write: (writer, value) => writer.varint(value),
};

/** A signed number. Throws WireError if it is not a safe integer. */
export const int64: FieldType<number> = {
  ...number,
  read: (reader) => requireSafe(signed(reader)),
  write: writeSafe,
};

export const uint64: FieldType<number> = {
  ...number,
  read: (reader) => requireSafe(reader.uint64()),
  write: writeSafe,
};

/**
 * A revision, version, limit or TTL in a request. Numbers beyond the safe integers are replaced by the nearest safe
 * one. Comparisons with numbers in the store still have the right result, because none of those is as large.
 */
export const clampedInt64: FieldType<number> = {
  ...number,
  read: (reader) => Math.min(Math.max(Number(signed(reader)), Number.MIN_SAFE_INTEGER), Number.MAX_SAFE_INTEGER),
  write: writeSafe,
};

/** The id of a lease, member or cluster. Ids beyond the safe integers are bigints, so that no digit is lost. */
export type EtcdId = number | bigint;

export const unsignedId: FieldType<EtcdId> = {
  ...number,
  read: (reader) => reader.uint64(),
  write: writeId,
};

export const signedId: FieldType<EtcdId> = {
  ...number,
  read: signed,
  write: writeId,
};

/** Reads a signed number. It is a bigint only if it is not a safe integer. */
function signed(reader: WireReader): number | bigint {
  const unsigned = reader.uint64();
  if (typeof unsigned === 'number') return unsigned;
  const value = BigInt.asIntN(64, unsigned);
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

function requireSafe(value: number | bigint): number {
  if (typeof value === 'bigint') throw new WireError('a number beyond 2^53-1');
  return value;
}

function writeSafe(writer: WireWriter, value: number): void {
  if (!Number.isSafeInteger(value)) throw new WireError(`${value} is not a safe integer`);
  writer.varint(value);
}

function writeId(writer: WireWriter, value: EtcdId): void {
  if (typeof value === 'number' && !Number.isSafeInteger(value)) throw new WireError(`${value} is not a safe integer`);
  writer.varint(value);
}
