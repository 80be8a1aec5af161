import { jsonInteger } from '@wherry/apimachinery';
import { maxVarintBytes, readVarint, type Cursor } from '@wherry/basics/varint';

/**
 * Reads the fields of a protobuf message. Each call of `next` reads one field. The other properties then contain its
 * number, wire type and value. Throws an Error for incomplete or invalid data.
 */
export class ProtobufReader {
  /** The number of the current field. */
  number = 0;
  /** The wire type: 0 varint, 1 eight bytes, 2 length-delimited, 5 four bytes. */
  type = 0;
  /** The value of a varint field, as a signed number (int32 or int64). */
  value: number | bigint = 0;
  #bytesFrom = 0;
  #bytesTo = 0;
  readonly #message: Buffer;
  readonly #cursor: Cursor;

  constructor(message: Buffer, from = 0, to = message.length) {
    this.#message = message;
    this.#cursor = { position: from, end: to };
  }

  next(): boolean {
    if (this.#cursor.position >= this.#cursor.end) return false;
    const tag = Number(this.#varint());
    this.type = tag & 7;
    this.number = tag >>> 3;
    switch (this.type) {
      case 0:
        this.value = this.#varint();
        return true;
      case 1:
        this.#skip(8);
        return true;
      case 2:
        this.#skip(Number(this.#varint()));
        return true;
      case 5:
        this.#skip(4);
        return true;
      default:
        throw new Error(`proto: illegal wireType ${this.type}`);
    }
  }

  get text(): string {
    return this.#message.toString('utf8', this.#bytesFrom, this.#bytesTo);
  }

  get base64(): string {
    return this.#message.toString('base64', this.#bytesFrom, this.#bytesTo);
  }

  get bytes(): Buffer {
    return this.#message.subarray(this.#bytesFrom, this.#bytesTo);
  }

  /** A reader for the nested message in the current field. */
  get inner(): ProtobufReader {
    return new ProtobufReader(this.#message, this.#bytesFrom, this.#bytesTo);
  }

  /** The values of a packed repeated field. */
  packed(): (number | bigint)[] {
    const reader = this.inner;
    const values: (number | bigint)[] = [];
    while (reader.#cursor.position < reader.#cursor.end) values.push(reader.#varint());
    return values;
  }

  #skip(length: number): void {
    if (!(length >= 0) || this.#cursor.position + length > this.#cursor.end) throw new Error('unexpected EOF');
    this.#bytesFrom = this.#cursor.position;
    this.#bytesTo = this.#cursor.position += length;
  }

  #varint(): number | bigint {
    const { position, end } = this.#cursor;
    const value = readVarint(this.#message, this.#cursor);
    if (value === undefined)
      throw new Error(end - position < maxVarintBytes ? 'unexpected EOF' : 'proto: integer overflow');
    return typeof value === 'bigint' ? jsonInteger(BigInt.asIntN(64, value)) : value;
  }
}
