import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { mkdtempDisposable, open, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test, vi } from 'vitest';
import { checkLog, createLogger } from './logger.ts';

const fakeDaemon = fileURLToPath(new URL('testing/fake-daemon.ts', import.meta.url));

/** Returns the log of a daemon that fails. `journalOf` gets the identity of its standard error. */
async function logOfFailure(journalOf: (stream: string) => string): Promise<string[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'wherry-log-'));
  const path = join(folder.path, 'stderr');
  await using file = await open(path, 'w');
  const { dev, ino } = await file.stat({ bigint: true });
  const env = { ...process.env, JOURNAL_STREAM: journalOf(`${dev}:${ino}`) };
  spawnSync(process.execPath, [fakeDaemon, '--end=throw'], { env, stdio: ['ignore', 'ignore', file.fd] });
  return (await readFile(path, 'utf8')).trimEnd().split('\n');
}

test('lines for the journal begin with their priority', async () => {
  const lines = await logOfFailure((stream) => stream);
  expect(lines.map((line) => line.slice(0, 4))).toEqual(['<6>{', '<6>{', '<2>{']);
});

test('lines are plain JSON if the journal is only that of a parent, and a fatal error has its stack', async () => {
  const lines = (await logOfFailure(() => '1:1')).map((line) => JSON.parse(line) as unknown);
  expect(lines.at(-1)).toMatchObject({ err: { message: 'boom', stack: expect.stringContaining('fake-daemon.ts') } });
});

test.each([
  { error: new Error('refused'), v: 0, hasStack: false },
  { error: new AggregateError([new Error('refused')]), v: 0, hasStack: false },
  { error: new Error('refused'), v: 4, hasStack: true },
  { error: new TypeError('refused'), v: 0, hasStack: true },
])('a warning about $error.name at --v=$v has a stack: $hasStack', async ({ error, v, hasStack }) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'wherry-log-'));
  const file = join(folder.path, 'log');
  createLogger('test', { v, file }).warn({ err: error }, 'not written');
  const line = await readFile(file, 'utf8');
  expect(line).toContain('"message":"refused"');
  expect(line.includes('"stack"')).toBe(hasStack);
});

test('the check of the log fails while its disk is full, and only whole lines are lost', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'wherry-log-'));
  const file = join(folder.path, 'log');
  const log = createLogger('test', { file });
  {
    using _ = vi.spyOn(fs, 'writeSync').mockImplementation(() => {
      throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    });
    log.info('first');
    log.info('dropped');
    expect(checkLog(log)).toBe('the log cannot be written: no space left on device');
  }
  expect(checkLog(log)).toBe(true);
  log.info('last');
  const lines = (await readFile(file, 'utf8')).trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([{ msg: 'first' }, { msg: 'last' }]);
});
