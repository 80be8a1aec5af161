import { createHash } from 'node:crypto';
import {
  controllerManagedAttachAnnotation,
  csiDrivers,
  events,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  volumeAttachments,
} from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { attachDetachController } from '../attach-detach/controller.ts';
import { readAttachView } from '../attach-detach/view.ts';
import { podGcController } from '../pod-gc/controller.ts';
import type { Cache, Controller } from '../runner/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
const driver = 'disks.example.com';
const diskName = `kubernetes.io/csi/${driver}^disk`;
const merge = { type: 'merge' } as const;
const ofStatus = { ...merge, subresource: 'status' } as const;

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
  for (const name of ['n1', 'n2']) {
    const metadata = { name, annotations: { [controllerManagedAttachAnnotation]: 'true' } };
    await cluster.client.resource(nodes).create({ metadata, spec: {} });
  }
  await createVolume('data', 'disk');
});
afterEach(() => cluster.close());

const controller = () => attachDetachController({ forcesDetachOnTimeout: true });

/** Creates a claim and a PersistentVolume with the same name that are bound to each other. */
async function createVolume(name: string, volumeHandle: string): Promise<void> {
  const [accessModes, size] = [['ReadWriteOnce' as const], { storage: '1Gi' }];
  const { metadata } = await cluster.client
    .resource(persistentVolumeClaims)
    .create({ metadata: { name, namespace }, spec: { accessModes, resources: { requests: size }, volumeName: name } });
  const claimRef = { namespace, name, uid: metadata.uid };
  await cluster.client
    .resource(persistentVolumes)
    .create({ metadata: { name }, spec: { accessModes, capacity: size, claimRef, csi: { driver, volumeHandle } } });
}

const createPod = (name: string, nodeName: string, claimName = 'data') =>
  cluster.client.resource(pods).create({
    metadata: { name, namespace },
    spec: {
      nodeName,
      containers: [{ name: 'c', image: 'i' }],
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName } }],
    },
  });
const deletePod = (name: string) => cluster.client.resource(pods).delete(name, { namespace, gracePeriodSeconds: 0 });

const nameOn = (node: string, handle = 'disk'): string =>
  `csi-${createHash('sha256').update(`${handle}${driver}${node}`).digest('hex')}`;
const attachmentOn = (node: string) => cluster.client.resource(volumeAttachments).get(nameOn(node));
const attachedNodes = async () => (await listItems(cluster, volumeAttachments)).map(({ spec }) => spec.nodeName);
const listedOn = async (node: string) =>
  (await cluster.client.resource(nodes).get(node)).status?.volumesAttached?.map(({ name }) => name) ?? [];
const setInUse = (node: string, volumesInUse: string[]) =>
  cluster.client.resource(nodes).patch(node, { status: { volumesInUse } }, ofStatus);
const said = (pod: string, text: string) =>
  eventually(async () =>
    (await listItems(cluster, events)).some((one) => one.involvedObject.name === pod && one.message?.includes(text)),
  );

/** Does the work of the external attacher, and waits until the node lists the volume. */
async function attach(node: string, handle = 'disk'): Promise<void> {
  const client = cluster.client.resource(volumeAttachments);
  await eventually(() => client.patch(nameOn(node, handle), { metadata: { finalizers: ['example.com/a'] } }, merge));
  await client.patch(nameOn(node, handle), { status: { attached: true, attachError: null } }, ofStatus);
  await eventually(async () => (await listedOn(node)).includes(`kubernetes.io/csi/${driver}^${handle}`));
}

async function detach(node: string): Promise<void> {
  await eventually(async () => (await attachmentOn(node)).metadata.deletionTimestamp ?? false);
  await cluster.client.resource(volumeAttachments).patch(nameOn(node), { metadata: { finalizers: null } }, merge);
}

test('a volume moves to another node only after its kubelet and its attacher have released it, also across restarts', async () => {
  let stop = await cluster.start([controller()]);
  await createPod('a', 'n1');
  await setInUse('n1', [diskName]);
  const { spec } = await eventually(() => attachmentOn('n1'));
  expect(spec).toEqual({ attacher: driver, nodeName: 'n1', source: { persistentVolumeName: 'data' } });
  const failure = { status: { attachError: { message: 'no such disk' } } };
  await cluster.client.resource(volumeAttachments).patch(nameOn('n1'), failure, ofStatus);
  await said('a', 'AttachVolume.Attach failed for volume "data" : no such disk');
  await attach('n1');
  await said('a', 'AttachVolume.Attach succeeded for volume "data"');

  await stop();
  await deletePod('a');
  await createPod('b', 'n2');
  stop = await cluster.start([controller()]);
  await said('b', 'Multi-Attach error for volume "data" Volume is already exclusively attached to one node');
  expect((await attachmentOn('n1')).metadata.deletionTimestamp).toBeUndefined();
  expect(await listedOn('n1')).toEqual([diskName]);

  await setInUse('n1', []);
  await eventually(async () => (await attachmentOn('n1')).metadata.deletionTimestamp ?? false);
  expect(await listedOn('n1')).toEqual([]);
  await stop();
  await createPod('c', 'n2');
  await cluster.start([controller()]);
  await said('c', 'Multi-Attach error');
  expect(await attachedNodes()).toEqual(['n1']);
  await detach('n1');
  await attach('n2');
  expect(await attachedNodes()).toEqual(['n2']);
});

