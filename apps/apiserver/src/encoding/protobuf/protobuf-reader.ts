import { jsonInteger } from '@wherry/apimachinery';

const maxVarintBytes = 10;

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
  readonly #end: number;
  #at: number;

  constructor(message: Buffer, from = 0, to = message.length) {
    this.#message = message;
    this.#at = from;
    this.#end = to;
  }

  next(): boolean {
    if (this.#at >= this.#end) return false;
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
    while (reader.#at < reader.#end) values.push(reader.#varint());
    return values;
  }

  #skip(length: number): void {
    if (!(length >= 0) || this.#at + length > this.#end) throw new Error('unexpected EOF');
    this.#bytesFrom = this.#at;
    this.#bytesTo = this.#at += length;
  }

  #varint(): number | bigint {
    let value = 0;
    let unit = 1;
    for (let i = 0; i < maxVarintBytes; i++) {
      if (this.#at >= this.#end) throw new Error('unexpected EOF');
      const byte = this.#message[this.#at++]!;
      value += (byte & 0x7f) * unit;
      if (byte < 0x80) return value <= Number.MAX_SAFE_INTEGER ? value : this.#large(i + 1);
      unit *= 128;
    }
    throw new Error('proto: integer overflow');
  }

  /** Reads a varint again that is negative or not a safe integer. */
  #large(length: number): number | bigint {
    let value = 0n;
    for (let i = 0; i < length; i++) {
      value |= BigInt(this.#message[this.#at - length + i]! & 0x7f) << BigInt(7 * i);
    }
    return jsonInteger(BigInt.asIntN(64, value));
  }
}
