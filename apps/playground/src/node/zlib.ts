import { deflateSync, inflateSync } from 'fflate';

/** Flush modes matter only for responses with gzip, which no client in the worker accepts. */
export const constants = {};

/** An empty final block. With it, data that ends after a flush is a complete stream. */
const lastBlock = Uint8Array.of(3, 0);
const crcTable = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
  return crc;
});

export function crc32(data: string | Uint8Array, start = 0): number {
  const bytes = typeof data === 'string' ? Buffer.from(data) : data;
  let crc = ~start;
  for (let at = 0; at < bytes.length; at++) crc = crcTable[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8);
  return ~crc >>> 0;
}

export function deflateRawSync(bytes: Uint8Array): Buffer {
  return Buffer.from(deflateSync(bytes, { level: 1 }));
}

export function deflateRaw(bytes: Uint8Array, _options: object, done: (error: null, result: Buffer) => void): void {
  done(null, deflateRawSync(bytes));
}

export function inflateRawSync(bytes: Uint8Array, options: { dictionary?: Uint8Array }): Buffer {
  return Buffer.from(inflateSync(Buffer.concat([bytes, lastBlock]), options));
}
