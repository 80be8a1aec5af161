import { varintSize, writeVarint } from '@wherry/basics/varint';

const firstBytes = 16 * 1024;
/** Maximum size of the buffer that is kept for the next message. */
const keepBytes = 1024 * 1024;

/**
 * Writes a protobuf message from its end to its beginning. The length of a nested message is thus known when its header
 * is written. A writer can only write one message at a time.
 */
export class ProtobufWriter {
  #buffer = Buffer.allocUnsafeSlow(firstBytes);
  /** The index of the first byte of the message in the buffer. */
  #at = firstBytes;

  /** The number of written bytes. Callers subtract an earlier value to calculate the length of a nested message. */
  get length(): number {
    return this.#buffer.length - this.#at;
  }

  /** Returns a copy of the message and resets the writer. */
  take(): Buffer {
    const bytes = Buffer.allocUnsafeSlow(this.length);
    this.#buffer.copy(bytes, 0, this.#at);
    if (this.#buffer.length > keepBytes) this.#buffer = Buffer.allocUnsafeSlow(firstBytes);
    this.#at = this.#buffer.length;
    return bytes;
  }

  /** Discards an incomplete message after an error. */
  clear(): void {
    this.#at = this.#buffer.length;
  }

  /** Writes an integer as a varint. As in Go, negative numbers need ten bytes. */
  varint(value: number | bigint): void {
    const size = varintSize(value);
    this.#reserve(size);
    this.#at -= size;
    writeVarint(this.#buffer, this.#at, value);
  }

  double(value: number): void {
    this.#reserve(8);
    this.#at -= 8;
    this.#buffer.writeDoubleLE(value, this.#at);
  }

  bytes(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#at -= value.length;
    this.#buffer.set(value, this.#at);
  }

  text(value: string, encoding: 'utf8' | 'base64' = 'utf8'): void {
    const length = Buffer.byteLength(value, encoding);
    this.#reserve(length);
    this.#at -= length;
    this.#buffer.write(value, this.#at, length, encoding);
  }

  #reserve(bytes: number): void {
    if (this.#at >= bytes) return;
    const { length } = this;
    const larger = Buffer.allocUnsafeSlow(Math.max(this.#buffer.length * 2, length + bytes));
    this.#buffer.copy(larger, larger.length - length, this.#at);
    this.#at = larger.length - length;
    this.#buffer = larger;
  }
}
