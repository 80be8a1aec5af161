import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { expect, onTestFinished, test } from 'vitest';
import { withBundleCache } from './bundle-cache.ts';

test('a bundle is used again only for the same commit, changes and packages', async () => {
  const checkout = mkdtempSync(join(tmpdir(), 'wherry-bundle-cache-'));
  onTestFinished(() => rmSync(checkout, { recursive: true }));
  let builds = 0;
  const bundle = (gitCommit: string, gitTreeState: 'clean' | 'dirty' | '' = 'clean'): Promise<number> =>
    withBundleCache(checkout, { version: '1', gitCommit, gitTreeState, buildDate: '' }, async () => ++builds);
  expect([await bundle('a'), await bundle('a'), await bundle('a', ''), await bundle('a')]).toEqual([1, 1, 2, 1]);
  expect(await bundle('b')).toBe(3);
  writeFileSync(join(checkout, 'node_modules/.package-lock.json'), '{}');
  expect([await bundle('b'), await bundle('b')]).toEqual([4, 4]);
  writeFileSync(join(checkout, 'node_modules/.cache/pod-programs'), 'damaged');
  expect([await bundle('b'), await bundle('b')]).toEqual([5, 5]);
  await runProgram('git', ['init', checkout]);
  writeFileSync(join(checkout, '.gitignore'), 'node_modules');
  for (const expected of [6, 7]) {
    writeFileSync(join(checkout, 'new file.ts'), String(expected));
    expect([await bundle('b', 'dirty'), await bundle('b', 'dirty')]).toEqual([expected, expected]);
  }
  expect(await bundle('b')).toBe(8);
});
