import { Buffer } from 'buffer/index.js';

export { Buffer };

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const { from, byteLength } = Buffer;
const { toString } = Buffer.prototype;

// The library lacks base64url, and converts UTF-8 much more slowly than the browser.
Object.assign(Buffer, {
  from(value: unknown, encoding?: unknown, length?: number): unknown {
    if (typeof value === 'string' && (encoding || 'utf8') === 'utf8') return from(encoder.encode(value).buffer);
    return Reflect.apply(from, Buffer, [value, encoding === 'base64url' ? 'base64' : encoding, length]);
  },
  byteLength: (value: string, encoding = 'utf8'): number =>
    typeof value === 'string' && encoding === 'utf8' ? encoder.encode(value).length : byteLength(value, encoding),
});
Buffer.prototype.toString = function (encoding = 'utf8', start = 0, end?: number): string {
  if (encoding === 'utf8') return decoder.decode(this.subarray(Math.max(0, start), end && Math.max(0, end)));
  if (encoding !== 'base64url') return toString.call(this, encoding, start, end);
  return this.toString('base64', start, end).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
};

export const isAscii = (bytes: Uint8Array): boolean => bytes.every((byte) => byte < 0x80);
export const isUtf8 = (bytes: Uint8Array): boolean => Buffer.from(decoder.decode(bytes)).equals(Buffer.from(bytes));
