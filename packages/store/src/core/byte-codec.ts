import { ByteWriter, type Cursor, readVarint, varintSize } from '@wherry/basics';

/** Writes the values of a batch, whose numbers can also be negative or fractional. */
export class BatchWriter extends ByteWriter {
  /**
   * Writes a non-negative safe integer as a varint. Other numbers are written as a float after two bytes that are not a
   * valid varint.
   */
  number(value: number): void {
    if (isVarint(value)) return this.integer(value);
    this.byte(0x80);
    this.byte(0);
    this.double(value);
  }
}

/** Reads the output of a BatchWriter. Throws RangeError if the data ends too early. */
export class BatchReader {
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
