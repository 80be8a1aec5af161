import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, expect } from 'vitest';
import { setUpClaim } from '../testing/volumes.ts';

test('a volume with the mode Block is rejected, and so is one of a type without a plugin', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'volume-'));
  await expect(setUpClaim(dir.path, { volumeMode: 'Block', local: { path: '/dev/x' } })).rejects.toThrow(
    'volumes of volumeMode Block are not supported',
  );
  await expect(setUpClaim(dir.path, { capacity: {}, csi: { driver: 'd', volumeHandle: 'h' } })).rejects.toThrow(
    'no volume plugin matched: type csi is not supported',
  );
});
