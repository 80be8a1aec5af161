import type { OutgoingHttpHeaders } from 'node:http';
import { staticTable } from './header-table.ts';

/**
 * Encodes the headers of a response (HPACK, RFC 7541). Returns a latin1 string, with one character for each byte.
 * Fields are never added to the client's header table: most of them are short or differ in each response, and the
 * server would have to keep a copy of the table for each connection.
 */
export function encodeHeaders(status: number, headers: OutgoingHttpHeaders): string {
  let block = encodeStatus(status);
  for (const name in headers) {
    const value = headers[name];
    const field = value === undefined ? '' : encodeName(name);
    if (field === '') continue;
    if (Array.isArray(value)) for (const each of value) block += field + encodeText(each);
    else block += field + encodeText(String(value));
  }
  return headers['date'] === undefined ? block + encodeDate() : block;
}

/**
 * Sets the size of the header table to 0, because responses do not use it. HPACK requires such an update after the
 * client has reduced the size.
 */
export const zeroTableSize = '\x20';

/** Headers that HTTP/2 does not allow. They can come from the backends of proxies. */
const forbidden = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
  'http2-settings',
]);

const maxNames = 500;
const names = new Map<string, string>();

/** Encodes the name of a header. Returns an empty string for a header that must be omitted. */
function encodeName(name: string): string {
  const known = names.get(name);
  if (known !== undefined) return known;
  const lower = name.toLowerCase();
  const index = staticTable.findIndex(([other]) => other === lower);
  const encoded = forbidden.has(lower)
    ? ''
    : index > 0
      ? encodeInteger(index, 4)
      : `\0${encodeText(Buffer.from(lower).toString('latin1'))}`;
  if (names.size < maxNames) names.set(name, encoded);
  return encoded;
}

function encodeStatus(status: number): string {
  const text = String(status);
  const index = staticTable.findIndex(([name, value]) => name === ':status' && value === text);
  return index > 0 ? String.fromCharCode(0x80 | index) : encodeName(':status') + encodeText(text);
}

function encodeText(text: string): string {
  return encodeInteger(text.length, 7) + text;
}

/**
 * Encodes an integer in the last `bits` bits of a byte, and in further bytes if it is larger (RFC 7541, section 5.1).
 */
function encodeInteger(value: number, bits: number): string {
  const max = (1 << bits) - 1;
  if (value < max) return String.fromCharCode(value);
  let encoded = String.fromCharCode(max);
  let rest = value - max;
  for (; rest >= 0x80; rest >>= 7) encoded += String.fromCharCode((rest & 0x7f) | 0x80);
  return encoded + String.fromCharCode(rest);
}

let date = '';
let second = 0;

/** Returns the encoded Date header, which is updated once per second. */
function encodeDate(): string {
  const now = Math.floor(Date.now() / 1_000);
  if (now !== second) {
    second = now;
    date = encodeName('date') + encodeText(new Date().toUTCString());
  }
  return date;
}
