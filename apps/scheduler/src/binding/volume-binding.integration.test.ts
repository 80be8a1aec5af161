import {
  events,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
  volumeAnnotations,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { EventRecorder, RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '../../../../test/fixture/cluster-fixture.ts';
import { ClusterStorage } from './cluster-storage.ts';
import { createDefaultProfiles } from '../testing/default-profile.ts';
import { createSchedulerInformers } from '../informers.ts';
import { createSchedulerMetrics } from '../metrics.ts';
import { AssumedVolumes } from '../plugins/volume-binding.ts';
import { Scheduler } from '../scheduler.ts';
import { createSchedulerWriter } from './scheduler-writer.ts';

const namespace = 'default';
let cluster: TestApiserver;
let stop: AbortController;
let running: Promise<unknown>;
let client: RestClient;

beforeEach(async () => {
  cluster = await startTestApiserver();
  const log = createLogger('test-scheduler');
  log.level = process.env['TEST_SCHEDULER_LOG'] ?? 'silent';
  client = new RestClient(await cluster.configFor('system:kube-scheduler'));
  const write = createSchedulerWriter(client);
  const storage = new ClusterStorage(client, log);
  const scheduler: Scheduler = new Scheduler({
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

const until = <T>(read: () => Promise<T>) => vi.waitUntil(read, { timeout: 30_000, interval: 10 });
const nodeOf = (name: string) =>
  until(async () => (await cluster.client.resource(pods).get(name, { namespace })).spec.nodeName);
const refusal = (name: string, part: string) =>
  until(async () => {
    const all = (await cluster.client.resource(events).list({ namespace })).items;
    return all.find((event) => event.involvedObject.name === name && event.message?.includes(part))?.message;
  });
const reservedVolume = (claim: string): Promise<PersistentVolume> =>
  until(async () => {
    const all = (await cluster.client.resource(persistentVolumes).list()).items;
    return all.find(({ spec }) => spec.claimRef?.name === claim);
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
    until(async () => {
      const claim = await cluster.client.resource(persistentVolumeClaims).get('data', { namespace });
      return claim.metadata.annotations?.[selectedNode];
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
  expect(await until(async () => (await annotations())?.[volumeAnnotations.selectedNode])).toBe('d');
});
