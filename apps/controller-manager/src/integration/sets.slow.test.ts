import { afterEach, expect, test } from 'vitest';
import type { ObjectMeta } from '@wherry/apimachinery';
import {
  controllerRevisions,
  daemonSets,
  events,
  nodes,
  persistentVolumeClaims,
  pods,
  statefulSets,
  type DaemonSet,
  type Pod,
  type StatefulSet,
} from '@wherry/api';
import { startCluster, type Cluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { daemonSetController } from '../daemon-set/controller.ts';
import { garbageCollector } from '../garbage-collector/controller.ts';
import { statefulSetController } from '../stateful-set/controller.ts';
import { claimProtectionController } from '../storage-protection/controllers.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

/** Tests StatefulSets and DaemonSets with pods on simulated nodes, and with controllers that are killed. */
let cluster: Cluster | undefined;
let api: TestCluster | undefined;
afterEach(async () => {
  await Promise.all([cluster?.stop(), api?.close()]);
  [cluster, api] = [undefined, undefined];
});

const namespace = 'default';
const labels = { app: 'db' };
const template = (image: string) => ({
  metadata: { labels } as unknown as ObjectMeta,
  spec: { containers: [{ name: 'c', image }] },
});
const selector = { matchLabels: labels };
const to = (image: string) => ({ spec: { template: { spec: { containers: [{ name: 'c', image }] } } } });

function db(spec: Partial<StatefulSet['spec']> = {}): StatefulSet {
  return {
    metadata: { name: 'db', namespace },
    spec: { selector, serviceName: 'db', template: template('one'), ...spec },
  };
}
function agent(spec: Partial<DaemonSet['spec']> = {}): DaemonSet {
  return { metadata: { name: 'agent', namespace }, spec: { selector, template: template('one'), ...spec } };
}
const imagesOf = (found: readonly Pod[]): string[] =>
  found.map(({ metadata, spec }) => `${metadata.name} ${spec.containers[0]?.image}`).toSorted();
const data = {
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};

test('a StatefulSet creates pods with stable names, updates them, rolls back and scales down', async () => {
  const { client, waitFor } = (cluster = await startCluster({
    nodes: 2,
    controllers: { names: ['statefulset-controller', 'node-lifecycle-controller'] },
  }));
  const settled = (replicas: number) =>
    waitFor(statefulSets, { name: 'db', namespace }, (set) => {
      const { status, metadata } = set ?? {};
      return (
        status?.observedGeneration === metadata?.generation &&
        status?.replicas === replicas &&
        status.availableReplicas === replicas &&
        status.updateRevision === status.currentRevision
      );
    });
  const patch = (body: object) => client.resource(statefulSets).patch('db', body, { namespace, type: 'strategic' });
  await client.resource(statefulSets).create(db({ replicas: 3, ordinals: { start: 1 } }));
  const first = (await settled(3))?.status?.currentRevision;
  const made = await listItems(cluster, pods, namespace);
  expect(imagesOf(made)).toEqual(['db-1 one', 'db-2 one', 'db-3 one']);
  const identity = { 'statefulset.kubernetes.io/pod-name': 'db-1', 'apps.kubernetes.io/pod-index': '1' };
  expect(made[0]).toMatchObject({
    metadata: { labels: { ...labels, ...identity, 'controller-revision-hash': first } },
    spec: { hostname: 'db-1', subdomain: 'db' },
  });

  await patch(to('two'));
  await settled(3);
  expect(imagesOf(await listItems(cluster, pods, namespace))).toEqual(['db-1 two', 'db-2 two', 'db-3 two']);
  await patch(to('one'));
  expect((await settled(3))?.status?.currentRevision).toBe(first);
  const kept = await listItems(cluster, controllerRevisions, namespace);
  expect(new Set(kept.map(({ revision }) => revision))).toEqual(new Set([2, 3]));

  await patch({ spec: { replicas: 1 } });
  await settled(1);
  expect(imagesOf(await listItems(cluster, pods, namespace))).toEqual(['db-1 one']);
  const said = await eventually(async () => {
    const messages = (await listItems(cluster!, events, namespace)).map(({ message }) => message);
    return messages.includes('Delete Pod db-2 in StatefulSet db successful') && messages;
  });
  expect(said).toContain('Create Pod db-1 in StatefulSet db successful');
});

test('a DaemonSet runs a pod on every matching node and rolls out a new template', async () => {
  const { client, waitFor } = (cluster = await startCluster({
    nodes: 3,
    controllers: { names: ['daemonset-controller', 'node-lifecycle-controller'] },
  }));
  const sets = client.resource(daemonSets);
  const settled = (count: number) =>
    waitFor(daemonSets, { name: 'agent', namespace }, (set) => {
      const { status, metadata } = set ?? {};
      return (
        status?.observedGeneration === metadata?.generation &&
        status?.desiredNumberScheduled === count &&
        status.numberMisscheduled === 0 &&
        status.updatedNumberScheduled === count &&
        status.numberAvailable === count
      );
    });
  const places = async () => new Set((await listItems(cluster!, pods, namespace)).map(({ spec }) => spec.nodeName));
  await client.resource(nodes).patch('node-0', { spec: { unschedulable: true } }, { type: 'merge' });
  await sets.create(agent());
  await settled(3);
  expect(await places()).toEqual(new Set(['node-0', 'node-1', 'node-2']));
  const before = (await listItems(cluster, pods, namespace)).map(({ metadata }) => metadata.uid);

  await sets.patch('agent', to('two'), { namespace, type: 'strategic' });
  await settled(3);
  const after = await listItems(cluster, pods, namespace);
  expect(after.map(({ spec }) => spec.containers[0]?.image)).toEqual(['two', 'two', 'two']);
  expect(after.some(({ metadata }) => before.includes(metadata.uid))).toBe(false);

  await client.resource(nodes).patch('node-1', { metadata: { labels: { role: 'db' } } }, { type: 'merge' });
  await sets.patch(
    'agent',
    { spec: { template: { spec: { nodeSelector: { role: 'db' } } } } },
    { namespace, type: 'merge' },
  );
  await settled(1);
  await eventually(async () => [...(await places())].join() === 'node-1');
  await client.resource(nodes).patch('node-2', { metadata: { labels: { role: 'db' } } }, { type: 'merge' });
  await settled(2);
  expect(await places()).toEqual(new Set(['node-1', 'node-2']));
});

test('restarted controllers with lagging caches create no duplicates, and scaling down deletes claims by policy', async () => {
  api = await startTestCluster();
  const { client } = api;
  const count = 30;
  const names = Array.from({ length: count }, (_, index) => `n${index}`);
  await Promise.all(names.map((name) => client.resource(nodes).create({ metadata: { name }, spec: {} })));
  await client.resource(statefulSets).create(
    db({
      replicas: count,
      podManagementPolicy: 'Parallel',
      volumeClaimTemplates: [data],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Delete' },
    }),
  );
  await client.resource(daemonSets).create(
    agent({
      selector: { matchLabels: { app: 'agent' } },
      template: { ...template('one'), metadata: { labels: { app: 'agent' } } as never },
    }),
  );
  const made = async () => (await listItems(api!, pods, namespace)).length;
  const working = () => [
    statefulSetController(2),
    daemonSetController(2),
    garbageCollector(2),
    claimProtectionController(),
  ];
  const start = () => api!.start(working(), { lagMs: 30 });
  for (const reached of [1, 10, 30]) {
    const stop = await start();
    await eventually(async () => (await made()) >= reached);
    await stop();
  }
  await start();
  await eventually(async () => {
    const set = await client.resource(statefulSets).get('db', { namespace });
    const daemons = await client.resource(daemonSets).get('agent', { namespace });
    return set.status?.replicas === count && daemons.status?.currentNumberScheduled === count;
  });
  expect(await made()).toBe(2 * count);
  expect(await listItems(api, controllerRevisions, namespace)).toHaveLength(2);
  expect(await listItems(api, persistentVolumeClaims, namespace)).toHaveLength(count);
  const said = await listItems(api, events, namespace);
  expect(said.filter(({ reason, type }) => reason === 'SuccessfulDelete' || type === 'Warning')).toEqual([]);

  await client.resource(statefulSets).patch('db', { spec: { replicas: 2 } }, { namespace, type: 'merge' });
  const left = await eventually(async () => {
    const claims = await listItems(api!, persistentVolumeClaims, namespace);
    return claims.length <= 2 && claims.map(({ metadata }) => metadata.name);
  });
  expect(left).toEqual(['data-db-0', 'data-db-1']);
});
