import { crc32 } from 'node:zlib';
import { corruptDiskError } from './disk.ts';

/** The size of the CRC-32 at the end of a binary record. */
export const checksumBytes = 4;
/** The CRC of a whole record, including the CRC of its content at the end. It is the same for all intact records. */
const intactRecordCrc = 0x2144df1c;

/**
 * Eight lookup tables with 256 items each, so that a step of the loop processes eight bytes. Table n has the CRC of a
 * byte that is followed by n zero bytes.
 */
const crcTables = makeTables();

function makeTables(): Int32Array {
  const all = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
    all[byte] = crc;
  }
  for (let i = 256; i < all.length; i++) {
    const before = all[i - 256] as number;
    all[i] = (before >>> 8) ^ (all[before & 255] as number);
  }
  return all;
}

/** Computes CRC-32C (Castagnoli), the checksum of LevelDB. node:zlib has only the IEEE polynomial. */
export function crc32c(bytes: Uint8Array, from: number, to: number): number {
  const t = crcTables;
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = -1;
  let i = from;
  for (; i + 8 <= to; i += 8) {
    const low = crc ^ words.getInt32(i, true);
    const high = words.getInt32(i + 4, true);
    crc =
      (t[1792 + (low & 255)] as number) ^
      (t[1536 + ((low >>> 8) & 255)] as number) ^
      (t[1280 + ((low >>> 16) & 255)] as number) ^
      (t[1024 + (low >>> 24)] as number) ^
      (t[768 + (high & 255)] as number) ^
      (t[512 + ((high >>> 8) & 255)] as number) ^
      (t[256 + ((high >>> 16) & 255)] as number) ^
      (t[high >>> 24] as number);
  }
  for (; i < to; i++) crc = (t[(crc ^ (bytes[i] as number)) & 255] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Fills the last bytes of a binary record with the checksum of all bytes before them. */
export function writeRecordChecksum(bytes: Buffer): void {
  const end = bytes.length - checksumBytes;
  bytes.writeUInt32LE(crc32(bytes.subarray(0, end)), end);
}

export function recordChecksum(bytes: Buffer): number {
  return bytes.readUInt32LE(bytes.length - checksumBytes);
}

/** Whether a binary record has a whole header and the right checksum. */
export function isRecordIntact(bytes: Buffer, headerBytes: number): boolean {
  return bytes.length >= headerBytes + checksumBytes && crc32(bytes) === intactRecordCrc;
}

/** Encodes an object as JSON, preceded by the CRC-32 of the JSON text in hexadecimal. */
export function encodeWithChecksum(content: object): Buffer {
  const text = JSON.stringify(content);
  return Buffer.from(`${checksumOf(text)} ${text}`);
}

/**
 * Decodes the output of encodeWithChecksum(), which may be padded with spaces. Throws DiskError `corrupt` if the
 * checksum is wrong. `name` describes the data in the error message.
 */
export function decodeWithChecksum(bytes: Uint8Array, name: string, remedy?: string): Record<string, unknown> {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString().trimEnd();
  const body = text.slice(9);
  if (text.slice(0, 9) !== `${checksumOf(body)} `) throw corruptDiskError(`${name} is damaged`, remedy);
  return JSON.parse(body) as Record<string, unknown>;
}

function checksumOf(text: string): string {
  return crc32(text).toString(16).padStart(8, '0');
}
