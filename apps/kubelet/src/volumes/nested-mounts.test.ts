import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pod } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nestedMountPoints } from './nested-mounts.ts';
import { VolumeManager } from './volume-manager.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'nested-mounts-'));
});
afterEach(() => rm(root, { recursive: true }));

/** Sets up a ConfigMap at /etc/app, and returns its directory on the host. */
async function setUp(data: Record<string, string>, otherPaths: readonly string[]): Promise<string> {
  const volumeMounts = [
    { name: 'config', mountPath: '/etc/app' },
    ...otherPaths.map((mountPath) => ({ name: 'other', mountPath })),
  ];
  const pod: Pod = {
    metadata: { name: 'app', uid: 'uid' },
    spec: { containers: [{ name: 'app', volumeMounts }], volumes: [{ name: 'config', configMap: { name: 'config' } }] },
  };
  const objects = {
    configMap: (name: string) => ({ metadata: { name }, data }),
    secret: () => undefined,
    token: () => '',
    persistentVolume: () => expect.unreachable(),
  };
  const context = { podIps: [], hostIps: [], nodeName: 'node', allocatable: {} };
  return (await new VolumeManager(root).setUp(pod, objects, context)).get('config')!;
}

test('a mount point belongs to the nearest volume above it', () => {
  const paths = { inner: '/a/b/c/d', sibling: '/a/b-c', middle: '/a//b/', outer: 'a', outside: '/a/../ab' };
  const volumeMounts = Object.entries(paths).map(([name, mountPath]) => ({ name, mountPath }));
  expect(Object.fromEntries(nestedMountPoints([{ name: 'app', volumeMounts }]))).toEqual({
    outer: new Set(['b', 'b-c']),
    middle: new Set(['c/d']),
  });
});

test('a ConfigMap has the mount points of nested volumes, and an update does not remove them', async () => {
  await setUp({ old: '1' }, ['/etc/app/tls/keys']);
  const dir = await setUp({ new: '2' }, []);
  expect((await readdir(dir)).filter((name) => !name.startsWith('..')).toSorted()).toEqual(['new', 'tls']);
  expect(await readdir(join(dir, 'tls'))).toEqual(['keys']);
});

test('no mount point is created among the files of a ConfigMap', async () => {
  const dir = await setUp({ key: '1' }, ['/etc/app/key', '/etc/app/..data/more']);
  expect(await readdir(join(dir, '..data'))).toEqual(['key']);
});

test('mount points count towards the limit for the files of a pod', async () => {
  await expect(setUp({}, [`/etc/app${'/a'.repeat(20_000)}`])).rejects.toThrow('the files in the volumes of the pod');
});
