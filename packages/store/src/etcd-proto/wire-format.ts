import { readVarint, writeVarint } from '@wherry/basics';

/**
 * The error for bytes that are not a valid message of the expected type, or that contain a number that cannot be
 * represented.
 */
export class WireError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'WireError';
  }
}

const maxDepth = 100;

/**
 * Reads the basic types of protobuf from a buffer, up to the position `end`. Strings are copied, byte arrays are views
 * of the buffer.
 */
export class WireReader {
  readonly #bytes: Buffer;
  position = 0;
  end: number;
  #depth = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.end = bytes.length;
  }

  /** Reads an unsigned number. It is a bigint only if it is not a safe integer. */
  uint64(): number | bigint {
    const value = readVarint(this.#bytes, this);
    if (value !== undefined) return value;
    if (this.position >= this.end) throw new WireError('the message ends in the middle of a number');
    throw new WireError('a number is longer than ten bytes');
  }

  /** Reads a tag, a length or a 32-bit number. As in protobuf, higher bits are ignored. */
  uint32(): number {
    const value = this.uint64();
    return typeof value === 'number' ? value >>> 0 : Number(BigInt.asUintN(32, value));
  }

  bytes(): Buffer {
    const start = this.#take();
    return this.#bytes.subarray(start, this.position);
  }

  latin1(): string {
    const start = this.#take();
    return this.#bytes.toString('latin1', start, this.position);
  }

  utf8(): string {
    const start = this.#take();
    return this.#bytes.toString('utf8', start, this.position);
  }

  /** Runs `read` on a length-delimited field. `read` must consume all of it. */
  readNested<T>(read: (reader: WireReader) => T): T {
    const start = this.#take();
    const after = this.position;
    const outerEnd = this.end;
    if (++this.#depth > maxDepth) throw new WireError(`messages nested more than ${maxDepth} deep`);
    this.position = start;
    this.end = after;
    const value = read(this);
    if (this.position !== after) throw new WireError('the content of a field does not match its length');
    this.end = outerEnd;
    this.#depth--;
    return value;
  }

  skip(wireType: number): void {
    if (wireType === 0) this.uint64();
    else if (wireType === 2) this.#take();
    else if (wireType === 1) this.#advance(8);
    else if (wireType === 5) this.#advance(4);
    else throw new WireError(`unsupported wire type ${wireType}`);
  }

  #take(): number {
    const length = this.uint32();
    const start = this.position;
    this.#advance(length);
    return start;
  }

  #advance(length: number): void {
    if (length > this.end - this.position) throw new WireError('a field is longer than its message');
    this.position += length;
  }
}

/** Writes the basic types of protobuf into a buffer, which must have exactly the right size. */
export class WireWriter {
  readonly buffer: Buffer;
  position: number;

  constructor(buffer: Buffer, position: number) {
    this.buffer = buffer;
    this.position = position;
  }

  /** Writes an integer from -2^63 on. Numbers above 2^53-1 must be bigints. */
  varint(value: number | bigint): void {
    this.position = writeVarint(this.buffer, this.position, value);
  }

  bytes(value: Uint8Array): void {
    this.varint(value.length);
    this.buffer.set(value, this.position);
    this.position += value.length;
  }

  latin1(value: string): void {
    if (/[^\0-\xff]/.test(value)) throw new WireError('a byte string with a character above U+00FF');
    this.varint(value.length);
    this.position += this.buffer.write(value, this.position, 'latin1');
  }

  utf8(value: string, length: number): void {
    this.varint(length);
    this.position += this.buffer.write(value, this.position, 'utf8');
  }
}
