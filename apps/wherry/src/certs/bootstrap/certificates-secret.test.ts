import fc from 'fast-check';
import { expect, test } from 'vitest';
import { encryptCertificateFile, decryptCertificateFile } from './certificates-secret.ts';

const bytes = (minLength: number, maxLength: number) =>
  fc.uint8Array({ minLength, maxLength }).map((array) => Buffer.from(array));
const key = bytes(32, 32);
const failed = 'error decrypting secret data with provided key';

test('encrypted data can be decrypted with the same key, and every encryption gives a different result', () => {
  fc.assert(
    fc.property(key, bytes(0, 5_000), (k, text) => {
      expect(decryptCertificateFile(k, encryptCertificateFile(k, text)).equals(text)).toBe(true);
      expect(encryptCertificateFile(k, text).equals(encryptCertificateFile(k, text))).toBe(false);
    }),
  );
});

test('a wrong key, changed, truncated and invalid data are detected', () => {
  fc.assert(
    fc.property(key, key, bytes(0, 100), fc.nat(), fc.integer({ min: 0, max: 7 }), (k, other, text, at, bit) => {
      const sealed = encryptCertificateFile(k, text);
      fc.pre(!k.equals(other));
      expect(() => decryptCertificateFile(other, sealed)).toThrow(failed);
      const changed = Buffer.from(sealed);
      changed[at % sealed.length]! ^= 1 << bit;
      expect(() => decryptCertificateFile(k, changed)).toThrow(failed);
      expect(() => decryptCertificateFile(k, sealed.subarray(0, at % sealed.length))).toThrow(failed);
      expect(() => decryptCertificateFile(k, text)).toThrow(failed);
    }),
  );
});

test('data that another implementation encrypted can be decrypted', () => {
  // Test case 14 for AES-256-GCM by NIST: key and nonce of zeros, 16 bytes of zeros.
  const sealed = `${'00'.repeat(12)}cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919`;
  expect(decryptCertificateFile(Buffer.alloc(32), Buffer.from(sealed, 'hex'))).toEqual(Buffer.alloc(16));
});
