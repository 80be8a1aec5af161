import { existsSync } from 'node:fs';
import { lstat, mkdir, mkdtemp, readdir, readFile, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { localPath, volumeAnnotations, type PersistentVolume, type Pod, type Volume } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { volumeFiles } from '../testing/volumes.ts';
import { isSafeVolumePath, writeVolumeFiles } from './disk/atomic-writer.ts';
import { mountsBelow } from './disk/mounts.ts';
import { VolumeError } from './disk/volume-error.ts';
import { prepareHostPath } from './host-path.ts';
import { VolumeManager } from './volume-manager.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'volume-'));
});
afterEach(() => rm(dir, { recursive: true }));

const file = (text: string, mode = 0o644) => ({ data: Buffer.from(text), mode });

test('files are linked through ..data and have the requested modes', async () => {
  await writeVolumeFiles(
    dir,
    new Map([
      ['a', file('1', 0o400)],
      ['sub/b', file('2')],
    ]),
    undefined,
  );
  expect(await readFile(join(dir, 'a'), 'utf8')).toBe('1');
  expect(await readFile(join(dir, 'sub/b'), 'utf8')).toBe('2');
  expect(await readlink(join(dir, 'a'))).toBe('..data/a');
  expect((await lstat(join(dir, '..data', 'a'))).mode & 0o777).toBe(0o400);
});

test('a change replaces the whole directory, so old files disappear', async () => {
  await writeVolumeFiles(
    dir,
    new Map([
      ['a', file('1')],
      ['b', file('2')],
    ]),
    undefined,
  );
  const before = await readlink(join(dir, '..data'));
  expect(await writeVolumeFiles(dir, new Map([['a', file('new')]]), undefined)).toBe(true);
  expect(await readlink(join(dir, '..data'))).not.toBe(before);
  expect((await readdir(dir)).filter((name) => !name.startsWith('..')).sort()).toEqual(['a']);
  expect(await readFile(join(dir, 'a'), 'utf8')).toBe('new');
  expect((await readdir(dir)).length).toBe(3);
});

test('the total time of a mount is reported once, and includes its failed attempts', async () => {
  const attempts: { seconds: number; total: number | undefined }[] = [];
  const manager = new VolumeManager(dir, (_kind, seconds, _hasFailed, total) => attempts.push({ seconds, total }));
  const path = join(dir, 'late');
  const spec = { containers: [], volumes: [{ name: 'v', hostPath: { path, type: 'Directory' } }] };
  const setUp = () => manager.setUp({ ...pod, spec }, {} as never, {} as never);
  await expect(setUp()).rejects.toThrow('MountVolume.SetUp failed');
  await mkdir(path);
  await setUp();
  await setUp();
  const [failed, first, repeated] = attempts;
  expect([failed?.total, repeated?.total]).toEqual([undefined, undefined]);
  expect(first?.total).toBeGreaterThan(failed!.seconds + first!.seconds);
});

test('the failure of a volume is reported only when the work on the other volumes has ended', async () => {
  const manager = new VolumeManager(dir);
  const volumes = [
    { name: 'missing', configMap: { name: 'absent' } },
    { name: 'scratch', emptyDir: {} },
  ];
  const objects = { configMap: () => undefined };
  const attempt = manager.setUp({ ...pod, spec: { containers: [], volumes } }, objects as never, {} as never);
  await expect(attempt).rejects.toThrow('"absent" not found');
  expect([...manager.readyVolumes(pod.metadata.uid).keys()]).toEqual(['scratch']);
});

test('writing the same files again changes nothing', async () => {
  const payload = new Map([['a', file('1')]]);
  await writeVolumeFiles(dir, payload, undefined);
  const before = await readlink(join(dir, '..data'));
  expect(await writeVolumeFiles(dir, payload, undefined)).toBe(false);
  expect(await readlink(join(dir, '..data'))).toBe(before);
});

test.each(['/etc/passwd', '../x', 'a/../../x', '..data', ''])('the path %j is rejected', async (path) => {
  expect(isSafeVolumePath(path)).toBe(false);
  await expect(writeVolumeFiles(dir, new Map([[path, file('x')]]), undefined)).rejects.toThrow('invalid path');
});

const pod: Pod = {
  metadata: { name: 'p', namespace: 'ns', uid: 'u', labels: { b: '2', a: '1' } },
  spec: { containers: [] },
};
const context = { podIps: [], hostIps: [], nodeName: 'n', allocatable: {} };
const objects = {
  configMap: (name: string) => (name === 'cm' ? { metadata: { name }, data: { k: 'v' } } : undefined),
  secret: () => undefined,
  token: () => 'token-of-the-pod',
};

test('a projected volume has the files of all its sources', () => {
  const volume = {
    name: 'v',
    projected: {
      sources: [
        { configMap: { name: 'cm', items: [{ key: 'k', path: 'deep/k' }] } },
        { downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } },
        { secret: { name: 'gone', optional: true } },
      ],
    },
  };
  const files = volumeFiles(pod, volume, objects);
  const texts = [...files].map(([path, { data }]) => [path, data.toString()]);
  expect(texts).toEqual([
    ['deep/k', 'v'],
    ['labels', 'a="1"\nb="2"'],
  ]);
});

test('the error names a required object or key that is missing', () => {
  const missing = { name: 'v', secret: { secretName: 'gone' } };
  expect(() => volumeFiles(pod, missing, objects)).toThrow(new VolumeError('secret "gone" not found'));
  const key = { name: 'v', configMap: { name: 'cm', items: [{ key: 'x', path: 'x' }] } };
  expect(() => volumeFiles(pod, key, objects)).toThrow('references non-existent config key: x');
});

