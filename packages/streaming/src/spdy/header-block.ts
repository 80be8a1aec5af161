import { constants, inflateRawSync } from 'node:zlib';
import { headerDictionaryChecksum, headerDictionary } from './dictionary.ts';
import { SpdyError } from './frames.ts';

/** Headers of a stream, with lower-case names. If a header has several values, they are separated by \0. */
export type SpdyHeaders = Readonly<Record<string, string>>;

const windowBytes = 32 * 1024;
const maxBlockBytes = 64 * 1024;
const maxPairs = 256;
const maxStoredBytes = 0xffff;

/**
 * Reads header blocks. All blocks of a connection form one zlib stream with a sync flush after each block. Each block
 * can therefore be decompressed on its own, with the last 32 KiB of earlier output as the dictionary.
 */
export class HeaderReader {
  #window: Buffer | undefined;

  /** @throws {SpdyError} for an invalid header block */
  read(block: Buffer): SpdyHeaders {
    let deflated = block;
    if (this.#window === undefined) {
      const { body, dictionary } = parseZlibHeader(block);
      deflated = body;
      this.#window = dictionary;
    }
    const plain = inflate(deflated, this.#window);
    this.#window = Buffer.concat([this.#window, plain]).subarray(-windowBytes);
    return parseHeaders(plain);
  }
}

/**
 * An empty stored block, which ends a sync flush. Go's zlib reader returns the data before it only after it receives
 * this block.
 */
const syncFlush = Buffer.from([0, 0, 0, 0xff, 0xff]);

/** Writes header blocks. They are not compressed, because they are few and short. */
export class HeaderWriter {
  #started = false;

  write(headers: SpdyHeaders): Buffer {
    const pairs = Object.entries(headers);
    const parts = [uint32(pairs.length)];
    for (const text of pairs.flat()) {
      const bytes = Buffer.from(text);
      parts.push(uint32(bytes.length), bytes);
    }
    const plain = Buffer.concat(parts);
    const blocks: Buffer[] = this.#started ? [] : [Buffer.from([0x78, 0x01])];
    this.#started = true;
    for (let at = 0; at < plain.length; at += maxStoredBytes) {
      const piece = plain.subarray(at, at + maxStoredBytes);
      const head = Buffer.alloc(5);
      head.writeUInt16LE(piece.length, 1);
      head.writeUInt16LE(piece.length ^ 0xffff, 3);
      blocks.push(head, piece);
    }
    return Buffer.concat([...blocks, syncFlush]);
  }
}

/** Parses the header of the zlib stream. It can name SPDY's dictionary as the initial one. */
function parseZlibHeader(block: Buffer): { body: Buffer; dictionary: Buffer } {
  if (block.length < 2 || block.readUInt16BE(0) % 31 !== 0 || (block[0]! & 0x0f) !== 8)
    throw new SpdyError('the header blocks are not compressed with zlib');
  if ((block[1]! & 0x20) === 0) return { body: block.subarray(2), dictionary: Buffer.alloc(0) };
  if (block.length < 6 || block.readUInt32BE(2) !== headerDictionaryChecksum)
    throw new SpdyError('the header blocks are compressed with an unknown dictionary');
  return { body: block.subarray(6), dictionary: headerDictionary };
}

function inflate(deflated: Buffer, dictionary: Buffer): Buffer {
  const options = { finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: maxBlockBytes };
  try {
    return inflateRawSync(deflated, dictionary.length === 0 ? options : { ...options, dictionary });
  } catch (error) {
    throw new SpdyError('a header block cannot be decompressed', { cause: error });
  }
}

function parseHeaders(plain: Buffer): SpdyHeaders {
  const headers = Object.create(null) as Record<string, string>;
  let at = 0;
  const take = (length: number): Buffer => {
    if (at + length > plain.length) throw new SpdyError('a header block is truncated');
    at += length;
    return plain.subarray(at - length, at);
  };
  const text = (): string => take(take(4).readUInt32BE()).toString();
  const pairs = take(4).readUInt32BE();
  if (pairs > maxPairs) throw new SpdyError('a header block has too many headers');
  for (let i = 0; i < pairs; i++) {
    const name = text().toLowerCase();
    headers[name] = text();
  }
  return headers;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
