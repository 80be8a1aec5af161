import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

/** Bytes that are not text in a supported encoding. The message names the line, but never its content. */
export class TextEncodingError extends Error {
  constructor(problem: string) {
    super(`${problem}; save the file as UTF-8`);
    this.name = 'TextEncodingError';
  }
}

/** Reads a file that a user wrote. @throws {TextEncodingError} see {@link decodeText} */
export async function readTextFile(path: string): Promise<string> {
  return decodeText(await readFile(path));
}

export function readTextFileSync(path: string): string {
  return decodeText(readFileSync(path));
}

/**
 * Decodes text as editors and shells save it: UTF-8 with or without a byte order mark, or UTF-16 with one, which
 * PowerShell's `>` writes. The result has no byte order mark, and all its lines end with `\n`.
 *
 * @throws {TextEncodingError} for other bytes. Guessing their encoding could damage a password without notice.
 */
export function decodeText(bytes: Buffer): string {
  const mark = bytes.toString('hex', 0, 2);
  const decoded = mark === 'fffe' || mark === 'feff' ? decodeUtf16(bytes, mark === 'feff') : decodeUtf8(bytes);
  // UTF-32, and UTF-16 without a byte order mark, decode without an error, but every other character is zero.
  const zero = decoded.indexOf('\0');
  if (zero >= 0) throw new TextEncodingError(`line ${lineAfter(decoded.slice(0, zero))} contains a zero byte`);
  return decoded.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');
}

function decodeUtf8(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8');
  // Latin-1 keeps every byte, and no character of UTF-8 contains the bytes of a line end.
  const lines = bytes.toString('latin1').split(/\r\n?|\n/);
  const invalid = lines.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')));
  throw new TextEncodingError(`line ${invalid + 1} contains invalid UTF-8`);
}

function decodeUtf16(bytes: Buffer, isBigEndian: boolean): string {
  const whole = Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2)));
  const text = (isBigEndian ? whole.swap16() : whole).toString('utf16le');
  const halfPair = text.search(/\p{Surrogate}/u);
  if (halfPair < 0 && whole.length === bytes.length) return text;
  throw new TextEncodingError(
    `line ${lineAfter(halfPair < 0 ? text : text.slice(0, halfPair))} contains invalid UTF-16`,
  );
}

function lineAfter(text: string): number {
  return text.split(/\r\n?|\n/).length;
}
