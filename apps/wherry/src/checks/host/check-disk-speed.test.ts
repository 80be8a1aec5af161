import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkDiskSpeed } from './check-disk-speed.ts';

const disks = [{ path: '/d' }];

test('a disk is slow only if its fastest sync is', async () => {
  const check = (...samplesMs: number[]) => checkDiskSpeed(disks, async () => samplesMs.shift()!);
  expect(await check(900, 400, 3)).toEqual([]);
  expect(await check(400, 200.4, 600)).toMatchObject([
    { ok: false, fatal: false, problem: expect.stringContaining('a sync on /d takes 200 ms') },
  ]);
});

test('a disk that fails is reported, and one that the user may not write is not', async () => {
  const check = (code: string) => checkDiskSpeed(disks, () => Promise.reject(Object.assign(new Error(code), { code })));
  expect(await check('EACCES')).toEqual([]);
  expect(await check('EIO')).toMatchObject([{ problem: 'not checked: EIO' }]);
});

test('a folder that does not exist yet is measured, and nothing is left behind', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-disk-'));
  const findings = await checkDiskSpeed([{ path: join(folder.path, 'lib/wherry') }]);
  expect(JSON.stringify(findings)).not.toContain('not checked');
  expect(readdirSync(folder.path)).toEqual([]);
});
