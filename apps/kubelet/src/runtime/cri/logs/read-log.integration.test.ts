import { appendFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import fc from 'fast-check';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type LogOptions, wholeLog } from '../../container-runtime.ts';
import { logBytes, removeLogFiles, rotateLog } from './log-files.ts';
import { LogParser } from './log-parser.ts';
import { readLog } from './read-log.ts';

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'logs-'));
  path = join(folder, '0.log');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const entry = (content: string, tag = 'F', stream = 'stdout'): string =>
  `2026-01-02T03:04:05.6Z ${stream} ${tag} ${content}\n`;
const read = (options: Partial<LogOptions> = {}, isRunning = async () => false): Promise<string> =>
  text(Readable.from(readLog(path, { ...wholeLog, ...options }, isRunning, new AbortController().signal)));

/** Lines, each in one or more parts. Some parts look like headers, and some are longer than a chunk. */
const part = fc.oneof(
  fc.string(),
  fc.constant(entry('x').trim()),
  fc.nat(70_000).map((length) => 'ä'.repeat(length)),
);
const lines = fc.array(fc.array(part, { minLength: 1, maxLength: 3 }), { maxLength: 8 });
const entriesOf = (all: string[][]): string[] =>
  all.flatMap((parts) => parts.map((one, index) => entry(one, index === parts.length - 1 ? 'F' : 'P')));
const outputOf = (all: string[][]): string => all.map((parts) => `${parts.join('')}\n`).join('');

test('the parser returns the lines of any log, wherever its chunks end', () => {
  const property = fc.property(lines, fc.array(fc.nat(200), { maxLength: 30 }), (all, sizes) => {
    const parser = new LogParser(wholeLog);
    let rest = Buffer.from(entriesOf(all).join(''));
    const pieces = [...sizes, Infinity].map((size) => {
      const chunk = rest.subarray(0, size);
      rest = rest.subarray(size);
      return parser.push(chunk);
    });
    return Buffer.concat(pieces).toString() === outputOf(all);
  });
  fc.assert(property, { seed: 1 });
});

test('the tail of any log has its last whole lines, wherever it was rotated', async () => {
  const property = fc.asyncProperty(lines, fc.nat(10), fc.nat(20), async (all, tailLines, rotatedAt) => {
    writeFileSync(`${path}.20260102-030405`, entriesOf(all).slice(0, rotatedAt).join(''));
    writeFileSync(path, entriesOf(all).slice(rotatedAt).join(''));
    return (await read({ tailLines })) === outputOf(all.slice(Math.max(all.length - tailLines, 0)));
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

test.each([
  { follow: false, expected: 'two\nthree\n' },
  { follow: true, expected: 'two\nthree\nfour\n' },
])('a tail includes later lines only if it is followed: $follow', async ({ follow, expected }) => {
  writeFileSync(path, entry('one') + entry('two') + entry('three'));
  const options = { ...wholeLog, tailLines: 2, follow };
  let output = '';
  for await (const chunk of readLog(path, options, async () => false, new AbortController().signal)) {
    if (output === '') appendFileSync(path, entry('four'));
    output += chunk.toString();
  }
  expect(output).toBe(expected);
});

test('damaged entries are skipped, and a last line needs no end', async () => {
  writeFileSync(path, `${entry('one')}\0\0garbage\n\n${entry('two', 'F', 'stderr')}${entry('thr', 'P')}`);
  expect(await read()).toBe('one\ntwo\nthr');
  expect(await read({ tailLines: 1 })).toBe('thr');
  expect(await read({ stream: 'Stderr', timestamps: true })).toBe('2026-01-02T03:04:05.600000000Z two\n');
});

test('a reader follows a log through a rotation, and gets what was written to the old file meanwhile', async () => {
  writeFileSync(path, entry('one'));
  let isRotated = false;
  const reopen = async (): Promise<void> => {
    appendFileSync(join(folder, readdirSync(folder)[0]!), entry('two'));
    writeFileSync(path, entry('three'));
  };
  const isRunning = async (): Promise<boolean> => {
    if (isRotated) return false;
    await rotateLog(path, { logFileBytes: 1, logFiles: 2 }, reopen);
    isRotated = true;
    return true;
  };
  expect(await read({ follow: true }, isRunning)).toBe('one\ntwo\nthree\n');
  expect(await logBytes(path)).toBe(['one', 'two', 'three'].map((line) => entry(line)).join('').length);
});

test('a failed rotation is undone, and only the files of one attempt are removed', async () => {
  for (const name of ['0.log', '10.log']) writeFileSync(join(folder, name), entry('one'));
  const refuse = () => Promise.reject(new Error('container is not running'));
  await expect(rotateLog(path, { logFileBytes: 1, logFiles: 2 }, refuse)).rejects.toThrow('not running');
  expect(readdirSync(folder)).toEqual(['0.log', '10.log']);
  await removeLogFiles(path);
  expect(readdirSync(folder)).toEqual(['10.log']);
});
