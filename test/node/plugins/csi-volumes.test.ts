// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { csiDrivers, csiNodes, nodes, secrets, statefulSets, storageClasses, tokenReviews } from '@wherry/api';
import { expect, test } from 'vitest';
import { target } from '../../harness/node/suite.ts';
import { driverName } from '../../harness/node/csi-driver.ts';
import { loopDevicesIn } from '../../harness/node/loop-devices.ts';
import { eventually } from '../../harness/wait.ts';
import { expectRecordedCalls } from './csi/recorded-calls.ts';
import { asDevice, claimSpec, mebibyte, mounted, sha256, useStorage, withClaim } from './csi/storage.ts';

const namespace = 'default';
const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });

interface Summary {
  pods: { podRef: { name: string }; volume?: { name: string; capacityBytes: number; usedBytes: number }[] }[];
}

const current = useStorage(target, { nodeCount: 2 });

test('the kubelet records the driver in its CSINode and its Node', async () => {
  const { client } = current().cluster;
  const key = `${driverName}/pool`;
  const { spec } = await client.resource(csiNodes).get('node-1');
  expect(spec.drivers).toEqual([{ name: driverName, nodeID: 'node-1', topologyKeys: [key] }]);
  await eventually('the node is labelled', async () => {
    const { labels, annotations } = (await client.resource(nodes).get('node-1')).metadata;
    expect(labels?.[key]).toBe('default');
    expect(annotations?.['csi.volume.kubernetes.io/nodeid']).toBe(JSON.stringify({ [driverName]: 'node-1' }));
  });
});

test.concurrent('a StatefulSet writes, moves to another node, grows its volume and reads its data', async () => {
  const storage = current();
  const { pods, client } = storage.cluster;
  await storage.createStatefulSet('db', on('node-1'));
  await pods.running('db-0');
  const volume = await storage.volumeOf('data-db-0');
  await pods.exec('db-0', 'echo first > /data/file');
  const before = await storage.sizeIn('db-0');
  expect(before).toBeLessThan(300 * mebibyte);

  const patch = { spec: { template: { spec: on('node-2') } } };
  await client.resource(statefulSets).patch('db', patch, { namespace, type: 'merge' });
  await pods.until('db-0', ({ spec, status }) => spec.nodeName === 'node-2' && status?.phase === 'Running');
  await storage.grow('data-db-0', 'db-0', '400Mi');
  expect(await storage.sizeIn('db-0')).toBe(before + 100 * mebibyte);
  expect(await pods.exec('db-0', 'cat /data/file')).toBe('first');
  await pods.event('db-0', 'SuccessfulAttachVolume', `AttachVolume.Attach succeeded for volume "${volume}"`);
  await pods.event(
    'db-0',
    'FileSystemResizeSuccessful',
    `MountVolume.NodeExpandVolume succeeded for volume "${volume}"`,
  );

  await storage.deleteStatefulSet('db');
  await storage.deleteClaim('data-db-0');
  expectRecordedCalls(storage, 'a StatefulSet that moves and grows', volume);
});

test.concurrent('a raw block volume keeps its data, and grows', async () => {
  const storage = current();
  const { pods } = storage.cluster;
  const volume = await storage.createClaim('raw', { volumeMode: 'Block' });
  const write = (offset: number) => `echo raw | dd of=/dev/data bs=1M seek=${offset} conv=fsync status=none`;
  await storage.runPod('raw-1', withClaim('raw', 'node-1'), asDevice);
  await pods.exec('raw-1', write(0));
  await expect(pods.exec('raw-1', write(300))).rejects.toThrow('No space left on device');
  await storage.grow('raw', 'raw-1', '310Mi');
  await pods.exec('raw-1', write(300));
  await pods.delete('raw-1');

  await storage.runPod('raw-2', withClaim('raw', 'node-2'), asDevice);
  expect(await pods.exec('raw-2', 'dd if=/dev/data bs=3 count=1 status=none')).toBe('raw');
  await pods.delete('raw-2');
  await storage.deleteClaim('raw');
  expectRecordedCalls(storage, 'a raw block volume', volume);
});

