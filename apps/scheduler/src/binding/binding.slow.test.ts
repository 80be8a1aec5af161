import { conflict, notFound, statusError, timeout } from '@wherry/apimachinery';
import { declaredNodeFeatures, type Pod } from '@wherry/api';
import { createLogger, type Logger } from '@wherry/daemon';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { nodeFixture, podFixture } from '../testing/pod-fixture.ts';
import { createDefaultProfiles } from '../testing/default-profile.ts';
import { Scheduler } from '../scheduler.ts';

/** Outcomes of the bindings to come; a binding without one waits. */
let outcomes: (Error | 'bound')[];
let calls: string[];
/** Evictions wait for it. */
let evicted: Promise<void>;
/** Writes of conditions wait for it. */
let marked: Promise<void>;
/** The message of the last condition. */
let lastMessage: string;
let log: Logger;
let scheduler: Scheduler;
let stop: AbortController;
let running: Promise<void>;

beforeEach(() => {
  outcomes = [];
  calls = [];
  evicted = Promise.resolve();
  marked = Promise.resolve();
  log = createLogger('test');
  log.level = 'silent';
  const bind = async (pod: Pod, nodeName: string, signal: AbortSignal): Promise<void> => {
    calls.push(`bind ${pod.metadata.name} ${nodeName}`);
    const outcome = outcomes.shift();
    if (outcome instanceof Error) throw outcome;
    if (outcome === undefined)
      await new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
  };
  scheduler = new Scheduler({
    profiles: createDefaultProfiles((info, nodeName, signal) => bind(info.pod, nodeName, signal)),
    write: {
      bind,
      async markUnscheduled(pod, { reason, message, nominatedNodeName }) {
        lastMessage = message;
        calls.push([`mark ${pod.metadata.name} ${reason}`, nominatedNodeName ?? []].flat().join(' '));
        await marked;
      },
      async withdrawNomination(pod) {
        calls.push(`withdraw ${pod.metadata.name}`);
      },
      async preempt(victim) {
        calls.push(`preempt ${victim.metadata.name}`);
        await evicted;
      },
    },
    recorder: {
      event: (object, _type, reason) =>
        void calls.push(`${reason} ${'metadata' in object ? object.metadata.name : ''}`),
    },
    metrics: {
      attempted: (result) => void calls.push(result),
      bound: () => undefined,
      decided: () => undefined,
      searchedVictims: () => undefined,
      queued: () => undefined,
      stopwatch: () => ({ lap: () => undefined }),
    },
    log,
  });
  stop = new AbortController();
  running = scheduler.run(stop.signal);
  scheduler.changes.setNode(undefined, nodeFixture({ name: 'n', cpu: 1 }));
});
afterEach(async () => {
  stop.abort();
  await running;
});

test('takes back what a failed binding had assumed, says so, and tries again after a pause', async () => {
  outcomes = [conflict({ group: '', resource: 'pods' }, 'a', 'no'), 'bound'];
  scheduler.changes.setPod(undefined, podFixture({ name: 'a', cpu: '1' }));
  await eventually(() => calls.includes('error'));
  expect(scheduler.state.node('n')?.pods.size).toBe(0);
  expect(scheduler.queue.counts.backoff).toBe(1);
  await eventually(() => calls.includes('Scheduled a'));
  expect(calls).toEqual([
    'bind a n',
    'error',
    'FailedScheduling a',
    'mark a SchedulerError',
    'bind a n',
    'scheduled',
    'Scheduled a',
  ]);
  expect(scheduler.state.isAssumed('default/a')).toBe(true);
});

