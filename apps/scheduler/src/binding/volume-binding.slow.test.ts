import {
  csiDrivers,
  csiNodes,
  csiStorageCapacities,
  events,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  priorityClasses,
  storageClasses,
  volumeAttachments,
  volumeAnnotations,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { EventRecorder, RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { AssumedVolumes } from '@wherry/scheduling';
import { ClusterStorage } from './cluster-storage.ts';
import { createDefaultProfiles } from '../testing/default-profile.ts';
import { createSchedulerInformers } from '../informers.ts';
import { createSchedulerMetrics } from '../metrics.ts';
import { Scheduler } from '../scheduler.ts';
import { createSchedulerWriter } from './scheduler-writer.ts';

const namespace = 'default';
let cluster: TestApiserver;
let stop: AbortController;
let running: Promise<unknown>;
let client: RestClient;
let storage: ClusterStorage;
let scheduler: Scheduler;

beforeEach(async () => {
  cluster = await startTestApiserver();
  const log = createLogger('test-scheduler');
  log.level = process.env['TEST_SCHEDULER_LOG'] ?? 'silent';
  client = new RestClient(await cluster.configFor('system:kube-scheduler'));
  const write = createSchedulerWriter(client);
  storage = new ClusterStorage(client, log);
  scheduler = new Scheduler({
    profiles: createDefaultProfiles((info, nodeName, signal) => write.bind(info.pod, nodeName, signal), {
      storage,
      assumedVolumes: new AssumedVolumes(),
    }),
    write,
    recorder: new EventRecorder(client, 'default-scheduler'),
    metrics: createSchedulerMetrics(new Registry(), () => scheduler.queue.counts),
    log,
  });
  const informers = createSchedulerInformers(client, scheduler, log, storage);
  stop = new AbortController();
  running = Promise.all([informers.run(stop.signal), scheduler.run(stop.signal)]);
  await informers.waitForSync(stop.signal);
  await Promise.all(['a', 'b', 'c'].map(createNode));
});
afterEach(async () => {
  stop.abort();
  await running;
  client.close();
  await cluster.close();
});

async function createNode(name: string): Promise<void> {
  const labels = { 'kubernetes.io/hostname': name };
  const node = await cluster.client.resource(nodes).create({ metadata: { name, labels }, spec: {} });
  const allocatable = { cpu: '4', memory: '4Gi', pods: '110' };
  await cluster.client.resource(nodes).updateStatus({ ...node, status: { allocatable, capacity: allocatable } });
}
async function createVolume(name: string, node: string, storage = '1Gi'): Promise<void> {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name },
    spec: {
      capacity: { storage },
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'local',
      local: { path: `/disks/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
}
const createClass = (provisioner: string, volumeBindingMode = 'WaitForFirstConsumer') =>
  cluster.client.resource(storageClasses).create({ metadata: { name: 'local' }, provisioner, volumeBindingMode });
const createClaim = (name: string, storage = '1Gi', accessMode = 'ReadWriteOnce') =>
  cluster.client.resource(persistentVolumeClaims).create({
    metadata: { name, namespace },
    spec: { accessModes: [accessMode], resources: { requests: { storage } }, storageClassName: 'local' },
  });
function createPod(name: string, ...claims: string[]): Promise<Pod> {
  const volumes = claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } }));
  const spec = { containers: [{ name: 'c', image: 'i' }], volumes };
  return cluster.client.resource(pods).create({ metadata: { name, namespace }, spec });
}
const nodeOf = (name: string) =>
  eventually(async () => (await cluster.client.resource(pods).get(name, { namespace })).spec.nodeName || false);
const refusal = (name: string, part: string) =>
  eventually(async () => {
    const all = (await cluster.client.resource(events).list({ namespace })).items;
    return all.find((event) => event.involvedObject.name === name && event.message?.includes(part))?.message || false;
  });
const reservedVolume = (claim: string): Promise<PersistentVolume> =>
  eventually(async () => {
    const all = (await cluster.client.resource(persistentVolumes).list()).items;
    return all.find(({ spec }) => spec.claimRef?.name === claim) ?? false;
  });
/** As the volume controller does, when it finds the volume that names the claim. */
async function bind(claim: string, volumeName: string): Promise<void> {
  const annotations = { [volumeAnnotations.bindCompleted]: 'yes' };
  const patch = { metadata: { annotations }, spec: { volumeName } };
  await cluster.client.resource(persistentVolumeClaims).patch(claim, patch, { namespace, type: 'merge' });
}

test('lets a pod wait for its claims and puts it where their volumes are', async () => {
  await createClass('kubernetes.io/no-provisioner', 'Immediate');
  await createVolume('v', 'b');
  await createPod('p', 'data');
  expect(await refusal('p', 'not found')).toContain(
    '0/3 nodes are available: persistentvolumeclaim "data" not found. preemption:',
  );
  await createClaim('data');
  await refusal('p', '0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.');
  await bind('data', 'v');
  expect(await nodeOf('p')).toBe('b');
});

test('chooses a node on which all volumes are that the claims want, and binds them before the pod', async () => {
  await createClass('kubernetes.io/no-provisioner');
  await createVolume('a-small', 'a');
  await createVolume('b-large', 'b', '9Gi');
  await createVolume('b-small', 'b');
  await createVolume('b-medium', 'b', '5Gi');
  await Promise.all([createClaim('data', '5Gi'), createClaim('log')]);
  await createPod('p', 'data', 'log');
  const reserved = await Promise.all([reservedVolume('data'), reservedVolume('log')]);
  expect(reserved.map(({ metadata }) => metadata.name)).toEqual(['b-medium', 'b-small']);
  expect((await cluster.client.resource(pods).get('p', { namespace })).spec.nodeName).toBeUndefined();
  await bind('data', 'b-medium');
  await bind('log', 'b-small');
  expect(await nodeOf('p')).toBe('b');

  await createClaim('more', '20Gi');
  await createPod('q', 'more');
  await refusal('q', "0/3 nodes are available: 3 node(s) didn't find available persistent volumes to bind.");
});

test('pods that come at the same time get different volumes, and share the claims that they share', async () => {
  await createClass('kubernetes.io/no-provisioner');
  await Promise.all(['a', 'b', 'c'].map((node) => createVolume(`on-${node}`, node)));
  await Promise.all([createClaim('one'), createClaim('two')]);
  await Promise.all([createPod('p1', 'one'), createPod('p2', 'one'), createPod('q', 'two')]);
  const [one, two] = await Promise.all([reservedVolume('one'), reservedVolume('two')]);
  expect(one.metadata.name).not.toBe(two.metadata.name);
  await bind('one', one.metadata.name);
  await bind('two', two.metadata.name);
  const placed = await Promise.all(['p1', 'p2', 'q'].map(nodeOf));
  expect(placed.map((node) => `on-${node}`)).toEqual([one.metadata.name, one.metadata.name, two.metadata.name]);
});

test('tells a provisioner the node, and tries again when it gives up', async () => {
  await createClass('example.com/disks');
  await createClaim('data');
  await createPod('p', 'data');
  const { selectedNode } = volumeAnnotations;
  const selected = () =>
    eventually(async () => {
      const claim = await cluster.client.resource(persistentVolumeClaims).get('data', { namespace });
      return claim.metadata.annotations?.[selectedNode] || false;
    });
  await selected();
  const patch = { metadata: { annotations: { [selectedNode]: null } } };
  await cluster.client.resource(persistentVolumeClaims).patch('data', patch, { namespace, type: 'merge' });
  expect(await refusal('p', 'provisioning failed')).toBe(
    'running PreBind plugin "VolumeBinding": binding volumes: provisioning failed for PVC "data"',
  );
  const node = await selected();
  await createVolume('made', node);
  await bind('data', 'made');
  expect(await nodeOf('p')).toBe(node);
});

test('gives a claim with ReadWriteOncePod to one pod at a time', async () => {
  await createVolume('v', 'b');
  await createClaim('data', '1Gi', 'ReadWriteOncePod');
  await bind('data', 'v');
  await createPod('first', 'data');
  expect(await nodeOf('first')).toBe('b');
  await createPod('second', 'data');
  await refusal('second', 'ReadWriteOncePod access mode already in-use by another pod');
  await cluster.client.resource(pods).delete('first', { namespace, gracePeriodSeconds: 0 });
  expect(await nodeOf('second')).toBe('b');
});

test('selects only nodes in the allowedTopologies of the class for a provisioner', async () => {
  await cluster.client.resource(storageClasses).create({
    metadata: { name: 'local' },
    provisioner: 'example.com/disks',
    volumeBindingMode: 'WaitForFirstConsumer',
    allowedTopologies: [{ matchLabelExpressions: [{ key: 'kubernetes.io/hostname', values: ['d'] }] }],
  });
  await createClaim('data');
  await createPod('p', 'data');
  await refusal('p', "3 node(s) didn't find available persistent volumes to bind");
  await createNode('d');
  const claims = cluster.client.resource(persistentVolumeClaims);
  const annotations = async () => (await claims.get('data', { namespace })).metadata.annotations;
  expect(await eventually(async () => (await annotations())?.[volumeAnnotations.selectedNode] || false)).toBe('d');
});

const driver = 'disks.example.com';
const merge = { type: 'merge' } as const;

/** Creates a claim and its CSI volume, which have the same name. */
async function createCsiClaim(name: string, labels: Record<string, string> = {}): Promise<void> {
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name, labels },
    spec: { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], csi: { driver, volumeHandle: name } },
  });
  await createClaim(name);
  await bind(name, name);
}
const driversWith = (count: number) => ({ drivers: [{ name: driver, nodeID: 'id', allocatable: { count } }] });
const setLimit = (name: string, count: number) =>
  cluster.client.resource(csiNodes).create({ metadata: { name }, spec: driversWith(count) });
const selectedNodeOf = (name: string) =>
  eventually(async () => {
    const { metadata } = await cluster.client.resource(persistentVolumeClaims).get(name, { namespace });
    return metadata.annotations?.[volumeAnnotations.selectedNode] || false;
  });

/** The scheduler reads each kind with its own watch, so a test must wait for an object that it must not miss. */
const cached = (read: () => unknown) => eventually(async () => read() || false);

test('counts the volumes of pods and of attachments against the limit of a driver, each once', async () => {
  await Promise.all([
    setLimit('a', 0),
    setLimit('b', 1),
    setLimit('c', 0),
    createCsiClaim('one'),
    createCsiClaim('two'),
  ]);
  const spec = { attacher: driver, nodeName: 'b', source: { persistentVolumeName: 'one' } };
  await cluster.client.resource(volumeAttachments).create({ metadata: { name: 'one' }, spec });
  await cached(() => ['a', 'b', 'c'].every((name) => storage.csiNode(name)) && storage.attachmentsOn('b').length);
  await Promise.all([createPod('p1', 'one'), createPod('p2', 'one')]);
  expect(await Promise.all([nodeOf('p1'), nodeOf('p2')])).toEqual(['b', 'b']);
  for (const name of ['p1', 'p2'])
    await cluster.client.resource(pods).delete(name, { namespace, gracePeriodSeconds: 0 });
  await createPod('q', 'two');
  await refusal('q', '0/3 nodes are available: 3 node(s) exceed max volume count.');
  await cluster.client.resource(volumeAttachments).delete('one');
  expect(await nodeOf('q')).toBe('b');
});

test('counts claims that have no volume yet, and tries again when a limit grows', async () => {
  await Promise.all([setLimit('a', 1), setLimit('b', 1), setLimit('c', 1), createClass(driver)]);
  await Promise.all([createClaim('one'), createClaim('two')]);
  await cached(() => ['a', 'b', 'c'].every((name) => storage.csiNode(name)));
  await createPod('p', 'one', 'two');
  await refusal('p', '3 node(s) exceed max volume count');
  await cluster.client.resource(csiNodes).patch('c', { spec: driversWith(2) }, merge);
  expect(await selectedNodeOf('one')).toBe('c');
});

test('waits for a node with the driver if its CSIDriver asks for that', async () => {
  const spec = { preventPodSchedulingIfMissing: true };
  await cluster.client.resource(csiDrivers).create({ metadata: { name: driver }, spec });
  await createCsiClaim('data');
  await cached(() => storage.csiDriver(driver));
  await createPod('p', 'data');
  await refusal('p', `3 ${driver} CSI driver is not installed on the node`);
  await setLimit('b', 1);
  expect(await nodeOf('p')).toBe('b');
});

test('selects a node for which the driver has published enough capacity', async () => {
  await cluster.client.resource(csiDrivers).create({ metadata: { name: driver }, spec: { storageCapacity: true } });
  const capacities = cluster.client.resource(csiStorageCapacities);
  const publish = (name: string, node: string | undefined, fields: object) => {
    const nodeTopology = node === undefined ? undefined : { matchLabels: { 'kubernetes.io/hostname': node } };
    return capacities.create({ metadata: { name, namespace }, storageClassName: 'local', nodeTopology, ...fields });
  };
  await publish('small', 'a', { capacity: '4Gi' });
  await publish('fragmented', 'b', { capacity: '99Gi', maximumVolumeSize: '4Gi' });
  await publish('other-class', 'b', { capacity: '99Gi', storageClassName: 'other' });
  await publish('nowhere', undefined, { capacity: '99Gi' });
  await Promise.all([createClass(driver), createClaim('data', '5Gi')]);
  await cached(() => storage.csiDriver(driver));
  await createPod('p', 'data');
  await refusal('p', '0/3 nodes are available: 3 node(s) did not have enough free storage.');
  await publish('exact', 'c', { capacity: '5Gi' });
  expect(await selectedNodeOf('data')).toBe('c');
});

test('puts a pod in a zone that the labels of its volume name', async () => {
  const setZone = (node: string, zone: string) =>
    cluster.client
      .resource(nodes)
      .patch(node, { metadata: { labels: { 'topology.kubernetes.io/zone': zone } } }, merge);
  await Promise.all(['a', 'b', 'c'].map((node) => setZone(node, 'west')));
  await createCsiClaim('data', { 'failure-domain.beta.kubernetes.io/zone': 'north__east' });
  await cached(() => scheduler.state.nodes.filter((node) => node.label('topology.kubernetes.io/zone')).length === 3);
  await createPod('p', 'data');
  await refusal('p', '0/3 nodes are available: 3 node(s) had no available volume zone.');
  await setZone('b', 'east');
  expect(await nodeOf('p')).toBe('b');
});

test('follows a volume that the provisioner has created for another node than the selected one', async () => {
  await Promise.all([createClass(driver), createClaim('data')]);
  await createPod('p', 'data');
  const other = (await selectedNodeOf('data')) === 'a' ? 'b' : 'a';
  await createVolume('made', other);
  await bind('data', 'made');
  expect(await nodeOf('p')).toBe(other);
});

test('preempts the pod that uses a claim with ReadWriteOncePod', async () => {
  await cluster.client.resource(priorityClasses).create({ metadata: { name: 'high' }, value: 10 });
  await Promise.all([createVolume('v', 'b'), createClaim('data', '1Gi', 'ReadWriteOncePod')]);
  await bind('data', 'v');
  const { spec } = await createPod('first', 'data');
  await nodeOf('first');
  const client = cluster.client.resource(pods);
  await client.create({
    metadata: { name: 'second', namespace },
    spec: { containers: spec.containers, volumes: spec.volumes, priorityClassName: 'high' },
  });
  await eventually(async () => (await client.get('first', { namespace })).metadata.deletionTimestamp || false);
  await client.delete('first', { namespace, gracePeriodSeconds: 0 });
  expect(await nodeOf('second')).toBe('b');
});