test.concurrent('an inline volume gets its attributes and its secret, and ends with its pod', async () => {
  const storage = current();
  const { pods, client } = storage.cluster;
  await client.resource(secrets).create({ metadata: { name: 'inline', namespace }, stringData: { key: 'value' } });
  const csi = { driver: driverName, volumeAttributes: { size: '320Mi' }, nodePublishSecretRef: { name: 'inline' } };
  await storage.runPod('inline', { ...on('node-2'), volumes: [{ name: 'data', csi }] });
  const volume = `csi-${sha256(`${(await pods.get('inline')).metadata.uid}data`)}`;
  expect(await pods.exec('inline', 'echo text > /data/file; cat /data/file; stat -f -c %T /data')).toBe('text\nxfs');
  expect(storage.driver.proxy.callsOf(volume)[0]?.request).toMatchObject({
    secrets: { key: 'value' },
    volumeContext: { size: '320Mi', 'csi.storage.k8s.io/ephemeral': 'true' },
  });
  await pods.delete('inline');
  await storage.deleted(volume);
  expectRecordedCalls(storage, 'an inline volume', volume);
});

test.concurrent('a generic ephemeral volume has statistics, and ends with its pod', async () => {
  const storage = current();
  const { pods, client } = storage.cluster;
  const ephemeral = { volumeClaimTemplate: { spec: claimSpec() } };
  await storage.runPod('scratch', { ...on('node-2'), volumes: [{ name: 'data', ephemeral }] });
  const volume = await storage.volumeOf('scratch-data');
  const capacityBytes = await storage.sizeIn('scratch');
  await eventually('the summary has the volume', async () => {
    const summary = await client.request<Summary>({
      method: 'GET',
      path: '/api/v1/nodes/node-2/proxy/stats/summary',
    });
    const [found] = summary.pods.find(({ podRef }) => podRef.name === 'scratch')?.volume ?? [];
    const pvcRef = { name: 'scratch-data', namespace };
    expect(found).toMatchObject({ name: 'data', capacityBytes, inodesUsed: 3, pvcRef });
    expect(found?.usedBytes).toBeGreaterThan(0);
  });
  await pods.delete('scratch');
  await storage.deleted(volume);
  expectRecordedCalls(storage, 'a generic ephemeral volume', volume);
});

test.concurrent('pods share a volume, one of them read-only, and a clone has its data', async () => {
  const storage = current();
  const { pods } = storage.cluster;
  const volume = await storage.createClaim('source');
  await storage.runPod('writer', withClaim('source'));
  await pods.exec('writer', 'echo shared > /data/file');
  await storage.runPod('reader', withClaim('source', 'node-1', true));
  await expect(pods.exec('reader', 'echo other > /data/file')).rejects.toThrow('Read-only file system');
  await pods.delete('writer');
  expect(await pods.exec('reader', 'cat /data/file; sync -f /data')).toBe('shared');

  const dataSource = { kind: 'PersistentVolumeClaim', name: 'source' };
  const clone = await storage.createClaim('clone', { dataSource });
  await storage.runPod('clone', withClaim('clone'));
  expect(await pods.exec('clone', 'cat /data/file; echo changed > /data/file')).toBe('shared');
  expect(await pods.exec('reader', 'cat /data/file')).toBe('shared');
  await Promise.all([pods.delete('reader'), pods.delete('clone')]);
  await Promise.all([storage.deleteClaim('source'), storage.deleteClaim('clone')]);
  expectRecordedCalls(storage, 'a volume of two pods', volume);
  expectRecordedCalls(storage, 'a clone', clone);
});

test.concurrent('the second pod of a ReadWriteOncePod volume waits, even if it bypasses the scheduler', async () => {
  const storage = current();
  const { pods } = storage.cluster;
  const volume = await storage.createClaim('single', { accessModes: ['ReadWriteOncePod'] });
  await storage.runPod('single-1', withClaim('single'));
  await pods.create('single-2', withClaim('single'), mounted);
  await pods.event('single-2', 'FailedScheduling', 'ReadWriteOncePod access mode');
  await pods.delete('single-2');
  await pods.create('single-3', { ...withClaim('single'), nodeName: 'node-1' }, mounted);
  await pods.event(
    'single-3',
    'FailedMount',
    'uses the ReadWriteOncePod access mode and is already in use by another pod',
  );
  await pods.delete('single-3');
  await pods.delete('single-1');
  await storage.deleteClaim('single');
  expectRecordedCalls(storage, 'a ReadWriteOncePod volume', volume);
});