test('does not wait for a binding to decide on the next pod, which sees the first one assumed', async () => {
  outcomes = [];
  scheduler.changes.setPod(undefined, podFixture({ name: 'a', cpu: '600m' }));
  scheduler.changes.setPod(undefined, podFixture({ name: 'b', cpu: '600m' }));
  await eventually(() => calls.includes('FailedScheduling b'));
  await eventually(() => calls.length === 4);
  expect(calls.toSorted((a, b) => a.localeCompare(b))).toEqual([
    'bind a n',
    'FailedScheduling b',
    'mark b Unschedulable',
    'unschedulable',
  ]);
});

test('keeps a pod that restarts all its containers waiting until a node declares that feature', async () => {
  const pod = podFixture({ name: 'a' });
  pod.spec.containers = [{ name: 'app', restartPolicyRules: [{ action: 'RestartAllContainers' }] }];
  scheduler.changes.setPod(undefined, pod);
  await eventually(() => calls.length > 0);
  expect(calls[0]).toBe('unschedulable');
  const node = nodeFixture({ name: 'n', cpu: 1 });
  scheduler.changes.setNode(node, { ...node, status: { ...node.status, declaredFeatures: [...declaredNodeFeatures] } });
  await eventually(() => calls.includes('bind a n'));
});

test('gives the room of a pod that is gone before it is bound to the next one', async () => {
  outcomes = [notFound({ group: '', resource: 'pods' }, 'a')];
  scheduler.changes.setPod(undefined, podFixture({ name: 'a', cpu: '600m' }));
  scheduler.changes.setPod(undefined, podFixture({ name: 'b', cpu: '600m' }));
  await eventually(() => calls.includes('bind b n'));
  expect(calls).not.toContain('mark a SchedulerError');
  expect(scheduler.queue.get('default/a')).toBeUndefined();
});

test('confirms an assumed pod when the apiserver says so, and frees its node when it ends', async () => {
  outcomes = ['bound'];
  const pod = podFixture({ name: 'a', cpu: '1' });
  scheduler.changes.setPod(undefined, pod);
  await eventually(() => calls.includes('Scheduled a'));
  const placed = { ...pod, spec: { ...pod.spec, nodeName: 'n' } };
  scheduler.changes.setPod(pod, placed);
  expect(scheduler.state.isAssumed('default/a')).toBe(false);
  expect(scheduler.state.node('n')?.requested.cpuMilli).toBe(1_000);
  scheduler.changes.setPod(placed, { ...placed, status: { phase: 'Succeeded' } });
  expect(scheduler.state.node('n')?.requested.cpuMilli).toBe(0);
});

test('wakes a waiting pod when another is resized to less', async () => {
  const big = podFixture({ name: 'big', cpu: '900m', on: 'n' });
  scheduler.changes.setPod(undefined, big);
  scheduler.changes.setPod(undefined, podFixture({ name: 'a', cpu: '600m' }));
  await eventually(() => calls.includes('FailedScheduling a'));
  scheduler.changes.setPod(big, podFixture({ name: 'big', cpu: '100m', on: 'n' }));
  await eventually(() => calls.includes('bind a n'));
});

test('frees the place of a binding that a stop has cut off, after another leader has worked', async () => {
  scheduler.changes.setPod(undefined, podFixture({ name: 'a', cpu: '1' }));
  await eventually(() => calls.includes('bind a n'));
  stop.abort();
  await running;
  scheduler.forgetUnconfirmed();
  expect(scheduler.state.node('n')?.pods.size).toBe(0);
});

test('goes on when it is run again after a stop, with the pods whose binding the stop had cut off', async () => {
  scheduler.changes.setPod(undefined, podFixture({ name: 'a', cpu: '1' }));
  await eventually(() => calls.includes('bind a n'));
  stop.abort();
  await running;
  // The binding may have been committed, so the pod keeps its place.
  expect(scheduler.state.node('n')?.pods.size).toBe(1);
  outcomes = ['bound'];
  stop = new AbortController();
  running = scheduler.run(stop.signal);
  await eventually(() => calls.includes('Scheduled a'));
});

