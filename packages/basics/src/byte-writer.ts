import { writeVarint } from './varint.ts';

/** Room for the small fields after a large value, which would otherwise double the buffer. */
const spareBytes = 64;

/** Writes binary data into a buffer that grows as needed. */
export class ByteWriter {
  #bytes: Buffer;
  #length = 0;

  /** `capacity` is the expected size of the output in bytes. */
  constructor(capacity: number) {
    this.#bytes = Buffer.allocUnsafe(capacity);
  }

  /** Returns the written bytes. The writer must not be used afterwards. */
  finish(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Writes a non-negative safe integer as a varint. */
  integer(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${value} is not a non-negative safe integer`);
    this.#reserve(8);
    this.#length = writeVarint(this.#bytes, this.#length, value);
  }

  double(value: number): void {
    this.#reserve(8);
    this.#length = this.#bytes.writeDoubleLE(value, this.#length);
  }

  /** Writes the length, and then the bytes. */
  bytes(value: Uint8Array): void {
    this.integer(value.length);
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  /** Writes a byte string, with one byte per character, in the format of `bytes`. */
  string(value: string): void {
    this.integer(value.length);
    this.#reserve(value.length);
    this.#length += this.#bytes.write(value, this.#length, value.length, 'latin1');
  }

  /** Writes a text as UTF-8, in the format of `bytes`. */
  text(value: string): void {
    this.bytes(Buffer.from(value));
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(2 * this.#bytes.length, this.#length + count + spareBytes));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}
