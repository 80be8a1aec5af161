import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { markPods } from './pod-marks.ts';

const creationTimestamp = '2026-01-01T10:00:00Z';
const createdMs = Date.parse(creationTimestamp);
const spec = { nodeName: 'node-1', containers: [] };
const container = (fields: object) => ({
  phase: 'Running',
  containerStatuses: [{ name: 'app', ready: false, ...fields }],
});

test.for([
  [container({ state: { waiting: { reason: 'CrashLoopBackOff' } } }), 1, 'CrashLoopBackOff'],
  [
    container({ state: { running: {} }, lastState: { terminated: { exitCode: 137, reason: 'OOMKilled' } } }),
    1,
    'OOMKilled',
  ],
  [container({ state: { waiting: { reason: 'ContainerCreating' } } }), 1, undefined],
  [container({ state: { running: {} } }), 1, undefined],
  [container({ state: { running: {} } }), 60, 'NotReady'],
  [
    { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] },
    1,
    'Unschedulable',
  ],
  [{ phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }, 60, undefined],
  [{ phase: 'Succeeded' }, 60, undefined],
] as const)('a pod with the status %j has after %i seconds the fault %s', ([status, seconds, fault]) => {
  const pod = { metadata: { name: 'web', uid: 'u', creationTimestamp }, spec, status } as Pod;
  expect(markPods([pod], [], createdMs + seconds * 1000).get('u')?.fault).toBe(fault);
});

test.for([
  ['ReplicaSet', (app: string, hash: string) => [`${app}-${hash}`, { 'pod-template-hash': hash }]],
  ['StatefulSet', (app: string, hash: string) => [app, { 'controller-revision-hash': `${app}-${hash}` }]],
  ['DaemonSet', (app: string, hash: string) => [app, { 'controller-revision-hash': hash }]],
] as const)(
  'the pods of a %s are old if their workload has pods of a later revision, whatever their age',
  ([kind, of]) => {
    const pod = (app: string, hash: string) => {
      const [name, labels] = of(app, hash);
      const ownerReferences = [{ apiVersion: 'apps/v1', kind, name, uid: '' }];
      return { metadata: { namespace: 'shop', uid: hash, creationTimestamp, labels, ownerReferences }, spec } as Pod;
    };
    const revision = (name: string, number: number) =>
      kind === 'ReplicaSet'
        ? {
            metadata: { namespace: 'shop', name, annotations: { 'deployment.kubernetes.io/revision': String(number) } },
          }
        : { metadata: { namespace: 'shop', name }, revision: number };
    const pods = [pod('web', 'a'), pod('web', 'b'), pod('web', 'unknown'), pod('db', 'c')];
    const revisions = [revision('web-a', 9), revision('web-b', 10), revision('db-c', 1), revision('db-d', 2)];
    const marks = markPods(pods, revisions as never, createdMs);
    expect([...marks.values()].map(({ isOld }) => isOld)).toEqual([true, false, false, false]);
  },
);
