import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, expect } from 'vitest';
import { setUpClaim, setUpVolume } from '../testing/volumes.ts';

test('the mode Block needs a block device, and a type without a plugin is rejected', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'volume-'));
  await expect(setUpClaim(dir.path, { volumeMode: 'Block', local: { path: '/dev/null' } })).rejects.toThrow(
    'is not a block device',
  );
  await expect(setUpClaim(dir.path, { volumeMode: 'Block', nfs: { server: 's', path: '/' } })).rejects.toThrow(
    'a volume of type nfs cannot have volumeMode Block',
  );
  await expect(setUpClaim(dir.path, { capacity: {}, fc: { lun: 0 } })).rejects.toThrow(
    'no volume plugin matched: type fc is not supported',
  );
});

test('the error names the type of an inline volume without a plugin', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'volume-'));
  await expect(setUpVolume(dir.path, { glusterfs: { endpoints: 'servers', path: 'data' } })).rejects.toThrow(
    'no volume plugin matched: type glusterfs is not supported',
  );
});
