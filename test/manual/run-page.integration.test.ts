import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { runPage } from '../harness/pages/run-page.ts';

const repeat = '<!-- repeat until it matches -->';
/** Fails twice, prints 3 at the third time, and 4 at the fourth. */
const countingBlock = ['```sh', 'echo >> runs', 'test "$(wc -l < runs)" -gt 2', 'wc -l < runs', '```'];

let cwd = '';
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), 'wherry-page-'));
});
afterEach(() => rmSync(cwd, { recursive: true }));

function run(lines: readonly string[], waitMs = 30_000): Promise<void> {
  writeFileSync(join(cwd, 'page.md'), lines.join('\n'));
  return runPage(join(cwd, 'page.md'), { reader: () => ({ cwd, environment: process.env, enter: [] }), waitMs });
}

test('a marked block is repeated until its exit code and its output match', async () => {
  await run([repeat, ...countingBlock, '```text', '4', '```']);
  expect(readFileSync(join(cwd, 'runs'), 'utf8')).toHaveLength(4);
});

test('a run must match the pattern, and replaces the shown output only with UPDATE_GOLDEN=1', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const page = (shown: string) => [
    '```sh',
    'echo pod-2',
    '```',
    '```text',
    shown,
    '```',
    '<!-- pattern',
    'pod-...',
    '-->',
  ];
  const written = () => readFileSync(join(cwd, 'page.md'), 'utf8').split('\n');
  vi.stubEnv('UPDATE_GOLDEN', undefined);
  await run(page('pod-1'));
  expect(written()).toEqual(page('pod-1'));
  vi.stubEnv('UPDATE_GOLDEN', '1');
  await run(page('pod-1'));
  expect(written()).toEqual(page('pod-2'));
});

test('a block without the mark runs only once', async () => {
  await expect(run(countingBlock)).rejects.toThrow('ended with 1, not 0');
  expect(readFileSync(join(cwd, 'runs'), 'utf8')).toHaveLength(1);
});

test('a marked block that never matches fails with its last output', async () => {
  await expect(run([repeat, '```sh', 'echo a', '```', '```text', 'b', '```'], 1)).rejects.toThrow(
    'lacks a text of the page: b\n--- printed\na',
  );
});