test('the type of a hostPath decides whether it is created, accepted or rejected', async () => {
  await prepareHostPath(join(dir, 'made'), 'DirectoryOrCreate');
  expect((await lstat(join(dir, 'made'))).isDirectory()).toBe(true);
  await mkdir(join(dir, 'there'));
  await expect(prepareHostPath(join(dir, 'there'), 'File')).rejects.toThrow('hostPath type check failed');
  await expect(prepareHostPath(join(dir, 'gone'), 'Directory')).rejects.toThrow('is not a directory');
  await expect(prepareHostPath(join(dir, 'gone'), '')).resolves.toBeUndefined();
});

test.each([
  [{ configMap: { name: 'c' } }, true],
  [{ secret: { secretName: 's' } }, true],
  [{ downwardAPI: {} }, true],
  [{ projected: { sources: [] } }, true],
  [{ emptyDir: {} }, false],
  [{ hostPath: { path: '/tmp' } }, false],
])('%j is always mounted read-only: %s', async (source, readOnly) => {
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  const pod: Pod = {
    metadata: { name: 'p', uid: 'u' },
    spec: { containers: [container], volumes: [{ name: 'v', ...source }] },
  };
  const mounts = await new VolumeManager(dir).mounts(pod, container, new Map([['v', '/host']]), new Map(), new Map());
  expect(mounts.map((mount) => mount.readOnly)).toEqual([readOnly]);
});

test.each([
  [undefined, undefined],
  ['None', undefined],
  ['HostToContainer', 'rslave'],
  ['Bidirectional', 'rshared'],
])('the mount propagation %s is %s in Docker', async (mountPropagation, propagation) => {
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v', mountPropagation }] };
  const [mount] = await new VolumeManager(dir).mounts(pod, container, new Map([['v', '/']]), new Map(), new Map());
  expect(mount?.propagation).toBe(propagation);
});

test('a subPath that leads out of its volume is refused without a word about the files of the host', async () => {
  const volume = join(dir, 'linked');
  await mkdir(volume);
  await symlink('/etc', join(volume, 'out'));
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v', subPath: 'out/passwd' }] };
  const mounts = new VolumeManager(dir).mounts(pod, container, new Map([['v', volume]]), new Map(), new Map());
  await expect(mounts).rejects.toThrow(/^failed to prepare subPath for volumeMount "v" of container "c"$/);
});

test('the runtime mounts the image of a volume if it provides no layers', async () => {
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v', subPath: 'bin' }] };
  const images = new Map([['v', { id: 'sha256:1', path: undefined }]]);
  const mounts = await new VolumeManager(dir).mounts(pod, container, new Map(), new Map(), images);
  expect(mounts).toEqual([{ source: 'sha256:1', imageSubPath: 'bin', target: '/v', readOnly: true }]);
});

/** Sets up one volume. The returned function prepares the mounts of a container. */
async function setUp(source: Omit<Volume, 'name'>, found?: PersistentVolume): Promise<() => Promise<unknown>> {
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  const withVolume = { ...pod, spec: { containers: [container], volumes: [{ name: 'v', ...source }] } };
  const manager = new VolumeManager(join(dir, 'kubelet'));
  const paths = await manager.setUp(withVolume, { ...objects, persistentVolume: () => found! }, context);
  return () => manager.mounts(withVolume, container, paths, new Map(), new Map());
}

test('an emptyDir may get the SELinux label of its pod, and a hostPath may not', async () => {
  expect(await (await setUp({ emptyDir: {} }))()).toMatchObject([{ relabel: true }]);
  expect(await (await setUp({ hostPath: { path: dir } }))()).toMatchObject([{ relabel: false }]);
});

test('a missing hostPath without a type is created when a container mounts it', async () => {
  const path = join(dir, 'not/there');
  const mount = await setUp({ hostPath: { path, type: '' } });
  expect(existsSync(path)).toBe(false);
  await mount();
  expect((await lstat(path)).mode).toBe(0o40755);
});

test('a hostPath without a type can be a file', async () => {
  await writeFile(join(dir, 'file'), 'text');
  const mount = await setUp({ hostPath: { path: join(dir, 'file') } });
  await mount();
  expect(await readFile(join(dir, 'file'), 'utf8')).toBe('text');
});

test.each([
  ['is created', {}, true],
  [
    'is not created again if a provisioner made it',
    { [volumeAnnotations.provisionedBy]: localPath.provisioner },
    false,
  ],
])('the missing hostPath of a PersistentVolume without a type %s', async (_, annotations, isCreated) => {
  const path = join(dir, 'data');
  await mkdir(path);
  const found = { metadata: { name: 'data', annotations }, spec: { hostPath: { path } } };
  const mount = await setUp({ persistentVolumeClaim: { claimName: 'data' } }, found);
  await rm(path, { recursive: true });
  await mount();
  expect(existsSync(path)).toBe(isCreated);
});

test.each([
  ['leads out of the volume', '../hunter2'],
  ['is below a file', 'file/hunter2'],
  ['is too long', 'hunter2'.repeat(100)],
])('the error for a subPathExpr that %s does not contain the value of the variable', async (_, value) => {
  await writeFile(join(dir, 'file'), '');
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v', subPathExpr: '$(PASSWORD)' }] };
  const env = new Map([['PASSWORD', value]]);
  const mounts = new VolumeManager(dir).mounts(pod, container, new Map([['v', dir]]), env, new Map());
  const error: unknown = await mounts.catch((thrown: unknown) => thrown);
  expect(inspect(error)).toContain('failed to prepare subPath');
  expect(inspect(error)).not.toContain('hunter2');
});

test('mounts are found below a path that contains a symbolic link', async () => {
  await symlink('/', join(dir, 'link'));
  expect(await mountsBelow(join(dir, 'link/proc'))).toContain(join(dir, 'link/proc'));
});
