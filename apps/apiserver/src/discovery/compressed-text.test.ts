import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { compressText, joinAsGzip, decompressText } from './compressed-text.ts';

test('separately compressed texts can be joined into one gzip file', async () => {
  const texts = ['{"a":', '"é'.repeat(40_000), '', ',', 'x'.repeat(100_001), '}'];
  const compressed = await Promise.all(texts.map(compressText));
  expect(gunzipSync(Buffer.concat(joinAsGzip(compressed))).toString()).toBe(texts.join(''));
  expect(compressed.map((text) => decompressText(text).toString())).toEqual(texts);
});

test('joining no texts gives an empty gzip file', () => {
  expect(gunzipSync(Buffer.concat(joinAsGzip([]))).length).toBe(0);
});
