import { mustParseCidr } from '@wherry/basics';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import {
  configMaps,
  getCondition,
  leases,
  namespaces,
  nodes,
  pods,
  serviceAccounts,
  isNodeReady,
  readyCondition,
  type Namespace,
  type Node,
} from '@wherry/api';
import { formatMicroTime, formatTime } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { nodeIpamController } from '../node-ipam/controller.ts';
import { nodeLifecycleController } from '../node-lifecycle/controller.ts';
import { podGcController } from '../pod-gc/controller.ts';
import { rootCaController } from '../root-ca/controller.ts';
import { serviceAccountController } from '../service-account/controller.ts';
import { taintEvictionController } from '../taint-eviction/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const lifecycle = (gracePeriodMs: number) =>
  nodeLifecycleController({
    periodMs: 50,
    gracePeriodMs,
    startupGracePeriodMs: gracePeriodMs,
    rates: { rate: 10, secondaryRate: 1, unhealthyThreshold: 0.55, largeZone: 50 },
  });

async function readyNode(name: string): Promise<void> {
  await cluster.client.resource(nodes).create({ metadata: { name }, spec: {} } as Node);
  await reportReady(name);
}

async function reportReady(name: string): Promise<void> {
  await cluster.client
    .resource(nodes)
    .patch(name, { status: { conditions: [ready('True')] } }, { type: 'merge', subresource: 'status' });
}

function ready(status: 'True' | 'False') {
  const at = formatTime(Date.now());
  return { type: 'Ready', status, lastHeartbeatTime: at, lastTransitionTime: at, reason: 'Kubelet' };
}

/** Renews the Lease. Like a kubelet, also reports Ready again if the node was marked as unknown after a late renewal. */
async function heartbeat(name: string): Promise<void> {
  const spec = { holderIdentity: name, renewTime: formatMicroTime(Date.now()), leaseDurationSeconds: 40 };
  const lease = cluster.client.resource(leases);
  await lease
    .patch(name, { spec }, { namespace: 'kube-node-lease', type: 'merge' })
    .catch(() => lease.create({ metadata: { name, namespace: 'kube-node-lease' }, spec }));
  if (!isNodeReady(await getNode(name))) await reportReady(name);
}

const getNode = (name: string) => cluster.client.resource(nodes).get(name);
const effects = (node: Node) => (node.spec.taints ?? []).map(({ key, effect }) => `${key}:${effect}`).toSorted();

async function boundPod(name: string, nodeName: string, seconds: number | undefined): Promise<void> {
  const tolerations =
    seconds === undefined
      ? []
      : ['not-ready', 'unreachable'].map((key) => ({
          key: `node.kubernetes.io/${key}`,
          operator: 'Exists',
          effect: 'NoExecute',
          tolerationSeconds: seconds,
        }));
  const spec = { nodeName, tolerations, containers: [{ name: 'c', image: 'i' }], terminationGracePeriodSeconds: 30 };
  await cluster.client.resource(pods).create({ metadata: { name, namespace }, spec });
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: formatTime(Date.now()) }];
  await cluster.client
    .resource(pods)
    .patch(name, { status: { phase: 'Running', conditions } }, { namespace, type: 'merge', subresource: 'status' });
}

test('a new node has the not-ready taint until it becomes ready', async () => {
  const guarded = await startTestCluster({ disableAdmissionPlugins: ['ServiceAccount'] });
  onTestFinished(() => guarded.close());
  const client = guarded.client.resource(nodes);
  const made = await client.create({ metadata: { name: 'new' }, spec: {}, status: { conditions: [ready('False')] } });
  expect(effects(made)).toEqual(['node.kubernetes.io/not-ready:NoSchedule']);
  await guarded.start([lifecycle(60_000)]);
  await client.patch('new', { status: { conditions: [ready('True')] } }, { type: 'merge', subresource: 'status' });
  await eventually(async () => effects(await client.get('new')).length === 0);
});