test('gives the room that others had to make to the pod that they made it for', async () => {
  const low = podFixture({ name: 'low', cpu: '1', on: 'n' });
  scheduler.changes.setPod(undefined, low);
  scheduler.changes.setPod(undefined, podFixture({ name: 'vip', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.includes('Preempted low'));
  expect(calls).toContain('mark vip Unschedulable n');
  // Waits as long as vip, and would fit as well.
  scheduler.changes.setPod(undefined, podFixture({ name: 'other', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.includes('FailedScheduling other'));
  outcomes = ['bound'];
  scheduler.changes.removePod(low);
  await eventually(() => calls.includes('Scheduled vip'));
  expect(calls).not.toContain('bind other n');
});

test('looks for no other victims while the first ones are leaving', async () => {
  const told = Promise.withResolvers<void>();
  evicted = told.promise;
  const low = ['a', 'b'].map((name) => podFixture({ name, cpu: '500m', on: 'n' }));
  for (const pod of low) scheduler.changes.setPod(undefined, pod);
  scheduler.changes.setPod(undefined, podFixture({ name: 'vip', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.includes('preempt b'));
  scheduler.changes.setNode(undefined, nodeFixture({ name: 'm', cpu: 1 }));
  scheduler.changes.setPod(undefined, podFixture({ name: 'c', cpu: '1', on: 'm' }));
  scheduler.changes.removePod(podFixture({ name: 'a', on: 'n' }));
  await eventually(() => calls.filter((call) => call === 'FailedScheduling vip').length === 2);
  told.resolve();
  outcomes = ['bound'];
  scheduler.changes.removePod(podFixture({ name: 'b', on: 'n' }));
  await eventually(() => calls.includes('Scheduled vip'));
  expect(calls).toContain('bind vip n');
  expect(calls.filter((call) => call.startsWith('preempt'))).toEqual(['preempt a', 'preempt b']);
});

test('tries a pod again when a victim would not leave', async () => {
  evicted = Promise.reject(new Error('no'));
  evicted.catch(() => undefined);
  scheduler.changes.setPod(undefined, podFixture({ name: 'low', cpu: '1', on: 'n' }));
  scheduler.changes.setPod(undefined, podFixture({ name: 'vip', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.filter((call) => call === 'preempt low').length === 2);
  expect(calls).not.toContain('Preempted low');
});

test('takes the room back from a lesser pod that it was made for', async () => {
  scheduler.changes.setPod(undefined, podFixture({ name: 'low', cpu: '1', on: 'n' }));
  scheduler.changes.setPod(undefined, podFixture({ name: 'mid', cpu: '1', spec: { priority: 5 } }));
  await eventually(() => calls.includes('mark mid Unschedulable n'));
  scheduler.changes.setPod(undefined, podFixture({ name: 'vip', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.includes('withdraw mid'));
  expect(scheduler.state.nominations.nodeOf('default/mid')).toBeUndefined();
  expect(scheduler.state.nominations.nodeOf('default/vip')).toBe('n');
});

test('keeps the room of a binding with an unknown outcome until the watch reports its result', async () => {
  outcomes = [timeout('late'), timeout('late')];
  const [a, b] = [podFixture({ name: 'a', cpu: '500m' }), podFixture({ name: 'b', cpu: '500m' })];
  // Without a time that passes, no backoff ends.
  using _now = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  for (const pod of [a, b]) scheduler.changes.setPod(undefined, pod);
  await eventually(() => calls.includes('FailedScheduling b'));
  expect(scheduler.state.node('n')?.pods.size).toBe(2);
  scheduler.changes.setPod(a, { ...a, spec: { ...a.spec, nodeName: 'n' } });
  scheduler.changes.removePod(b);
  expect(scheduler.state.node('n')?.pods.size).toBe(1);
  expect(calls.filter((call) => /^(mark|Scheduled)/.test(call))).toEqual(['Scheduled a']);
});

test('reports two unschedulable pods at a time, and binds and nominates other pods meanwhile', async () => {
  const endWrites = await rejectWithSlowWrites(200);
  scheduler.changes.setPod(undefined, podFixture({ name: 'low', cpu: '1' }));
  await eventually(() => calls.includes('bind low n'));
  scheduler.changes.setPod(undefined, podFixture({ name: 'vip', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.includes('mark vip Unschedulable n'));
  expect([countOf('mark big'), countOf('FailedScheduling big')]).toEqual([2, 2]);
  endWrites();
  await eventually(() => countOf('mark big') === 200 && countOf('FailedScheduling big') === 200);
});

test('binds a pod after its running report, and drops its waiting one', async () => {
  const endWrites = await rejectWithSlowWrites(3);
  outcomes = ['bound', 'bound', 'bound'];
  scheduler.changes.setNode(undefined, nodeFixture({ name: 'm', cpu: 6 }));
  await eventually(() => scheduler.state.node('m')?.pods.size === 3 && countOf('Scheduled') > 0);
  expect(countOf('bind')).toBe(1);
  endWrites();
  await eventually(() => scheduler.isIdle);
  expect([countOf('bind'), countOf('mark')]).toEqual([3, 2]);
});

test('names the node of a preemption, and binds the pod only after this report is written', async () => {
  const write = Promise.withResolvers<void>();
  marked = write.promise;
  outcomes = ['bound', 'bound'];
  const low = podFixture({ name: 'low', cpu: '1', on: 'n' });
  scheduler.changes.setPod(undefined, low);
  scheduler.changes.setPod(undefined, podFixture({ name: 'vip', cpu: '1', spec: { priority: 10 } }));
  await eventually(() => calls.includes('Preempted low'));
  scheduler.changes.removePod(low);
  await eventually(() => scheduler.state.isAssumed('default/vip'));
  scheduler.changes.setPod(undefined, podFixture({ name: 'later' }));
  await eventually(() => calls.includes('Scheduled later'));
  write.resolve();
  expect(calls).not.toContain('bind vip n');
  await eventually(() => calls.includes('Scheduled vip'));
  expect(lastMessage).toBe(
    '0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n, preempting 1 victims',
  );
});

test('writes no report after a stop, and those of the remaining pods when it runs again', async () => {
  const endWrites = await rejectWithSlowWrites(4);
  stop.abort();
  endWrites();
  await running;
  expect(countOf('mark')).toBe(2);
  const waiting = ['big-0', 'big-1', 'big-2'].find((name) => countOf(`mark ${name}`) === 0)!;
  scheduler.changes.removePod(podFixture({ name: waiting }));
  stop = new AbortController();
  running = scheduler.run(stop.signal);
  await eventually(() => scheduler.isIdle);
  expect(countOf('mark')).toBe(3);
});

/** Adds pods that are too big for the node. The writes of their conditions last until the returned function is called. */
async function rejectWithSlowWrites(count: number): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  marked = promise;
  for (let n = 0; n < count; n++) scheduler.changes.setPod(undefined, podFixture({ name: `big-${n}`, cpu: '2' }));
  await eventually(() => countOf('unschedulable') === count);
  return resolve;
}

function countOf(prefix: string): number {
  return calls.filter((call) => call.startsWith(prefix)).length;
}

test.for([
  { cause: 'NamespaceTerminating', warnings: 0 },
  { cause: 'FieldValueForbidden', warnings: 1 },
])('a binding that is refused with $cause logs $warnings warnings', async ({ cause, warnings }) => {
  const warn = vi.spyOn(log, 'warn');
  outcomes.push(statusError(403, 'Forbidden', 'refused', { causes: [{ reason: cause, message: 'refused' }] }));
  scheduler.changes.setPod(undefined, podFixture({ name: 'p' }));
  await eventually(() => expect(calls).toContain('error'));
  expect(warn).toHaveBeenCalledTimes(warnings);
});
