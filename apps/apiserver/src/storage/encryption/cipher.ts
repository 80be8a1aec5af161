import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { EncryptionKey } from './configuration.ts';

/**
 * Encrypts and decrypts values with one encryption key. `context` is the storage key of the value. AES-GCM
 * authenticates it, so that a value cannot be copied to another storage key.
 */
export interface Cipher {
  seal(plain: Uint8Array, context: string): Uint8Array;
  /** @throws {Error} if the data was altered, or encrypted with another key or context */
  open(sealed: Uint8Array, context: string): Uint8Array;
}

const nonceBytes = 12;
const tagBytes = 16;
const blockBytes = 16;

/**
 * Creates an AES-GCM cipher, which writes the nonce, the ciphertext and the tag. The nonce is random, so upstream
 * advises to write at most 200,000 values with a key.
 */
export function createAesGcmCipher({ secret }: EncryptionKey): Cipher {
  const algorithm = `aes-${secret.length * 8}-gcm` as 'aes-256-gcm';
  return {
    seal(plain, context) {
      const nonce = randomBytes(nonceBytes);
      const cipher = createCipheriv(algorithm, secret, nonce);
      cipher.setAAD(Buffer.from(context));
      return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
    },
    open(sealed, context) {
      if (sealed.length < nonceBytes + tagBytes) {
        throw new Error('the stored data was shorter than the required size');
      }
      const end = sealed.length - tagBytes;
      const decipher = createDecipheriv(algorithm, secret, sealed.subarray(0, nonceBytes), {
        authTagLength: tagBytes,
      });
      decipher.setAAD(Buffer.from(context));
      decipher.setAuthTag(sealed.subarray(end));
      const plain = decipher.update(sealed.subarray(nonceBytes, end));
      try {
        return Buffer.concat([plain, decipher.final()]);
      } catch (error) {
        throw new Error('cipher: message authentication failed', { cause: error });
      }
    },
  };
}

/**
 * Creates an AES-CBC cipher, which writes the initialization vector and the ciphertext with PKCS #7 padding. The
 * ciphertext is not authenticated, so altered data may be decrypted without an error.
 */
export function createAesCbcCipher({ secret }: EncryptionKey): Cipher {
  const algorithm = `aes-${secret.length * 8}-cbc`;
  return {
    seal(plain) {
      const vector = randomBytes(blockBytes);
      const cipher = createCipheriv(algorithm, secret, vector);
      return Buffer.concat([vector, cipher.update(plain), cipher.final()]);
    },
    open(sealed) {
      if (sealed.length < 2 * blockBytes) throw new Error('the stored data was shorter than the required size');
      if (sealed.length % blockBytes !== 0) throw new Error('the stored data is not a multiple of the block size');
      const decipher = createDecipheriv(algorithm, secret, sealed.subarray(0, blockBytes));
      const plain = decipher.update(sealed.subarray(blockBytes));
      try {
        return Buffer.concat([plain, decipher.final()]);
      } catch (error) {
        throw new Error('invalid padding on input', { cause: error });
      }
    },
  };
}