test('a node without heartbeats becomes Unknown and is tainted, its pods are evicted, and it recovers on its return', async () => {
  await Promise.all([readyNode('alive'), readyNode('dead')]);
  await boundPod('short', 'dead', 1);
  await boundPod('long', 'dead', 3600);
  await cluster.start([lifecycle(1_000), taintEvictionController(2)]);
  const live = ['alive'];
  const beating = setInterval(() => void Promise.allSettled(live.map(heartbeat)), 100);
  try {
    const silent = await eventually(async () => {
      const node = await getNode('dead');
      const told = readyCondition(node)?.status === 'Unknown';
      return told && effects(node).length === 2 && node;
    });
    expect(effects(silent)).toEqual([
      'node.kubernetes.io/unreachable:NoExecute',
      'node.kubernetes.io/unreachable:NoSchedule',
    ]);
    expect(readyCondition(silent)).toMatchObject({
      status: 'Unknown',
      reason: 'NodeStatusUnknown',
      message: 'Kubelet stopped posting node status.',
    });
    expect(getCondition(silent.status?.conditions, 'MemoryPressure')).toMatchObject({
      status: 'Unknown',
      reason: 'NodeStatusNeverUpdated',
    });
    await eventually(async () => {
      const pod = await cluster.client.resource(pods).get('short', { namespace });
      return (
        pod.metadata.deletionTimestamp !== undefined &&
        getCondition(pod.status?.conditions, 'DisruptionTarget')?.status === 'True'
      );
    });
    const long = await cluster.client.resource(pods).get('long', { namespace });
    expect(long.metadata.deletionTimestamp).toBeUndefined();
    expect(readyCondition(long)?.status).toBe('False');
    live.push('dead');
    for (const name of live) await eventually(async () => effects(await getNode(name)).length === 0);
  } finally {
    clearInterval(beating);
  }
});

test('no pod is evicted when all nodes are unreachable', async () => {
  await readyNode('only');
  await cluster.start([lifecycle(300), taintEvictionController(2)]);
  await boundPod('pod', 'only', undefined);
  await eventually(async () => effects(await getNode('only')).length > 0);
  expect(effects(await getNode('only'))).toEqual(['node.kubernetes.io/unreachable:NoSchedule']);
});

test('a cordoned node is tainted until it is uncordoned', async () => {
  await readyNode('node');
  await cluster.start([lifecycle(60_000)]);
  await cluster.client.resource(nodes).patch('node', { spec: { unschedulable: true } }, { type: 'merge' });
  await eventually(async () => effects(await getNode('node')).join() === 'node.kubernetes.io/unschedulable:NoSchedule');
  await cluster.client.resource(nodes).patch('node', { spec: { unschedulable: null } }, { type: 'merge' });
  await eventually(async () => effects(await getNode('node')).length === 0);
});

test('every node gets its own pod CIDR, also after a restart of the controller', async () => {
  const ipam = () => nodeIpamController([{ range: mustParseCidr('10.244.0.0/16'), nodePrefix: 24 }]);
  await Promise.all(['a', 'b', 'c', 'd'].map(readyNode));
  const ranges = async (count: number) => {
    const found = (await listItems(cluster, nodes))
      .map((node) => node.spec.podCIDR ?? '')
      .filter((text) => text !== '');
    return found.length === count && found.toSorted();
  };
  const stop = await cluster.start([ipam()]);
  expect(await eventually(() => ranges(4))).toEqual([
    '10.244.0.0/24',
    '10.244.1.0/24',
    '10.244.2.0/24',
    '10.244.3.0/24',
  ]);
  expect((await getNode('a')).spec.podCIDRs).toHaveLength(1);
  await stop();
  await cluster.client.resource(nodes).delete('b');
  await cluster.start([ipam()]);
  await Promise.all(['e', 'f'].map(readyNode));
  const all = await eventually(() => ranges(5));
  expect(new Set(all).size).toBe(5);
});

test('terminated pods above the threshold are deleted, the oldest first', async () => {
  for (const name of ['a', 'b', 'c']) {
    await cluster.client
      .resource(pods)
      .create({ metadata: { name, namespace }, spec: { containers: [{ name: 'c', image: 'i' }] } });
    await cluster.client
      .resource(pods)
      .patch(name, { status: { phase: 'Succeeded' } }, { namespace, type: 'merge', subresource: 'status' });
  }
  await cluster.start([podGcController(1)]);
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 1);
  expect((await listItems(cluster, pods, namespace))[0]?.metadata.name).toBe('c');
});

test('the default service account and the root certificate are created and restored in every namespace', async () => {
  await cluster.start([serviceAccountController(2), rootCaController('PEM')]);
  await cluster.client.resource(namespaces).create({ metadata: { name: 'fresh' }, spec: {} } as Namespace);
  const present = async () => {
    const accounts = await listItems(cluster, serviceAccounts, 'fresh');
    const [map] = await listItems(cluster, configMaps, 'fresh');
    return (
      accounts[0]?.metadata.name === 'default' &&
      map?.metadata.name === 'kube-root-ca.crt' &&
      map.data?.['ca.crt'] === 'PEM'
    );
  };
  await eventually(present);
  await cluster.client.resource(serviceAccounts).delete('default', { namespace: 'fresh' });
  await cluster.client
    .resource(configMaps)
    .patch('kube-root-ca.crt', { data: { 'ca.crt': 'forged' } }, { namespace: 'fresh', type: 'merge' });
  await eventually(present);
});
