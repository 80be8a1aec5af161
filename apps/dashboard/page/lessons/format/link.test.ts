import { randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { packLink, unpackLink } from './link.ts';

test('a link returns its text, and a shortened one is refused', async () => {
  await fc.assert(
    fc.asyncProperty(fc.string({ unit: 'grapheme' }), fc.nat(), async (text, cut) => {
      const link = await packLink(text);
      expect(await unpackLink(link)).toBe(text);
      await expect(unpackLink(link.slice(0, cut % link.length))).rejects.toThrow('damaged');
    }),
  );
});

test('the size is limited, both packed and unpacked', async () => {
  expect(await unpackLink(await packLink('a'.repeat(128 << 10)))).toHaveLength(128 << 10);
  for (const text of ['a'.repeat((128 << 10) + 1), randomBytes(30_000).toString('hex')]) {
    await expect(packLink(text)).rejects.toThrow('at most 128 KiB');
    await expect(unpackLink(`#yaml=${gzipSync(text).toString('base64url')}`)).rejects.toThrow('at most 128 KiB');
  }
});
