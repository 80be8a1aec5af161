import { open, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { persistentVolumeClaims, persistentVolumes, pods, storageClasses, type PodSpec } from '@wherry/api';
import { runProgram } from '@wherry/basics';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const merge = { namespace, type: 'merge' } as const;
const handles = new AsyncDisposableStack();
let node: KubeletNode;

beforeAll(async () => {
  node = handles.adopt(await startKubeletNode(), (started) => started.close());
  await node.startKubelet();
  const provisioner = 'kubernetes.io/no-provisioner';
  await node.client
    .resource(storageClasses)
    .create({ metadata: { name: 'disks' }, provisioner, allowVolumeExpansion: true });
});
afterAll(() => handles.disposeAsync());

async function createDevice(name: string, mebibytes = 32): Promise<string> {
  const file = join(node.rootDir, `${name}.img`);
  await writeFile(file, '');
  await truncate(file, mebibytes * 2 ** 20);
  const device = (await runProgram('losetup', ['--find', '--show', file])).trim();
  // An open device is detached only after its last user, so not even a killed test leaves it behind.
  handles.use(await open(device));
  await runProgram('losetup', ['--detach', device]);
  return device;
}

/** Creates a volume and its claim, and binds them as the controller would. */
async function createClaim(
  name: string,
  local: { path: string; fsType?: string | undefined },
  mountOptions?: string[],
): Promise<void> {
  const claims = node.client.resource(persistentVolumeClaims);
  const capacity = { storage: '20Mi' };
  const common = { accessModes: ['ReadWriteOnce' as const], storageClassName: 'disks' };
  const { metadata } = await claims.create({
    metadata: { name, namespace },
    spec: { ...common, volumeName: name, resources: { requests: capacity } },
  });
  const nodeAffinity = {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/os', operator: 'Exists' as const }] }] },
  };
  const spec = {
    ...common,
    capacity,
    local,
    mountOptions,
    nodeAffinity,
    claimRef: { name, namespace, uid: metadata.uid },
  };
  await node.client.resource(persistentVolumes).create({ metadata: { name }, spec });
  await claims.patch(name, { status: { phase: 'Bound', capacity } }, { ...merge, subresource: 'status' });
}

function withClaim(claimName: string, readOnly = false): Partial<PodSpec> {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  return {
    containers: [{ name: 'app', image: node.image, command: ['sleep', '1000'], volumeMounts }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName, readOnly } }],
  };
}

async function runIn(pod: string, script: string): Promise<string> {
  await node.pod(pod, ({ status }) => status?.phase === 'Running');
  return (await node.exec(pod, ['sh', '-c', script])).output;
}

async function remove(pod: string): Promise<void> {
  await node.client.resource(pods).delete(pod, { namespace });
  await node.gone(pod);
}

async function grow(name: string): Promise<void> {
  const capacity = { storage: '400Mi' };
  await node.client
    .resource(persistentVolumeClaims)
    .patch(name, { spec: { resources: { requests: capacity } } }, merge);
  await node.client.resource(persistentVolumes).patch(name, { spec: { capacity } }, { type: 'merge' });
}

const statusOf = async (name: string) =>
  (await node.client.resource(persistentVolumeClaims).get(name, { namespace })).status;

test('a blank device is formatted once for two pods, and keeps its data after them', async () => {
  await createClaim('blank', { path: await createDevice('blank') });
  const securityContext = { runAsUser: 1000, fsGroup: 2000 };
  await Promise.all(['a', 'b'].map((name) => node.create(name, { ...withClaim('blank'), securityContext })));
  expect(await runIn('a', 'echo precious > /data/file; cat /proc/mounts')).toContain(' /data ext4 rw');
  expect(await runIn('b', 'cat /data/file')).toBe('precious\n');
  await node.killKubelet();
  node.spawnKubelet();
  await Promise.all(['a', 'b'].map(remove));
  await eventually('nothing is mounted', async () => expect(await node.traces()).toEqual([]));
  await node.create('reader', withClaim('blank', true));
  expect(await runIn('reader', 'cat /data/file /proc/mounts')).toMatch(/^precious\n.* \/data ext4 ro/s);
});

