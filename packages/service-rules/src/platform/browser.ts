import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { parseIp } from '@wherry/basics/ip';

export function isIPv4(text: string): boolean {
  return parseIp(text)?.family === 4;
}

/** The hashes of WebCrypto are asynchronous, and a page without HTTPS has none. */
export function sha256Hex(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text)));
}
