import { addOnNames, type Deployment, type Node, type Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { reconcileRedundancy, type RedundancyView } from './reconcile.ts';

const readiness = (status: string) => ({ conditions: [{ type: 'Ready', status }] });
const node = (name: string, spec = {}, ready = 'True') =>
  ({ metadata: { name }, spec, status: readiness(ready) }) as Node;
const podOn = (nodeName: string, ready = 'True') =>
  ({ metadata: { name: `on-${nodeName}` }, spec: { nodeName }, status: readiness(ready) }) as Pod;

function viewOf(pods: Pod[], second = node('b'), manager: string = addOnNames.fieldManager): RedundancyView {
  const replicas = pods.length;
  const fieldsV1 = { 'f:spec': { 'f:replicas': {} } };
  const managedFields = [{ manager, operation: 'Apply', apiVersion: 'apps/v1', fieldsType: 'FieldsV1', fieldsV1 }];
  const deployment = {
    metadata: { name: 'dns', managedFields },
    spec: { replicas, template: { spec: {} } },
    status: { replicas, updatedReplicas: replicas },
  } as unknown as Deployment;
  return { deployment, nodes: [node('a'), second], pods, memory: undefined };
}

test('a second node brings a second replica, unless a user has set the number', () => {
  expect(reconcileRedundancy(viewOf([podOn('a')]), 0).patch).toMatchObject([{ patch: { spec: { replicas: 2 } } }]);
  expect(reconcileRedundancy(viewOf([podOn('a')], node('b'), 'kubectl'), 0)).toEqual({});
});

test.each([
  ['lost', node('b', {}, 'Unknown')],
  ['cordoned', node('b', { unschedulable: true })],
  ['tainted', node('b', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] })],
])('a %s node changes neither the number of pods nor their place', (_, second) => {
  expect(reconcileRedundancy(viewOf([podOn('a')], second), 0)).toEqual({});
  expect(reconcileRedundancy(viewOf([podOn('a'), podOn('a')], second), 0)).toEqual({});
});

test('no pod moves while another one is not ready, or during a rollout', () => {
  expect(reconcileRedundancy(viewOf([podOn('a', 'False'), podOn('a')]), 0)).toEqual({});
  const view = viewOf([podOn('a'), podOn('a')]);
  const deployment = { ...view.deployment, status: { replicas: 2, updatedReplicas: 1 } };
  expect(reconcileRedundancy({ ...view, deployment }, 0)).toEqual({});
});

test('a pod that returns to the same node is moved less and less often', () => {
  const view = viewOf([podOn('a'), podOn('a')]);
  const memory = reconcileRedundancy(view, 0).remember;
  expect(reconcileRedundancy({ ...view, memory }, 1_000)).toEqual({ remember: memory, requeueAfterMs: 9_000 });
  expect(reconcileRedundancy({ ...view, memory }, 10_000)).toMatchObject({
    delete: [{ name: 'on-a' }],
    remember: { delayMs: 20_000 },
  });
});

test('the pod of a deleted node goes before the scale-down', () => {
  const plan = reconcileRedundancy({ ...viewOf([podOn('a'), podOn('b')]), nodes: [node('a')] }, 0);
  expect(plan).toEqual({ delete: [expect.objectContaining({ name: 'on-b' })] });
});
