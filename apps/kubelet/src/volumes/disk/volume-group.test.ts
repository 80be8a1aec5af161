import { chmod, chown, lstat, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { setVolumeGroup } from './volume-group.ts';

const asRoot = test.runIf(process.getuid?.() === 0);
let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'volume-group-'));
  await mkdir(join(root, 'folder'), { mode: 0o700 });
  await writeFile(join(root, 'folder', 'file'), '', { mode: 0o600 });
  await symlink('/etc/hostname', join(root, 'link'));
});

afterEach(async () => rm(root, { recursive: true }));

const permissionsOf = async (path: string) => {
  const { gid, mode } = await lstat(join(root, path));
  return `${gid} ${(mode & 0o7777).toString(8)}`;
};

asRoot('everything in a volume gets the group of the pod', async () => {
  const ofHost = await lstat('/etc/hostname');
  await setVolumeGroup(root, 4321, undefined);
  expect(await permissionsOf('.')).toBe('4321 2770');
  expect(await permissionsOf('folder')).toBe('4321 2770');
  expect(await permissionsOf('folder/file')).toBe('4321 660');
  expect((await lstat(join(root, 'link'))).gid).toBe(4321);
  expect((await lstat('/etc/hostname')).gid).toBe(ofHost.gid);
});

asRoot('a volume whose root directory has the group is left as it is with OnRootMismatch', async () => {
  await chown(root, 0, 4321);
  await chmod(root, 0o2770);
  await setVolumeGroup(root, 4321, 'OnRootMismatch');
  expect(await permissionsOf('folder/file')).toBe('0 600');
  await chmod(root, 0o700);
  await setVolumeGroup(root, 4321, 'OnRootMismatch');
  expect(await permissionsOf('folder/file')).toBe('4321 660');
});

test('files that refuse the change, as those of /proc do, are logged once', async () => {
  const messages: unknown[] = [];
  await setVolumeGroup('/proc/self/fdinfo', 4321, undefined, {
    warn: (_: unknown, text?: string) => messages.push(text),
  });
  expect(messages).toEqual(['fsGroup not applied to all files']);
});
