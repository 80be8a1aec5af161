import type { Deployment, Event, Job, Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { OwnerTree, RequestLog, createTimeline } from '@wherry/client/trace';
import { expect, test } from 'vitest';
import { formatTraceStep, plainText, formatTraceStepJson } from './format-step.ts';

const at = (second: number): string => `2026-11-04T10:00:${String(second).padStart(2, '0')}Z`;
const now = Date.parse('2026-11-04T10:01:00Z');

function meta(name: string, second: number, owner?: KubeObject): KubeObject['metadata'] {
  const references = owner && [
    {
      apiVersion: 'v1',
      kind: owner.kind ?? '',
      name: owner.metadata.name,
      uid: owner.metadata.uid ?? '',
      controller: true,
    },
  ];
  const metadata = { name, namespace: 'default', uid: `uid-${name}`, creationTimestamp: at(second) };
  return references === undefined ? metadata : { ...metadata, ownerReferences: references };
}

const deployment: Deployment = {
  kind: 'Deployment',
  metadata: {
    ...meta('web', 1),
    managedFields: [
      { manager: 'kubectl-create', operation: 'Update', time: at(1), fieldsV1: { 'f:spec': { 'f:template': {} } } },
      { manager: 'kubectl', subresource: 'scale', time: at(20), fieldsV1: { 'f:spec': { 'f:replicas': {} } } },
      { manager: 'controllers', time: at(3), fieldsV1: { 'f:metadata': { 'f:annotations': {} } } },
      { manager: 'controllers', subresource: 'status', time: at(30), fieldsV1: { 'f:status': {} } },
    ],
  },
  spec: { selector: {}, template: { metadata: { name: '' }, spec: { containers: [] } } },
  status: { conditions: [{ type: 'Available', status: 'True', lastTransitionTime: at(4) }] },
};
const set: KubeObject = { kind: 'ReplicaSet', metadata: meta('web-1', 1, deployment) };
const pod = (name: string, second: number): Pod => ({
  kind: 'Pod',
  metadata: meta(name, second, set),
  spec: { nodeName: 'node-0', containers: [] },
  status: {
    startTime: at(second),
    conditions: [
      { type: 'PodScheduled', status: 'True', lastTransitionTime: at(second) },
      { type: 'Ready', status: 'True', lastTransitionTime: at(second + 3) },
    ],
    containerStatuses: [
      {
        name: 'app',
        ready: true,
        restartCount: 0,
        image: '',
        imageID: '',
        state: { running: { startedAt: at(second + 2) } },
      },
    ],
  },
});

function storyOf(kind: string, name: string, objects: readonly KubeObject[], events: readonly Event[] = []): string[] {
  const family = new OwnerTree(kind, name);
  for (const object of objects) family.see(object, now);
  for (const event of events) family.report(event, now);
  return createTimeline(family.steps(new RequestLog(), now)).map((step) =>
    formatTraceStep(step, { withDate: false }).trimEnd(),
  );
}

test('the story of a Deployment is in order, also for steps of the same second and objects that arrive before their owners', () => {
  expect(storyOf('Deployment', 'web', [pod('web-1-a', 1), pod('web-1-b', 20), set, deployment])).toEqual([
    '10:00:01               kubectl-create created Deployment web.',
    '10:00:01      <1s      The Deployment controller created ReplicaSet web-1.',
    '10:00:01      <1s      The ReplicaSet controller created Pod web-1-a.',
    '10:00:01      <1s      default-scheduler assigned Pod web-1-a to node-0.',
    '10:00:03      2s       Container app of Pod web-1-a started.',
    '10:00:04      1s       Pod web-1-a is ready.',
    '10:00:04      <1s      Deployment web is available.',
    '10:00:20               kubectl last changed Deployment web and manages spec.replicas.',
    '10:00:20      19s      The ReplicaSet controller created Pod web-1-b.',
    '10:00:20      <1s      default-scheduler assigned Pod web-1-b to node-0.',
    '10:00:22      2s       Container app of Pod web-1-b started.',
    '10:00:23      1s       Pod web-1-b is ready.',
  ]);
});

test('a component that changed an object within its first second is not shown as its creator', () => {
  const entry = (manager: string, field: string) => ({ manager, time: at(1), fieldsV1: { [`f:${field}`]: {} } });
  const created = (...managedFields: ReturnType<typeof entry>[]): string | undefined =>
    storyOf('Node', 'n', [{ kind: 'Node', metadata: { ...meta('n', 1), managedFields } }])[0]?.slice(23);
  const controller = entry('kube-controller-manager', 'spec');
  expect(created(controller, entry('kubectl-create', 'spec'))).toBe('kubectl-create created Node n.');
  expect(created(entry('controllers', 'metadata'), entry('admin', 'spec'))).toBe('admin created Node n.');
  expect(created(controller, entry('kubelet', 'metadata'))).toBe('Node n was created.');
  expect(created(entry('kubelet', 'metadata'))).toBe('kubelet created Node n.');
});

test('objects of other owners are not part of the story', () => {
  const other: KubeObject = { kind: 'ReplicaSet', metadata: meta('api-1', 1) };
  expect(
    storyOf('ReplicaSet', 'web-1', [other, { ...pod('api-1-a', 1), metadata: meta('api-1-a', 1, other) }, set]),
  ).toEqual(['10:00:01               The Deployment controller created ReplicaSet web-1.']);
});

test('containers that end and start again are in order', () => {
  const crashing = pod('web-1-a', 1);
  const terminated = { exitCode: 137, reason: 'OOMKilled', startedAt: at(1), finishedAt: at(2) };
  crashing.status!.containerStatuses![0] = {
    ...crashing.status!.containerStatuses![0]!,
    restartCount: 1,
    lastState: { terminated },
    state: { running: { startedAt: at(2) } },
  };
  expect(storyOf('Pod', 'web-1-a', [crashing]).slice(2)).toEqual([
    '10:00:02               Container app of Pod web-1-a exited with code 137 (OOMKilled).',
    '10:00:02      <1s      Container app of Pod web-1-a started again.',
    '10:00:04      2s       Pod web-1-a is ready.',
  ]);
});

test('a Job is complete after its pod', () => {
  const job: Job = {
    kind: 'Job',
    metadata: meta('report', 1),
    spec: { template: { metadata: { name: '' }, spec: { containers: [] } } },
    status: { conditions: [{ type: 'Complete', status: 'True', lastTransitionTime: at(9) }] },
  };
  const worker = { ...pod('report-a', 1), metadata: meta('report-a', 1, job) };
  expect(storyOf('Job', 'report', [worker, job]).at(-1)).toBe('10:00:09      5s       Job report is complete.');
});

const event = (reason: string, message: string, count = 1): Event => ({
  metadata: { name: 'e', namespace: 'default', uid: `${reason} ${count}` },
  involvedObject: { kind: 'Pod', name: 'web-1-a', namespace: 'default', uid: 'uid-web-1-a' },
  type: reason === 'BackOff' ? 'Warning' : 'Normal',
  reason,
  message,
  count,
  lastTimestamp: at(5),
  source: { component: 'kubelet' },
  reportingComponent: '',
  reportingInstance: '',
});

test('events are told, except those that repeat what objects show', () => {
  const events = [event('Started', 'Started container'), event('BackOff', 'Back-off restarting', 3)];
  expect(storyOf('Pod', 'web-1-a', [pod('web-1-a', 1)], events).slice(4)).toEqual([
    '10:00:05               kubelet reported 3 times for Pod web-1-a: Back-off restarting.',
  ]);
});

test('text from the cluster cannot control the terminal, and lines have at most 120 columns', () => {
  const message = `\u001b[31mred\u009b2J\r\n\u202enext ${'x'.repeat(300)}`;
  const lines = storyOf('Pod', 'web-1-a', [pod('web-1-a', 1)], [event('BackOff', message)])
    .slice(4)
    .join('')
    .split('\n');
  expect(lines[0]).toContain('\\u{1b}[31mred\\u{9b}2J \\u{202e}next');
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(120);
  expect(lines.join('').match(/x{2,}/g)?.join('')).toHaveLength(300);
  expect(plainText('a\tb\u0000')).toBe('a b\\u{0}');
  const family = new OwnerTree('Pod', 'web-1-a');
  family.see(pod('web-1-a', 1), now);
  family.report(event('BackOff', message), now);
  const json = createTimeline(family.steps(new RequestLog(), now)).map(formatTraceStepJson);
  expect(json.join('')).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/);
  expect(JSON.parse(json.at(-1)!)).toMatchObject({ message: expect.stringContaining(message) as unknown });
});

