import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { checkOnlyRootCanWrite, WritableByOthersError } from './root-only.ts';

let parent: string;
let folder: string;
let file: string;
beforeEach(() => {
  parent = realpathSync(mkdtempSync(join(tmpdir(), 'root-only-')));
  folder = join(parent, 'folder');
  file = join(folder, 'file');
  mkdirSync(folder, { mode: 0o755 });
  writeFileSync(file, '', { mode: 0o644 });
});
afterEach(() => rmSync(parent, { recursive: true }));

test('a file that others can only read is accepted, also through a link', async () => {
  symlinkSync('../folder/file', join(folder, 'link'));
  await expect(checkOnlyRootCanWrite(join(folder, 'link'))).resolves.toBeUndefined();
});

test.each([0o775, 0o757])('a file or one of its parents with the mode %d is refused', async (mode) => {
  for (const path of [file, folder, parent]) {
    chmodSync(path, mode);
    await expect(checkOnlyRootCanWrite(file)).rejects.toThrow(`run "chmod go-w ${path}"`);
    chmodSync(path, 0o755);
  }
});

test('the sticky bit protects the entries of a folder, but not the folder itself', async () => {
  chmodSync(folder, 0o1777);
  await expect(checkOnlyRootCanWrite(file)).resolves.toBeUndefined();
  await expect(checkOnlyRootCanWrite(folder)).rejects.toThrow(WritableByOthersError);
});

test('a link that leads through a folder of all users is refused', async () => {
  mkdirSync(join(parent, 'open'));
  chmodSync(join(parent, 'open'), 0o777);
  symlinkSync(file, join(parent, 'open/step'));
  symlinkSync('../open/step', join(folder, 'link'));
  await expect(checkOnlyRootCanWrite(join(folder, 'link'))).rejects.toThrow(`${parent}/open can be written`);
});

test('a loop of links is an error', async () => {
  symlinkSync('loop', join(folder, 'loop'));
  await expect(checkOnlyRootCanWrite(join(folder, 'loop'))).rejects.toThrow('too many levels');
});

test.runIf(process.geteuid?.() === 0)('a parent of another user is refused', async () => {
  chownSync(folder, 1234, 0);
  await expect(checkOnlyRootCanWrite(file)).rejects.toThrow(`${folder} belongs to the user 1234`);
});
