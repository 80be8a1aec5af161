import { mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { expect, onTestFinished, test } from 'vitest';
import { unmount } from '../../../apps/kubelet/src/volumes/disk/mounts.ts';
import { bindSubPath } from '../../../apps/kubelet/src/volumes/disk/sub-path.ts';

test('a subPath is mounted again after the FUSE server behind it has ended', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'stale-'));
  const mountPoint = join(dir, 'mounted');
  await mkdir(mountPoint);
  await mkdir(join(dir, 'volume/data/new'), { recursive: true });
  const mountWithoutServer = 'mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 gone "$0" 3<>/dev/fuse';
  await runProgram('sh', ['-c', mountWithoutServer, mountPoint]);
  onTestFinished(async () => {
    await unmount(mountPoint);
    await rm(dir, { recursive: true });
  });
  await expect(stat(mountPoint)).rejects.toMatchObject({ code: 'ENOTCONN' });

  await bindSubPath(join(dir, 'volume'), 'data', mountPoint);
  expect(await readdir(mountPoint)).toEqual(['new']);
});