test('the request that wrote a step gives its exact time, its sender and the event before it', () => {
  const log = new RequestLog();
  const controller = { user: 'controllers', userAgent: 'kube-controller-manager' };
  const [created, seen] = ['2026-11-04T10:00:01.250000Z', '2026-11-04T10:00:01.244000Z'];
  log.add({ type: 'EVENT', ...controller, time: seen, kind: 'Deployment', name: 'web', uid: 'uid-web' });
  log.add({
    type: 'REQUEST',
    ...controller,
    verb: 'create',
    time: created,
    endTime: '2026-11-04T10:00:01.260000Z',
    uid: 'uid-web-1',
    resourceVersion: '7',
    owners: [{ kind: 'Deployment', name: 'web', uid: 'uid-web' }],
  });
  const family = new OwnerTree('ReplicaSet', 'web-1');
  family.see({ ...set, metadata: { ...set.metadata, resourceVersion: '7' } }, now);
  const [step] = createTimeline(family.steps(log, now));
  expect(step).toMatchObject({ user: 'controllers', isExact: true });
  expect(formatTraceStep(step!, { withDate: true })).toBe(
    '2026-11-04 10:00:01.260           The Deployment controller created ReplicaSet web-1 (reacted in 6ms).\n',
  );
});

test('a deleted object leaves the family with a last step', () => {
  const family = new OwnerTree('Deployment', 'web');
  family.see(deployment, now);
  family.see(set, now);
  family.lose(set, now);
  expect(family.below).toEqual([]);
  expect(createTimeline(family.steps(new RequestLog(), now)).at(-1)?.message).toBe('ReplicaSet web-1 was deleted');
  expect(family.isGone).toBe(false);
  family.lose(deployment, now);
  expect(family.isGone).toBe(true);
});
