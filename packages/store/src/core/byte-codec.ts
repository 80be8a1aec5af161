import { readVarint, varintSize, writeVarint, type Cursor } from '@wherry/basics';

/** Writes binary data into a buffer that grows as needed. */
export class ByteWriter {
  #bytes: Buffer;
  #at = 0;

  /** `room` is the expected size of the output in bytes. */
  constructor(room: number) {
    this.#bytes = Buffer.allocUnsafe(room);
  }

  byte(value: number): void {
    if (this.#at === this.#bytes.length) this.#grow(1);
    this.#bytes[this.#at++] = value;
  }

  /**
   * Writes a non-negative safe integer as a varint. Other numbers are written as a float after two bytes that are not a
   * valid varint.
   */
  number(value: number): void {
    if (!isVarint(value)) return this.#float(value);
    if (this.#at + 8 > this.#bytes.length) this.#grow(8);
    this.#at = writeVarint(this.#bytes, this.#at, value);
  }

  /** Writes a byte string, with one byte per character. */
  string(value: string): void {
    this.number(value.length);
    if (this.#at + value.length > this.#bytes.length) this.#grow(value.length);
    this.#at += this.#bytes.write(value, this.#at, value.length, 'latin1');
  }

  text(value: string): void {
    this.bytes(Buffer.from(value));
  }

  bytes(value: Uint8Array): void {
    this.number(value.length);
    if (this.#at + value.length > this.#bytes.length) this.#grow(value.length);
    this.#bytes.set(value, this.#at);
    this.#at += value.length;
  }

  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  #float(value: number): void {
    if (this.#at + 10 > this.#bytes.length) this.#grow(10);
    this.#bytes[this.#at++] = 0x80;
    this.#bytes[this.#at++] = 0;
    this.#at = this.#bytes.writeDoubleLE(value, this.#at);
  }

  #grow(by: number): void {
    const larger = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, this.#at + by + 64));
    larger.set(this.#bytes.subarray(0, this.#at));
    this.#bytes = larger;
  }
}

/** Reads the output of a ByteWriter. Throws RangeError if the data ends too early. */
export class ByteReader {
  readonly #bytes: Buffer;
  readonly #cursor: Cursor;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#cursor = { position: 0, end: bytes.length };
  }

  get remaining(): number {
    return this.#bytes.length - this.#cursor.position;
  }

  byte(): number {
    const value = this.#bytes[this.#cursor.position++];
    if (value === undefined) throw new RangeError('the bytes end too early');
    return value;
  }

  number(): number {
    const from = this.#cursor.position;
    const value = readVarint(this.#bytes, this.#cursor);
    const length = this.#cursor.position - from;
    if (value === undefined && this.remaining === 0) throw new RangeError('the bytes end too early');
    if (value === 0 && length === 2) return this.#float();
    // The writer uses the shortest form, so another one means that the data is damaged.
    if (typeof value !== 'number' || length !== varintSize(value)) throw new RangeError('invalid encoding of a number');
    return value;
  }

  /** Reads the number of elements or bytes that follow in the input. */
  count(): number {
    const count = this.number();
    if (!isVarint(count) || count > this.remaining) throw new RangeError('the bytes end too early');
    return count;
  }

  string(): string {
    const from = this.#skip(this.count());
    return this.#bytes.toString('latin1', from, this.#cursor.position);
  }

  text(): string {
    const from = this.#skip(this.count());
    return this.#bytes.toString('utf8', from, this.#cursor.position);
  }

  /** Returns a view of the input, not a copy. */
  bytes(): Uint8Array {
    const from = this.#skip(this.count());
    return this.#bytes.subarray(from, this.#cursor.position);
  }

  #float(): number {
    const value = this.#bytes.readDoubleLE(this.#skip(8));
    if (isVarint(value)) throw new RangeError('invalid encoding of a number');
    return value;
  }

  #skip(length: number): number {
    const from = this.#cursor.position;
    this.#cursor.position = from + length;
    if (this.#cursor.position > this.#bytes.length) throw new RangeError('the bytes end too early');
    return from;
  }
}

function isVarint(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}
