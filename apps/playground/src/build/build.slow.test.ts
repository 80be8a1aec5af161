import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { buildPlayground } from './build.ts';
import { replacementPlugin } from './replacements.ts';

test('every import of Node has a replacement, and the files have less than 2.25 MB with gzip, and 0.4 MB for jq', async () => {
  const bytes = { jq: 0, others: 0 };
  for (const [path, content] of await buildPlayground()) {
    bytes[path.startsWith('page/jq-') ? 'jq' : 'others'] += gzipSync(content).length;
  }
  expect(bytes.others).toBeLessThan(2_250_000);
  expect(bytes.jq).toBeLessThan(400_000);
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
