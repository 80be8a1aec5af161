/** The error for received data that cannot be decoded. */
export class CodecError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'CodecError';
  }
}

/**
 * Reads the output of a ByteWriter. Throws CodecError for invalid data, and never allocates more memory than the input
 * has.
 */
export class ByteReader {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  byte(): number {
    const value = this.#bytes[this.#offset];
    if (value === undefined) throw new CodecError('the message ends too early');
    this.#offset++;
    return value;
  }

  integer(): number {
    let value = 0;
    for (let scale = 1; scale < 2 ** 56; scale *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (!Number.isSafeInteger(value)) break;
        return value;
      }
    }
    throw new CodecError('an integer is too large');
  }

  /**
   * Reads the number of items that follow. Each item has at least one byte, so the number cannot exceed the remaining
   * bytes.
   */
  count(): number {
    const value = this.integer();
    if (value > this.remaining) throw new CodecError('the message ends too early');
    return value;
  }

  flag(): boolean {
    const value = this.byte();
    if (value > 1) throw new CodecError(`${value} is not a boolean`);
    return value === 1;
  }

  double(): number {
    if (this.remaining < 8) throw new CodecError('the message ends too early');
    const value = this.#bytes.readDoubleLE(this.#offset);
    this.#offset += 8;
    if (!Number.isFinite(value)) throw new CodecError(`${value} is not a number`);
    return value;
  }

  /** Reads a byte array, and returns a view of the buffer. */
  bytes(): Buffer {
    const length = this.count();
    this.#offset += length;
    return this.#bytes.subarray(this.#offset - length, this.#offset);
  }
}
