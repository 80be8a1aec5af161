import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { prepareFolder } from './serve-folder.ts';

let disk: string;
let path: string;
beforeEach(() => {
  disk = mkdtempSync(join(tmpdir(), 'wherry-export-'));
  path = join(disk, 'wherry-shared/volumes');
  return () => rmSync(disk, { recursive: true });
});

test('the folder is created only on request, and only in a directory that exists', async () => {
  expect(await prepareFolder(path, false)).toBe(false);
  expect(await prepareFolder(join(disk, 'typo/wherry-shared/volumes'), true)).toBe(false);
  expect(readdirSync(disk)).toEqual([]);
  expect(await prepareFolder(path, true)).toBe(true);
});

test('a folder that the owner has created is closed to the users of the host', async () => {
  mkdirSync(path, { recursive: true, mode: 0o755 });
  await prepareFolder(path, false);
  expect([dirname(path), path].map((one) => statSync(one).mode & 0o777)).toEqual([0o700, 0o711]);
});

test.each(['', '/etc', '/wherry-shared/volumes/../..', ' *(rw) #/wherry-shared/volumes', '\n/wherry-shared/volumes'])(
  'a path that ends with %j is never exported',
  async (end) => {
    await expect(prepareFolder(disk + end, true)).rejects.toThrow('only a plain path');
  },
);

test('a link is not exported, nor a folder that others could replace with one', async () => {
  mkdirSync(dirname(path), 0o700);
  symlinkSync(disk, path);
  await expect(prepareFolder(path, true)).rejects.toThrow('leads through a link');
  chmodSync(disk, 0o777);
  await expect(prepareFolder(path, true)).rejects.toThrow('can be written by other users');
});