const writeAt = (offset: number, text = 'data') => `printf '${text}' | dd of=$0 bs=1 seek=${offset} conv=fsync`;

test.each([
  { name: 'raw-data', script: writeAt(17_000_000), message: 'is not blank' },
  { name: 'data-at-the-end', script: writeAt(32 * 2 ** 20 - 4), message: 'is not blank' },
  { name: 'partitions', script: writeAt(510, '\\125\\252'), message: 'contains a partition table' },
  { name: 'swap', script: 'mkswap $0', message: 'contains swap' },
  { name: 'other-type', script: 'mkfs.ext4 $0', fsType: 'xfs', message: 'contains ext4, but' },
  { name: 'unknown-type', fsType: '../sh', message: 'creates only ext2' },
  { name: 'read-only', readOnly: true, message: 'a read-only volume is not formatted' },
])('the device $name stays unchanged', async ({ name, script = '', fsType, readOnly, message }) => {
  const path = await createDevice(name);
  await runProgram('sh', ['-c', script, path]);
  const before = await runProgram('cksum', [path]);
  await createClaim(name, { path, fsType });
  await node.create(name, withClaim(name, readOnly));
  await node.event(name, 'FailedMount', message);
  await remove(name);
  expect(await runProgram('cksum', [path])).toBe(before);
});

test('a file system without its signature is formatted only by the printed command', async () => {
  const path = await createDevice('wiped');
  await runProgram('sh', ['-c', 'mkfs.ext4 $0 && wipefs -a $0', path]);
  await createClaim('wiped', { path });
  await node.create('wiped', withClaim('wiped'));
  const [, command = ''] = (await node.event('wiped', 'FailedMount', 'is not blank')).split('on the node: ');
  // The kubelet holds the device for a moment at each of its attempts.
  await eventually('the command succeeds', () => runProgram('sh', ['-c', command]));
  expect(await runIn('wiped', 'cat /proc/mounts')).toContain(' /data ext4 ');
});

test('a device gets its fsType and mount options, and grows while it is in use', async () => {
  const path = await createDevice('xfs', 320);
  await createClaim('xfs', { path, fsType: 'xfs' }, ['noatime']);
  await node.create('xfs', withClaim('xfs'));
  expect(await runIn('xfs', 'cat /proc/mounts')).toContain(' /data xfs rw,noatime');
  const size = async () => Number.parseInt(await runProgram('findmnt', ['-nfbo', 'SIZE', '--source', path]), 10);
  const before = await size();
  await truncate(join(node.rootDir, 'xfs.img'), 400 * 2 ** 20);
  await runProgram('losetup', ['--set-capacity', path]);
  await grow('xfs');
  await node.event('xfs', 'FileSystemResizeSuccessful');
  expect(await size()).toBe(before + 80 * 2 ** 20);
  expect(await statusOf('xfs')).toEqual({ phase: 'Bound', capacity: { storage: '400Mi' } });
});

test('the expansion of a directory ends, and one that is impossible is reported', async () => {
  await createClaim('directory', { path: join(node.rootDir, 'logs') });
  await createClaim('ext2', { path: await createDevice('ext2'), fsType: 'ext2' });
  const status = { allocatedResourceStatuses: { storage: 'NodeResizePending' } };
  for (const name of ['directory', 'ext2']) {
    await grow(name);
    await node.client.resource(persistentVolumeClaims).patch(name, { status }, { ...merge, subresource: 'status' });
    await node.create(name, withClaim(name));
  }
  await node.event('directory', 'FileSystemResizeSuccessful');
  await node.event('ext2', 'FileSystemResizeFailed', 'cannot be grown');
  expect(await statusOf('directory')).toEqual({ phase: 'Bound', capacity: { storage: '400Mi' } });
  expect(await statusOf('ext2')).toMatchObject({
    capacity: { storage: '20Mi' },
    conditions: [{ type: 'NodeResizeError' }],
  });
});
