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
  expect(markPods([pod], createdMs + seconds * 1000).get('u')?.fault).toBe(fault);
});

test('the pods of an earlier template are old, and those of another workload are not', () => {
  const pod = (app: string, hash: string, second: number): Pod => ({
    metadata: {
      name: `${app}-${hash}-x`,
      uid: hash,
      creationTimestamp: `2026-01-01T10:00:0${second}Z`,
      labels: { 'pod-template-hash': hash },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: `${app}-${hash}`, uid: '' }],
    },
    spec,
  });
  const marks = markPods([pod('web', 'a', 1), pod('web', 'b', 2), pod('db', 'c', 0)], createdMs);
  expect([...marks.values()].map(({ isOld }) => isOld)).toEqual([true, false, false]);
});
