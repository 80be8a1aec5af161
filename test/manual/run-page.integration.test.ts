import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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

const afterReady = '<!-- Ctrl+C after "ready" -->';
const waits = 'while :; do sleep 0.1; done';
const untilInterrupt = (commands: string): string[] => [afterReady, '```sh', commands, '```'];

test('a block gets Ctrl+C in all its processes when it has printed its output', async () => {
  const commands = `sh -c 'trap "touch stopped; exit 130" INT; echo port 1234; ${waits}'`;
  await run(['<!-- Ctrl+C after the output -->', '```sh', commands, '```', '```text', 'port ...', '```']);
  expect(existsSync(join(cwd, 'stopped'))).toBe(true);
});

test('a block in another terminal gets Ctrl+C at the end of the page', async () => {
  const server = untilInterrupt(`trap 'touch stopped; exit' INT; echo ready; ${waits}`);
  await run(['<!-- in another terminal -->', ...server, '```sh', 'test ! -e stopped', '```']);
  expect(existsSync(join(cwd, 'stopped'))).toBe(true);
});

test.each([
  ['ends by itself', 'true', 'ended with 0 before Ctrl+C'],
  ['has an earlier command that fails', `false\necho ready; ${waits}`, 'ended with 1 before Ctrl+C'],
  ['prints an error', `echo 'error: no port'; echo ready; ${waits}`, 'printed an error: error: no port'],
  ['fails while it stops', `trap 'exit 3' INT; echo ready; ${waits}`, 'ended with 3 after Ctrl+C'],
])('a block that needs Ctrl+C fails if it %s', async (_, commands, problem) => {
  await expect(run(untilInterrupt(commands))).rejects.toThrow(problem);
});

test.each([
  ['never prints the text', waits, 'lacks a text of the page: ready'],
  ['ignores the signal', `trap '' INT; echo ready; ${waits}`, 'still runs 1.5 s after Ctrl+C'],
  ['leaves a process', `(trap '' INT; echo ready; ${waits}) & wait`, 'still runs 1.5 s after Ctrl+C'],
])('a block that needs Ctrl+C runs out of time if it %s', async (_, commands, problem) => {
  await expect(run(untilInterrupt(commands), 1_500)).rejects.toThrow(problem);
});

test('a block cannot wait for an output that its page does not show', async () => {
  await expect(run(['<!-- Ctrl+C after the output -->', '```sh', waits, '```'])).rejects.toThrow(
    'no output to wait for',
  );
});
