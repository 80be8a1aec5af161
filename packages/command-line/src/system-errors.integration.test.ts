import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { describeSystemErrors } from './system-errors.ts';

const folder = mkdtempSync(join(tmpdir(), "it's a folder "));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the sentence for the real error of Node. */
async function sentenceOf(work: () => unknown, flags = {}): Promise<string> {
  const error = await Promise.try(work).then(
    () => expect.unreachable(),
    (thrown: Error) => thrown,
  );
  return describeSystemErrors(error.message, flags);
}

test('the error of a file names the file, and a remedy', async () => {
  const file = join(folder, 'file');
  expect(await sentenceOf(() => readFileSync(file))).toBe(
    `cannot open ${file}: no such file or directory. Check the path`,
  );
  writeFileSync(file, '');
  mkdirSync(join(folder, 'inner'));
  expect(await sentenceOf(() => renameSync(file, join(folder, 'inner')))).toBe(
    `cannot write ${folder}/inner: it is a directory. Name a file instead`,
  );
  expect(await sentenceOf(() => mkdirSync(join(file, 'a')))).toBe(
    `cannot create ${file}/a: not a directory. Check the path`,
  );
  expect(await sentenceOf(() => writeFileSync('/dev/full', 'a'))).toBe(
    'cannot write a file: no space left on device. Free some space on that disk, and run the command again',
  );
});

test('the error of a port names the flag that has chosen it', async () => {
  await using holder = createServer().listen(0, '127.0.0.1');
  await once(holder, 'listening');
  const { port } = holder.address() as AddressInfo;
  const listen = () => once(createServer().listen(port, '127.0.0.1'), 'listening');
  expect(await sentenceOf(listen, { port: 0, 'dashboard-port': port, nodes: port })).toBe(
    `the port ${port} is in use. Choose another one with --dashboard-port`,
  );
  expect(await sentenceOf(listen)).toContain(`ss -ltnup 'sport = :${port}'`);
  expect(describeSystemErrors('listen EACCES: permission denied 127.0.0.1:80', { port: 80 })).toBe(
    'only root may open the port 80. Choose another one with --port',
  );
});

test('the errors of connections and programs name their target', async () => {
  expect(await sentenceOf(() => once(connect('/missing/a.sock'), 'connect'))).toBe(
    'cannot connect to /missing/a.sock: no such file or directory',
  );
  const program = 'no-such-program';
  expect(await sentenceOf(() => execFileSync(program))).toBe(
    'the program no-such-program was not found. Install it, or add its directory to the PATH',
  );
  expect(describeSystemErrors('getaddrinfo ENOTFOUND a.test')).toMatch(/^cannot resolve a\.test: no such host\. Check/);
});

test('a message that goes on after a system error keeps its own remedy', () => {
  const text =
    "a: connect ECONNREFUSED ::1:6443; b: read ECONNRESET from c; EROFS: read-only file system, open '/d'; do e";
  expect(describeSystemErrors(text)).toBe(
    'a: cannot connect to ::1:6443: connection refused; b: connection reset by peer from c; cannot open /d: read-only file system; do e',
  );
});

test('any path survives, and a text without the code of an error stays as it is', () => {
  const lowerCase = fc.string().map((text) => text.toLowerCase());
  fc.assert(
    fc.property(lowerCase, fc.stringMatching(/^[\w /.$&-]+$/), (text, path) => {
      expect(describeSystemErrors(text)).toBe(text);
      expect(describeSystemErrors(`${text} EIO: i/o error, open '${path}'`)).toContain(
        `${text} cannot open ${path}: i/o`,
      );
    }),
  );
});