test.concurrent('the driver receives secrets, mount options and information about the pod', async () => {
  const storage = current();
  const { pods, client } = storage.cluster;
  const parameters: Record<string, string> = {};
  for (const step of ['stage', 'publish', 'expand']) {
    await client.resource(secrets).create({ metadata: { name: step, namespace }, stringData: { [step]: 'secret' } });
    parameters[`csi.storage.k8s.io/node-${step}-secret-name`] = step;
    parameters[`csi.storage.k8s.io/node-${step}-secret-namespace`] = namespace;
  }
  const settings = { provisioner: driverName, parameters, mountOptions: ['noatime'], allowVolumeExpansion: true };
  await client.resource(storageClasses).create({ metadata: { name: 'secrets' }, ...settings });
  const volume = await storage.createClaim('secrets', { storageClassName: 'secrets' });
  await storage.runPod('secrets', withClaim('secrets', 'node-2'));
  await storage.grow('secrets', 'secrets', '350Mi');
  expect(await pods.exec('secrets', 'cat /proc/mounts')).toMatch(/ \/data xfs rw,noatime/);

  const request = (method: string) => storage.driver.proxy.callsOf(volume, method)[0]?.request;
  expect(request('NodeStageVolume')?.secrets).toEqual({ stage: 'secret' });
  expect(request('NodeExpandVolume')?.secrets).toEqual({ expand: 'secret' });
  expect(request('NodePublishVolume')).toMatchObject({
    secrets: { publish: 'secret' },
    publishContext: { attachedTo: 'node-2' },
    volumeContext: {
      'csi.storage.k8s.io/ephemeral': 'false',
      'csi.storage.k8s.io/pod.name': 'secrets',
      'csi.storage.k8s.io/pod.namespace': namespace,
      'csi.storage.k8s.io/pod.uid': (await pods.get('secrets')).metadata.uid,
      'csi.storage.k8s.io/serviceAccount.name': 'default',
    },
  });
  await pods.delete('secrets');
  await storage.deleteClaim('secrets');
  expectRecordedCalls(storage, 'a volume with secrets', volume);
});

const setDriver = (spec: object) =>
  current().cluster.client.resource(csiDrivers).patch(driverName, { spec }, { type: 'merge' });

test.each([
  ['File', '2000 2775'],
  ['ReadWriteOnceWithFSType', '2000 2775'],
  ['None', '0 755'],
])('with the fsGroupPolicy %s, the group and mode of a volume are %s', async (fsGroupPolicy, expected) => {
  const storage = current();
  await setDriver({ fsGroupPolicy });
  const name = fsGroupPolicy.toLowerCase();
  await storage.createClaim(name);
  await storage.runPod(name, { ...withClaim(name), securityContext: { fsGroup: 2000 } });
  expect(await storage.cluster.pods.exec(name, 'stat -c "%g %a" /data')).toBe(expected);
  await storage.cluster.pods.delete(name);
  await storage.deleteClaim(name);
});

test('the driver receives a token of the pod, and the volume is published again', async () => {
  const storage = current();
  const { pods, client } = storage.cluster;
  await setDriver({ tokenRequests: [{ audience: 'vault' }], requiresRepublish: true });
  const volume = await storage.createClaim('token');
  await storage.runPod('token', withClaim('token'));
  const published = () => storage.driver.proxy.callsOf(volume, 'NodePublishVolume');
  const count = published().length;
  await eventually('the volume is published again', async () => {
    await storage.touch('token');
    expect(published().length).toBeGreaterThan(count);
  });
  const tokens = published().at(-1)?.request.volumeContext?.['csi.storage.k8s.io/serviceAccount.tokens'] ?? '';
  const { token, expirationTimestamp } = (JSON.parse(tokens) as Record<string, Record<string, string>>)['vault']!;
  expect(Date.parse(expirationTimestamp ?? '')).toBeGreaterThan(Date.now());
  const review = await client
    .resource(tokenReviews)
    .create({ metadata: { name: 'review' }, spec: { token: token!, audiences: ['vault'] } });
  expect(review.status?.user).toMatchObject({
    username: 'system:serviceaccount:default:default',
    extra: { 'authentication.kubernetes.io/pod-name': ['token'] },
  });
  await pods.delete('token');
  await storage.deleteClaim('token');
  expectRecordedCalls(storage, 'a volume with tokens', volume);
});

test('no mount and no loop device is left', async () => {
  const { cluster, driver } = current();
  expect(cluster.nodes.flatMap((node) => node.mounts())).toEqual([]);
  expect(await loopDevicesIn(driver.pool)).toEqual([]);
  expect(driver.unsafeCalls).toEqual([]);
});
