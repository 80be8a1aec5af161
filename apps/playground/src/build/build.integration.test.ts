import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { buildPlayground } from './build.ts';
import { replacementPlugin } from './replacements.ts';

test('every import of Node has a replacement, and all files together have less than 2 MB with gzip', async () => {
  const sizes = (await buildPlayground()).values().map((content) => gzipSync(content).length);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(2_000_000);
});

test.each([
  ["import 'node:dgram'", 'node:dgram has no replacement for browsers'],
  ["require('dgram')", 'node:dgram has no replacement for browsers'],
  ["export { cpus } from 'node:os'", 'No matching export in "replacements.ts:node:os" for import "cpus"'],
])('%s fails the build', async (contents, message) => {
  const built = build({
    stdin: { contents },
    bundle: true,
    write: false,
    logLevel: 'silent',
    plugins: [replacementPlugin],
  });
  await expect(built).rejects.toThrow(message);
});
