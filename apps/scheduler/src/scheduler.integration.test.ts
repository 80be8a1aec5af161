import {
  events,
  nodes,
  podDisruptionBudgets,
  pods,
  priorityClasses,
  replicaSets,
  type Node,
  type Pod,
} from '@wherry/api';
import { EventRecorder, RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { until } from '@wherry/harness/wait';
import { createDefaultProfiles } from './testing/default-profile.ts';
import { createSchedulerInformers } from './informers.ts';
import { createSchedulerMetrics } from './metrics.ts';
import { Scheduler } from './scheduler.ts';
import { createSchedulerWriter } from './binding/scheduler-writer.ts';

let cluster: TestApiserver;
let stop: AbortController;
let running: Promise<unknown>;
let scheduler: Scheduler;
let registry: Registry;
let client: RestClient;
let errors: unknown[];
let recorder: EventRecorder;

beforeEach(async () => {
  cluster = await startTestApiserver();
  errors = [];
  const log = createLogger('test-scheduler');
  log.level = process.env['TEST_SCHEDULER_LOG'] ?? 'silent';
  // Under its own identity: it may do what it does, and needs no more.
  client = new RestClient(await cluster.configFor('system:kube-scheduler'));
  const write = createSchedulerWriter(client);
  registry = new Registry();
  const metrics = createSchedulerMetrics(registry, () => scheduler.queue.counts);
  const profiles = createDefaultProfiles((info, nodeName, signal) => write.bind(info.pod, nodeName, signal));
  recorder = new EventRecorder(client, 'default-scheduler', { onError: (error) => void errors.push(error) });
  scheduler = new Scheduler({ profiles, write, recorder, metrics, log });
  const informers = createSchedulerInformers(client, scheduler, log);
  stop = new AbortController();
  running = Promise.all([informers.run(stop.signal), scheduler.run(stop.signal)]);
  await informers.waitForSync(stop.signal);
});
afterEach(async () => {
  stop.abort();
  await running;
  await recorder.flush();
  client.close();
  await cluster.close();
  expect(errors).toEqual([]);
});

async function createNode(name: string, cpu: string, more: Partial<Node['spec']> = {}): Promise<void> {
  const allocatable = { cpu, memory: '4Gi', pods: '110' };
  const node = { metadata: { name, labels: { 'kubernetes.io/hostname': name } }, spec: more };
  await cluster.client.resource(nodes).create(node);
  // The fixture has no node controller to take the taint of a new node away.
  const stored = await cluster.client.resource(nodes).get(name);
  await cluster.client.resource(nodes).updateStatus({ ...stored, status: { allocatable, capacity: allocatable } });
  await cluster.client.resource(nodes).patch(name, { spec: { taints: more.taints ?? null } }, { type: 'merge' });
}
const pod = (name: string, cpu: string, spec: Partial<Pod['spec']> = {}): Pod => ({
  metadata: { name, namespace: 'default' },
  spec: { containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }], ...spec },
});
const get = (name: string): Promise<Pod> => cluster.client.resource(pods).get(name, { namespace: 'default' });
const bound = (name: string): Promise<Pod> =>
  until(
    () => get(name),
    (p) => p.spec.nodeName !== undefined,
  );
async function eventsOf(name: string, reason: string): Promise<string[]> {
  const list = await cluster.client.resource(events).list({ namespace: 'default' });
  return list.items.filter((e) => e.involvedObject.name === name && e.reason === reason).map((e) => e.message ?? '');
}

test('binds pods to nodes that have room, and says so', async () => {
  await createNode('a', '1');
  await createNode('b', '2');
  await Promise.all(['p1', 'p2', 'p3'].map((name) => cluster.client.resource(pods).create(pod(name, '900m'))));
  const placed = await Promise.all(['p1', 'p2', 'p3'].map(bound));
  expect(placed.map((p) => p.spec.nodeName ?? '').toSorted((a, b) => a.localeCompare(b))).toEqual(['a', 'b', 'b']);
  expect(placed[0]?.status?.conditions).toMatchObject([{ type: 'PodScheduled', status: 'True' }]);
  const said = await until(
    () => eventsOf('p1', 'Scheduled'),
    (messages) => messages.length > 0,
  );
  expect(said).toEqual([`Successfully assigned default/p1 to ${placed[0]?.spec.nodeName}`]);
});

test('says why a pod finds no node, and binds it when that changes', async () => {
  await createNode('small', '1');
  await createNode('tainted', '8', { taints: [{ key: 'k', value: 'v', effect: 'NoSchedule' }] });
  await createNode('cordoned', '8', { unschedulable: true });
  await cluster.client.resource(pods).create(pod('p', '2'));
  const waiting = await until(
    () => get('p'),
    (p) => p.status?.conditions?.some((c) => c.reason === 'Unschedulable') === true,
  );
  const message =
    '0/3 nodes are available: 1 Insufficient cpu, 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable. ' +
    'preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.';
  expect(waiting.status?.conditions).toMatchObject([
    { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message, observedGeneration: 1 },
  ]);
  expect(
    await until(
      () => eventsOf('p', 'FailedScheduling'),
      (messages) => messages.length > 0,
    ),
  ).toContain(message);
  const text = await registry.metrics();
  expect(text).toContain('scheduler_pending_pods{queue="unschedulable"} 1');
  expect(text).toContain('scheduler_schedule_attempts_total{result="unschedulable",profile="default-scheduler"} 1');
  await cluster.client.resource(nodes).patch('cordoned', { spec: { unschedulable: null } }, { type: 'merge' });
  expect((await bound('p')).spec.nodeName).toBe('cordoned');
});

