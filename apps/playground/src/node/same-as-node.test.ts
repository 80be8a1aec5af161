import { isUtf8 } from 'node:buffer';
import { createHmac, hash } from 'node:crypto';
import { constants, crc32, deflateRawSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import * as buffer from './buffer.ts';
import * as crypto from './crypto.ts';
import * as zlib from './zlib.ts';

const data = fc.oneof(fc.uint8Array(), fc.string({ unit: 'binary' }));

test('buffers convert text as those of Node do', () => {
  const position = fc.option(fc.integer({ min: -2, max: 20 }), { nil: undefined });
  fc.assert(
    fc.property(data, fc.constantFrom('utf8', 'base64url'), position, position, (given, encoding, start, end) => {
      const [own, real] = [buffer.Buffer.from(given as string), Buffer.from(given)];
      const text = real.toString(encoding, start, end);
      expect(own.toString(encoding, start, end)).toBe(text);
      expect([...buffer.Buffer.from(text, encoding)]).toEqual([...Buffer.from(text, encoding)]);
      expect(buffer.Buffer.byteLength(text)).toBe(Buffer.byteLength(text));
      expect(buffer.isUtf8(own)).toBe(isUtf8(real));
    }),
  );
});

test('checksums, hashes and decompression have the results of Node', () => {
  fc.assert(
    fc.property(data, fc.nat(2 ** 32 - 1), fc.constantFrom('sha1', 'sha256', 'sha512'), (given, start, name) => {
      expect(zlib.crc32(given, start)).toBe(crc32(given, start));
      expect(crypto.hash(name, given)).toBe(hash(name, given));
      expect(crypto.createHmac(name, 'key').update(given).digest()).toEqual(
        createHmac(name, 'key').update(given).digest(),
      );
      const flushed = deflateRawSync(given, { finishFlush: constants.Z_SYNC_FLUSH });
      expect(zlib.inflateRawSync(flushed, {})).toEqual(Buffer.from(given));
    }),
  );
});

test('a UUID has the version 4', () => {
  expect(crypto.randomUUID()).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
});
