import { glob, mkdir, mkdtempDisposable, readFile, realpath, rmdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PersistentVolume } from '@wherry/api';
import { expect, test } from 'vitest';
import { context } from '../testing/volumes.ts';
import { linkClaimedVolume } from './claim-links.ts';
import { PodPaths } from './disk/pod-paths.ts';
import { VolumeManager } from './volume-manager.ts';

/** Sets up a pod that has the PersistentVolume under each of the names. */
async function setUp(rootDir: string, claimed: PersistentVolume, names = ['data']): Promise<void> {
  const volumes = names.map((name) => ({ name, persistentVolumeClaim: { claimName: 'c' } }));
  const spec = { containers: [], volumes, securityContext: { fsGroup: process.getgid!() } };
  const none = () => undefined;
  const objects = { configMap: none, secret: none, token: () => '', persistentVolume: () => claimed };
  await new VolumeManager(rootDir).setUp({ metadata: { name: 'p', uid: 'u' }, spec }, objects, context);
}

function findFolders(rootDir: string): Promise<string[]> {
  return Array.fromAsync(glob(`${rootDir}/pods/u/volumes/*/pv`), (path) => realpath(path));
}

test.for([['data'], ['pv'], ['one', 'two']])(
  'a local volume named %s in its pod is found once by the name of its PersistentVolume, and outlives the pod',
  async (names) => {
    await using dir = await mkdtempDisposable(join(tmpdir(), 'volume-'));
    const path = join(dir.path, 'disk');
    await mkdir(path);
    await writeFile(join(path, 'file'), 'kept');
    const claimed = { metadata: { name: 'pv' }, spec: { local: { path } } };
    await setUp(dir.path, claimed, names);
    await setUp(dir.path, claimed, names);
    expect(await findFolders(dir.path)).toEqual([path]);
    await new VolumeManager(dir.path).remove('u');
    expect(await findFolders(dir.path)).toEqual([]);
    expect(await readFile(join(path, 'file'), 'utf8')).toBe('kept');
  },
);

test('a local-path volume of the type local gets a directory and a link, but no second directory', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'volume-'));
  const path = join(dir.path, 'local-path/pv');
  const annotations = { 'pv.kubernetes.io/provisioned-by': 'wherry.io/local-path' };
  const claimed = { metadata: { name: 'pv', annotations }, spec: { local: { path } } };
  await setUp(dir.path, claimed);
  expect(await findFolders(dir.path)).toEqual([path]);
  await rmdir(path);
  await expect(setUp(dir.path, claimed)).rejects.toThrow('does not exist, but the volume was in use');
});

test.for(['data', 'pv'])('a mount named %s is found once by the name of its PersistentVolume', async (name) => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'volume-'));
  const paths = new PodPaths(dir.path, 'u');
  const mountPoint = paths.volume('nfs', name);
  await mkdir(mountPoint, { recursive: true });
  await linkClaimedVolume(paths, 'pv', mountPoint);
  expect(await findFolders(dir.path)).toEqual([mountPoint]);
});