test('the metrics count wanted and attached volumes, failed and successful operations, and forced detaches', async () => {
  const plugin = `kubernetes.io/csi:${driver}`;
  const oneVolume = (state: string) =>
    `attachdetach_controller_total_volumes{plugin_name="${plugin}",state="${state}_state_of_world"} 1`;
  const oneOperation = (name: string, status: string) =>
    `storage_operation_duration_seconds_count{volume_plugin="${plugin}",operation_name="${name}",status="${status}",migrated="false"} 1`;
  await setInUse('n1', [diskName]);
  await Promise.all([createPod('a', 'n1'), createPod('b', 'n1')]);
  await cluster.start([controller()], { hasMetrics: true });
  const failure = { status: { attachError: { message: 'no such disk' } } };
  await eventually(() => cluster.client.resource(volumeAttachments).patch(nameOn('n1'), failure, ofStatus));
  await attach('n1');
  const inUse = `storage_count_attachable_volumes_in_use{node="n1",volume_plugin="${plugin}"} 1`;
  await cluster.waitForSeries(oneVolume('desired'), oneVolume('actual'), inUse);

  const taints = [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }];
  await cluster.client.resource(nodes).patch('n1', { spec: { taints } }, merge);
  await Promise.all([deletePod('a'), deletePod('b')]);
  await detach('n1');
  await cluster.waitForSeries(
    oneOperation('volume_attach', 'fail-unknown'),
    oneOperation('volume_attach', 'success'),
    oneOperation('volume_detach', 'success'),
    'attach_detach_controller_attachdetach_controller_forced_detaches{reason="out-of-service"} 1',
  );
});

test('two PersistentVolumes of one handle are not attached to two nodes, even if the cache shows no attachment', async () => {
  await createVolume('twin', 'disk');
  const blind = (cache: Cache): Cache => ({
    get: (resource, key) => (resource.kind === 'VolumeAttachment' ? undefined : cache.get(resource, key)),
    byIndex: (resource, ...rest) => (resource.kind === 'VolumeAttachment' ? [] : cache.byIndex(resource, ...rest)),
    list: (resource) => cache.list(resource),
    countByIndex: (...args) => cache.countByIndex(...args),
    isWatching: (resource) => cache.isWatching(resource),
  });
  const view: typeof readAttachView = (key, from) => readAttachView(key, { ...from, cache: blind(from.cache) });
  await cluster.start([{ ...controller(), view }]);
  await createPod('z', 'n1');
  await eventually(() => attachmentOn('n1'));
  await createPod('b', 'n2', 'twin');
  await said('b', 'Multi-Attach error for volume "twin" Volume is already used by pod(s) z');
  expect(await attachedNodes()).toEqual(['n1']);
});

test('a volume stays attached if the kubelet begins to use it between the decision to detach and the write', async () => {
  let hasRaced = false;
  const view: typeof readAttachView = async (key, from) => {
    const found = await readAttachView(key, from);
    if (found?.users.length === 0 && !hasRaced) {
      await setInUse('n1', [diskName]);
      await createPod('b', 'n2');
      hasRaced = true;
    }
    return found;
  };
  await createPod('a', 'n1');
  await cluster.start([{ ...controller(), view }]);
  await attach('n1');
  await deletePod('a');
  await said('b', 'Multi-Attach error');
  expect((await attachmentOn('n1')).metadata.deletionTimestamp).toBeUndefined();
  expect(await listedOn('n1')).toEqual([diskName]);
});

test('the taint out-of-service frees the volume of a terminating pod', async () => {
  await cluster.start([controller(), podGcController(0)] as Controller[]);
  await createPod('a', 'n1');
  await attach('n1');
  await setInUse('n1', [diskName]);
  const running = { name: 'c', image: 'i', imageID: '', ready: true, restartCount: 0, state: { running: {} } };
  await cluster.client
    .resource(pods)
    .patch('a', { status: { containerStatuses: [running] } }, { ...ofStatus, namespace });
  await cluster.client.resource(pods).delete('a', { namespace });
  const taints = [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }];
  await cluster.client.resource(nodes).patch('n1', { spec: { taints } }, merge);
  await detach('n1');
  expect(await listedOn('n1')).toEqual([]);
  await eventually(async () => (await listItems(cluster, pods)).length === 0);
});

test('a volume is detached even if its PersistentVolume is gone', async () => {
  const stop = await cluster.start([controller()]);
  await createPod('a', 'n1');
  await attach('n1');
  await stop();
  await deletePod('a');
  await cluster.client.resource(persistentVolumes).delete('data');
  await cluster.client.resource(persistentVolumes).patch('data', { metadata: { finalizers: null } }, merge);
  await cluster.start([controller()]);
  await detach('n1');
  expect(await attachedNodes()).toEqual([]);
});

test('the volumes of one node are attached at the same time, with late caches', async () => {
  const handles = ['v1', 'v2', 'v3', 'v4', 'v5', 'v6'];
  for (const handle of handles) await createVolume(handle, handle);
  await cluster.start([controller()], { lagMs: 30 });
  await Promise.all(handles.map((handle) => createPod(handle, 'n1', handle).then(() => attach('n1', handle))));
  expect((await listedOn('n1')).toSorted()).toEqual(handles.map((handle) => `kubernetes.io/csi/${driver}^${handle}`));
});

test('an attachment is withdrawn when its driver declares that it needs none', async () => {
  await cluster.start([controller()]);
  await createPod('a', 'n1');
  await eventually(() => attachmentOn('n1'));
  await cluster.client.resource(csiDrivers).create({ metadata: { name: driver }, spec: { attachRequired: false } });
  await eventually(async () => (await attachedNodes()).length === 0);
});
