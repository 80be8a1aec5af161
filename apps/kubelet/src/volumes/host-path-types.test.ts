import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { setUpClaim } from '../testing/volumes.ts';

test('a PersistentVolume with a hostPath accepts only files of its type, and can create them', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'host-path-'));
  const server = createServer().listen(join(dir, 'socket'));
  onTestFinished(async () => {
    server.close();
    await rm(dir, { recursive: true, force: true });
  });
  await once(server, 'listening');
  const prepare = (path: string, type: string) => setUpClaim(join(dir, 'home/kubelet'), { hostPath: { path, type } });
  const paths = [
    await prepare(join(dir, 'directory'), 'DirectoryOrCreate'),
    await prepare(join(dir, 'file'), 'FileOrCreate'),
    join(dir, 'socket'),
    '/dev/null',
  ];
  const acceptedBy = async (type: string): Promise<string[]> => {
    const results = await Promise.allSettled(paths.map((path) => prepare(path, type)));
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  };
  const accepted = await Promise.all(['Directory', 'File', 'Socket', 'CharDevice'].map(acceptedBy));
  expect(accepted).toEqual(paths.map((path) => [path]));
  expect(await acceptedBy('BlockDevice')).toEqual([]);
  expect(await acceptedBy('')).toEqual(paths);
});
