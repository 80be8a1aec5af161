import { createHash } from 'node:crypto';
import { constants, crc32, inflateRawSync } from 'node:zlib';
import { unpooled } from '@wherry/basics';
import { compressedPart, gzipEnd, gzipHeader } from '../encoding/gzip.ts';

/** A compressed part of a document. Any parts can be joined to one gzip file without compressing them again. */
export interface CompressedText {
  readonly deflated: Buffer;
  /** The uncompressed size in bytes. */
  readonly length: number;
  readonly crc: number;
  /** x^(8 * length) modulo the CRC-32 polynomial. It combines `crc` with the checksum of the preceding text. */
  readonly power: number;
  readonly hash: string;
}

export async function compressText(text: Buffer | string): Promise<CompressedText> {
  const bytes = typeof text === 'string' ? Buffer.from(text) : text;
  const hash = createHash('sha512').update(bytes).digest('hex');
  const deflated = unpooled(await compressedPart(bytes));
  return { deflated, length: bytes.length, crc: crc32(bytes), power: powerOf(bytes.length), hash };
}

export function decompressText({ deflated }: CompressedText): Buffer {
  return inflateRawSync(deflated, { finishFlush: constants.Z_SYNC_FLUSH });
}

/** Joins compressed texts to a gzip file (RFC 1952). */
export function joinAsGzip(texts: readonly CompressedText[]): Buffer[] {
  let crc = 0;
  let length = 0;
  for (const text of texts) {
    crc = (multiply(text.power, crc) ^ text.crc) >>> 0;
    length += text.length;
  }
  return [gzipHeader, ...texts.map(({ deflated }) => deflated), gzipEnd(crc, length)];
}

const polynomial = 0xedb88320;
const one = 0x80000000;

/**
 * Multiplies two polynomials modulo the CRC-32 polynomial. The highest bit is the coefficient of x^0 (as in
 * crc32_combine of zlib).
 */
function multiply(a: number, b: number): number {
  let product = 0;
  let shifted = b;
  for (let bit = one; bit !== 0; bit >>>= 1) {
    if (a & bit) product ^= shifted;
    shifted = shifted & 1 ? (shifted >>> 1) ^ polynomial : shifted >>> 1;
  }
  return product >>> 0;
}

/** `squares[n]` is x^(2^n) modulo the CRC-32 polynomial. */
const squares: number[] = [0x40000000];
for (let n = 1; n < 56; n++) squares.push(multiply(squares[n - 1]!, squares[n - 1]!));

/** Returns x^(8 * bytes) modulo the CRC-32 polynomial. */
function powerOf(bytes: number): number {
  let power = one;
  for (let rest = bytes, n = 3; rest > 0; rest = Math.floor(rest / 2), n++)
    if (rest % 2 === 1) power = multiply(squares[n]!, power);
  return power;
}