test('uses the room of a pod that ended', async () => {
  await createNode('a', '1');
  await cluster.client.resource(pods).create(pod('first', '800m'));
  const first = await bound('first');
  await cluster.client.resource(pods).create(pod('second', '800m'));
  await until(
    () => eventsOf('second', 'FailedScheduling'),
    (messages) => messages.length > 0,
  );
  await cluster.client.resource(pods).updateStatus({ ...first, status: { ...first.status, phase: 'Succeeded' } });
  expect((await bound('second')).spec.nodeName).toBe('a');
});

test('leaves pods of other schedulers, and those with gates, alone', async () => {
  await createNode('a', '4');
  await cluster.client.resource(pods).create(pod('other', '1m', { schedulerName: 'mine' }));
  await cluster.client.resource(pods).create(pod('gated', '1m', { schedulingGates: [{ name: 'g' }] }));
  await cluster.client.resource(pods).create(pod('free', '1m'));
  await bound('free');
  expect((await get('other')).spec.nodeName).toBeUndefined();
  expect((await get('gated')).spec.nodeName).toBeUndefined();
  expect(scheduler.queue.counts.gated).toBe(1);
  const gated = await get('gated');
  await cluster.client.resource(pods).update({ ...gated, spec: { ...gated.spec, schedulingGates: [] } });
  await bound('gated');
});

test('spreads the replicas of one controller, though one node has more room than the others', async () => {
  await Promise.all(['32', '4', '4'].map((cpu, i) => createNode(`n${i}`, cpu)));
  const labels = { app: 'web' };
  const selector = { matchLabels: labels };
  const template = { metadata: { name: 'web', labels }, spec: pod('', '1').spec };
  const set = await cluster.client
    .resource(replicaSets)
    .create({ metadata: { name: 'web', namespace: 'default' }, spec: { replicas: 3, selector, template } });
  await until(
    async () => scheduler.state,
    ({ workloads, nodes: known }) =>
      workloads.of(owned('web')).length > 0 &&
      known.filter(({ node }) => node?.status?.allocatable !== undefined && node.spec.taints === undefined).length ===
        3,
  );
  function owned(name: string): Pod {
    const reference = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: set.metadata.uid ?? '' };
    const made = pod(name, '1');
    return { ...made, metadata: { ...made.metadata, labels, ownerReferences: [{ ...reference, controller: true }] } };
  }
  await Promise.all(['p1', 'p2', 'p3'].map((name) => cluster.client.resource(pods).create(owned(name))));
  const placed = await Promise.all(['p1', 'p2', 'p3'].map(bound));
  expect(new Set(placed.map((p) => p.spec.nodeName)).size).toBe(3);
});

test('lets less important pods make room, but spares those that a budget protects', async () => {
  await createNode('a', '1');
  await createNode('b', '1');
  await cluster.client.resource(priorityClasses).create({ metadata: { name: 'high' }, value: 1000 });
  await cluster.client.resource(priorityClasses).create({ metadata: { name: 'lowest' }, value: -1000 });
  await cluster.client.resource(podDisruptionBudgets).create({
    metadata: { name: 'guard', namespace: 'default' },
    spec: { minAvailable: 1, selector: { matchLabels: { app: 'guarded' } } },
  });
  const guarded = pod('guarded', '1', { priorityClassName: 'lowest' });
  guarded.metadata.labels = { app: 'guarded' };
  await cluster.client.resource(pods).create(guarded);
  await cluster.client.resource(pods).create(pod('low', '1'));
  const low = await bound('low');
  await bound('guarded');
  await until(
    async () => scheduler.state.disruptionBudgets.size,
    (size) => size === 1,
  );
  await cluster.client.resource(pods).create(pod('vip', '1', { priorityClassName: 'high' }));

  const leaving = await until(
    () => get('low'),
    (p) => p.metadata.deletionTimestamp !== undefined,
  );
  expect(leaving.status?.conditions).toContainEqual(
    expect.objectContaining({
      type: 'DisruptionTarget',
      status: 'True',
      reason: 'PreemptionByScheduler',
      message: 'default-scheduler: preempting to accommodate a higher priority pod',
    }),
  );
  const vip = await until(
    () => get('vip'),
    (p) => p.status?.nominatedNodeName !== undefined,
  );
  expect(vip.status?.nominatedNodeName).toBe(low.spec.nodeName);
  expect(
    await until(
      () => eventsOf('low', 'Preempted'),
      (messages) => messages.length > 0,
    ),
  ).toEqual([`Preempted by pod ${vip.metadata.uid} on node ${low.spec.nodeName}`]);
  // Nobody runs it here who could end it.
  await cluster.client.resource(pods).delete('low', { namespace: 'default', gracePeriodSeconds: 0 });
  expect((await bound('vip')).spec.nodeName).toBe(low.spec.nodeName);
  expect((await get('guarded')).metadata.deletionTimestamp).toBeUndefined();
});
