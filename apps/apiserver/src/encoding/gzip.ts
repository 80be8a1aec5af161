import type { IncomingMessage } from 'node:http';
import { promisify } from 'node:util';
import { constants, deflateRaw, deflateRawSync } from 'node:zlib';

// A gzip file (RFC 1952) can be joined from `gzipHeader`, any number of parts, and `gzipEnd()`. For this, each part
// ends on a byte boundary, does not refer to earlier data and does not end the deflate stream.

/** Responses above this size are compressed, with a low level, as in upstream: a LAN is too fast for higher levels. */
export const gzipBytes = 128 * 1024;
export const gzipLevel = 1;
export const gzipHeader: Buffer = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 4, 0xff]);

const compress = promisify<Buffer, object, Buffer>(deflateRaw);
/** Z_FULL_FLUSH makes each part independent of the others. */
const options = { level: gzipLevel, finishFlush: constants.Z_FULL_FLUSH };
/** Maximum size of texts to compress on the main thread. For them, that is faster than a call of zlib's thread pool. */
const smallBytes = 64 * 1024;
const maxBlockBytes = 0xffff;

export function acceptsGzip(request: IncomingMessage): boolean {
  const accepted = request.headers['accept-encoding'];
  if (typeof accepted !== 'string') return false;
  return accepted.split(',').some((part) => part.split(';', 1)[0]!.trim() === 'gzip');
}

export async function compressedPart(bytes: Buffer): Promise<Buffer> {
  return bytes.length <= smallBytes
    ? deflateRawSync(bytes, options)
    : compress(bytes, { ...options, chunkSize: gzipBytes });
}

/** Returns a part of stored blocks (RFC 1951, 3.2.4). zlib would set up a compressor even at level 0. */
export function uncompressedPart(bytes: Buffer): Buffer {
  const pieces: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += maxBlockBytes) {
    const block = bytes.subarray(at, at + maxBlockBytes);
    pieces.push(storedBlockHeader(block.length), block);
  }
  // Go's decompressor holds data back until it reads an empty block.
  return Buffer.concat([...pieces, storedBlockHeader(0)]);
}

/** Returns an empty final block, and the trailer with the checksum and the length of all uncompressed data. */
export function gzipEnd(crc: number, length: number): Buffer {
  const end = Buffer.alloc(10);
  end.writeUInt16LE(3, 0);
  end.writeUInt32LE(crc, 2);
  end.writeUInt32LE(length % 2 ** 32, 6);
  return end;
}

function storedBlockHeader(length: number): Buffer {
  const header = Buffer.alloc(5);
  header.writeUInt16LE(length, 1);
  header.writeUInt16LE(length ^ 0xffff, 3);
  return header;
}
