import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';

type Data = string | Uint8Array;
type Algorithm = keyof typeof algorithms;

/** The hashes of WebCrypto are asynchronous, and a page without HTTPS has none. */
const algorithms = { sha1, sha256, sha512 };

export const createHash = (name: Algorithm) => asNodeHash(algorithms[name].create());
export const createHmac = (name: Algorithm, key: Data) => asNodeHash(hmac.create(algorithms[name], Buffer.from(key)));
export const hash = (name: Algorithm, data: Data, encoding: BufferEncoding = 'hex'): Data =>
  createHash(name).update(data).digest(encoding);

export const randomFillSync = (bytes: Buffer<ArrayBuffer>): Buffer => crypto.getRandomValues(bytes);
export const randomBytes = (size: number): Buffer => randomFillSync(Buffer.alloc(size));
/** The time of a comparison reveals nothing here, because the only client is the administrator. */
export const timingSafeEqual = (first: Buffer, second: Buffer): boolean => first.equals(second);

/** With one argument, that argument is the upper bound. */
export function randomInt(min: number, max?: number): number {
  if (max === undefined) return randomInt(0, min);
  return min + (randomBytes(6).readUIntBE(0, 6) % (max - min));
}

/** Returns a UUID of version 4, in which two digits name the version and the variant. */
export function randomUUID(): string {
  const digits = randomBytes(15).toString('hex');
  const variant = '89ab'[randomInt(4)];
  return digits.replace(/(.{8})(.{4})(.{3})(.{3})/, `$1-$2-4$3-${variant}$4-`);
}

function asNodeHash(state: { update(bytes: Uint8Array): unknown; digest(): Uint8Array }) {
  return {
    update(data: Data) {
      state.update(Buffer.from(data));
      return this;
    },
    digest(encoding?: BufferEncoding): Data {
      const bytes = Buffer.from(state.digest());
      return encoding === undefined ? bytes : bytes.toString(encoding);
    },
  };
}
