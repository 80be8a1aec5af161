// Real quotas need a kernel that has them, so test/install/vm/09-size-limits tests those.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { enforceSizeAnnotation, type PersistentVolume } from '@wherry/api';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { applySizeLimit, removeSizeLimit } from './size-limit.ts';

const volume: PersistentVolume = {
  metadata: { name: 'pv', annotations: { [enforceSizeAnnotation]: 'true' } },
  spec: { capacity: { storage: '4Mi' } },
};

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'size-limit-'));
  vi.stubEnv('PATH', dir);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

function mockProgram(name: string, script: string): void {
  writeFileSync(join(dir, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function mockDisk(fstype: string, enforcement: string | undefined, quota = ''): void {
  mockProgram('findmnt', `echo '${JSON.stringify({ filesystems: [{ target: '/disk', fstype }] })}'`);
  mockProgram('lsattr', 'echo "0 ------ ."');
  mockProgram('chattr', ':');
  mockProgram('find', ':');
  if (enforcement === undefined) return;
  mockProgram('xfs_quota', `case "$*" in *state*) echo Enforcement: ${enforcement};; *) echo '${quota}';; esac`);
}

test('a volume without a limit needs no program', async () => {
  mockProgram('findmnt', 'exit 1');
  await expect(applySizeLimit(dir, { ...volume, metadata: { name: 'pv' } })).resolves.toBeUndefined();
  await expect(removeSizeLimit(dir)).resolves.toBeUndefined();
  await expect(removeSizeLimit(join(dir, 'missing'))).resolves.toBeUndefined();
});

test.each([
  ['btrfs', undefined, 'the file system at /disk is btrfs. Use a class'],
  ['xfs', undefined, 'the program xfs_quota is missing. Install the package xfsprogs'],
  ['xfs', 'OFF', 'project quotas are off on the xfs at /disk. Unmount it, and mount it with the option prjquota'],
  ['ext4', 'OFF', 'project quotas are off on the ext4 at /disk. Unmount it, run "modprobe'],
])('%s with the enforcement %s is refused with a remedy', async (type, enforcement, message) => {
  mockDisk(type, enforcement);
  await expect(applySizeLimit(dir, volume)).rejects.toThrow(`cannot enforce the size of the volume: ${message}`);
});

test('the remedy changes an ext4 only if the kernel could still mount it', async () => {
  mockDisk('ext4', 'OFF');
  mockProgram('tune2fs', 'echo changed');
  const [, command = ''] = /run "(.*?)"/.exec((await applySizeLimit(dir, volume).catch(String)) ?? '') ?? [];
  const runRemedy = () => spawnSync('/bin/sh', ['-c', command], { encoding: 'utf8', env: { PATH: dir } }).stdout;
  mockProgram('modprobe', 'exit 1');
  expect(runRemedy()).toBe('');
  mockProgram('modprobe', '[ "$1" = quota_v2 ]');
  expect(runRemedy()).toBe('changed\n');
});

test('a limit that cannot be read back is an error, although xfs_quota has succeeded', async () => {
  mockDisk('xfs', 'ON');
  await expect(applySizeLimit(dir, volume)).rejects.toThrow('did not accept a limit of 4096 KiB');
});

test('a project that other files use is not taken', async () => {
  mockDisk('xfs', 'ON', '/dev/sdb 12 0 0 00 [--------] 3 0 0 00 [--------] /disk');
  await expect(applySizeLimit(dir, volume)).rejects.toThrow('Unless you use that project for other files');
});
