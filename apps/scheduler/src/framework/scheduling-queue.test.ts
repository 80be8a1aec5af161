import { expect, test, vi } from 'vitest';
import { ClusterState, createPodInfo, type PodInfo } from '@wherry/scheduling';
import { defaultProfiles } from '../testing/default-profile.ts';
import { nodeFixture, podFixture } from '../testing/pod-fixture.ts';
import { SchedulingQueue, type QueuedPod } from './scheduling-queue.ts';
import { Heap } from './heap.ts';

const pod = (name: string, priority = 0, cpu = '1'): PodInfo =>
  createPodInfo(podFixture({ name, cpu, spec: { priority } }));
const queueOf = (...infos: PodInfo[]): SchedulingQueue => {
  const queue = new SchedulingQueue(defaultProfiles);
  infos.forEach((info, i) => queue.add(info, i));
  return queue;
};
const pop = (queue: SchedulingQueue, nowMs: number): QueuedPod => {
  const next = queue.pop(nowMs);
  if (next === undefined) throw new Error('nothing to pop');
  return next;
};
const fit = new Set(['NodeResourcesFit']);

test('gives the highest priority first, then the one that waited longest', () => {
  const queue = queueOf(pod('a'), pod('b', 10), pod('c'), pod('d', 10));
  const order = ['b', 'd', 'a', 'c'];
  expect(order.map(() => pop(queue, 100).info.pod.metadata.name)).toEqual(order);
  expect(queue.pop(100)).toBeUndefined();
});

test('backs off after an error: 1 s, doubled up to 10 s', () => {
  const queue = queueOf(pod('a'));
  let nowMs = 0;
  const waits: number[] = [];
  for (let i = 0; i < 6; i++) {
    queue.fail(pop(queue, nowMs), 'error', nowMs);
    const readyMs = queue.nextReadyMs() ?? Number.NaN;
    expect(queue.pop(readyMs - 1)).toBeUndefined();
    waits.push(readyMs - nowMs);
    nowMs = readyMs;
  }
  expect(waits).toEqual([1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
});

test('wakes an unschedulable pod by what may help it, after its back-off, and by nothing else', () => {
  const state = new ClusterState();
  const small = state.setNode(nodeFixture({ name: 'small', cpu: '500m' }));
  const large = state.setNode(nodeFixture({ name: 'large' }));
  const queue = queueOf(pod('a'));
  queue.fail(pop(queue, 0), fit, 0);
  expect(queue.counts).toEqual({ active: 0, backoff: 0, unschedulable: 1, gated: 0 });
  expect(queue.wake({ type: 'node-updated', node: large, changes: new Set(['labels', 'taints']) }, 10)).toBe(0);
  expect(queue.wake({ type: 'node-added', node: small }, 10)).toBe(0);
  expect(queue.wake({ type: 'node-added', node: large }, 10)).toBe(1);
  expect(queue.counts).toEqual({ active: 0, backoff: 1, unschedulable: 0, gated: 0 });
  queue.fail(pop(queue, 1_000), fit, 1_000);
  expect(queue.wake({ type: 'pod-freed', freed: pod('x') }, 10_000)).toBe(1);
  expect(queue.counts.active).toBe(1);
});

test('wakes every pod that had no node at all by the first node', () => {
  const state = new ClusterState();
  const queue = queueOf(pod('a'), pod('b'));
  for (const next of [pop(queue, 5), pop(queue, 5)]) queue.fail(next, new Set(), 5);
  expect(queue.wake({ type: 'node-added', node: state.setNode(nodeFixture({ name: 'n' })) }, 60_000)).toBe(2);
});

test('tries an unschedulable pod again after five minutes whatever happened', () => {
  const queue = queueOf(pod('a'));
  queue.fail(pop(queue, 0), fit, 0);
  queue.flushUnschedulable(299_999);
  expect(queue.counts.unschedulable).toBe(1);
  queue.flushUnschedulable(300_000);
  expect(queue.counts.active).toBe(1);
});

test('holds gated pods until their gates are gone', () => {
  const gated = podFixture({ name: 'a', spec: { schedulingGates: [{ name: 'g' }] } });
  const queue = queueOf(createPodInfo(gated));
  expect(queue.counts.gated).toBe(1);
  expect(queue.pop(1)).toBeUndefined();
  queue.update(createPodInfo({ ...gated, spec: { ...gated.spec, schedulingGates: [] } }), true, 2);
  expect(pop(queue, 3).info.pod.metadata.name).toBe('a');
});

test('forgets a pod deleted while it waits or is decided on, and takes a new one of its name', () => {
  const queue = queueOf(pod('a'));
  const first = pop(queue, 0);
  queue.delete('default/a');
  queue.fail(first, 'error', 1);
  expect(queue.counts).toEqual({ active: 0, backoff: 0, unschedulable: 0, gated: 0 });
  queue.add({ ...pod('a'), uid: 'second' }, 2);
  expect(pop(queue, 2).info.uid).toBe('second');
});

test('does not move a pod for a change of its status, and uses the newest of it', () => {
  const queue = queueOf(pod('a'));
  queue.fail(pop(queue, 0), fit, 0);
  queue.update(pod('a', 0, '2'), false, 60_000);
  expect(queue.counts.unschedulable).toBe(1);
  queue.update(pod('a', 0, '500m'), true, 60_000);
  expect(pop(queue, 60_000).info.requests.cpuMilli).toBe(500);
});

test('wakes pods when what stood in their way no longer counts', () => {
  const state = new ClusterState();
  const node = state.setNode(nodeFixture({ name: 'n', labels: { zone: 'a' } }));
  const labelSelector = { matchLabels: { app: 'x' } };
  const constraint = { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule', labelSelector };
  const x = { labels: { app: 'x' } };
  const spread = podFixture({
    ...x,
    name: 'spread',
    spec: { topologySpreadConstraints: [{ ...constraint, nodeTaintsPolicy: 'Honor' }] },
  });
  const required = [{ topologyKey: 'zone', labelSelector }];
  const group = podFixture({
    ...x,
    name: 'group',
    spec: { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } },
  });
  const queue = queueOf(createPodInfo(spread), createPodInfo(group));
  queue.fail(pop(queue, 5), new Set(['PodTopologySpread']), 5);
  queue.fail(pop(queue, 5), new Set(['InterPodAffinity']), 5);
  // The emptiest zone may be out of the count now.
  expect(queue.wake({ type: 'node-updated', node, changes: new Set(['taints']) }, 10)).toBe(1);
  expect(queue.get('default/spread')?.queue).toBe('backoff');
  expect(queue.wake({ type: 'pod-freed', freed: createPodInfo(podFixture({ name: 'stranger' })) }, 10)).toBe(0);
  // The last of a group leaves: another may be the first, wherever it likes.
  expect(queue.wake({ type: 'pod-freed', freed: createPodInfo(podFixture({ ...x, name: 'last' })) }, 10)).toBe(1);
});

test('does not keep deleted pods while nobody takes pods from it', () => {
  const push = vi.spyOn(Heap.prototype, 'push');
  const queue = queueOf(pod('stays'));
  for (let i = 0; i < 1_000; i++) {
    const info = pod(`p${i}`);
    queue.add(info, i);
    queue.delete(info.key);
  }
  expect((push.mock.contexts[0] as Heap<unknown>).size).toBeLessThan(200);
  push.mockRestore();
  expect(pop(queue, 1_000).info.pod.metadata.name).toBe('stays');
});
