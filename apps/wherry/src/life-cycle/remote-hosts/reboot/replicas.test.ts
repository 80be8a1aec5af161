import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import type { Workloads } from './read-cluster.ts';
import { countReady, gatheredWorkloads, missingReplicas, servesElsewhere } from './replicas.ts';

const title = 'ReplicaSet default/web';

/** Each word is a pod: its node or `_`, then `?` if it is not ready, or `!` if it is terminating. */
function workloads(text: string, replicas = 2, kind = 'ReplicaSet'): Workloads {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name: 'web', uid: 'web', controller: true }];
  const pods = text.split(' ').map(([node, state], index): Pod => {
    const deletionTimestamp = state === '!' ? '2030-01-01T00:00:00Z' : undefined;
    return {
      metadata: { name: `web-${index}`, namespace: 'default', ownerReferences, deletionTimestamp },
      spec: { nodeName: node === '_' ? undefined : node, containers: [] },
      status: { conditions: [{ type: 'Ready', status: state === '?' ? 'False' : 'True' }] },
    };
  });
  const controller = { kind, metadata: { name: 'web', namespace: 'default' }, spec: { replicas } };
  return { pods, controllers: kind === 'ReplicaSet' ? [controller as never] : [] };
}

test('the ready pods of a workload are counted on all nodes, if the node has one of them', () => {
  expect(countReady(workloads('a b b? b!'), 'a')).toEqual({ [title]: 2 });
  expect(countReady(workloads('a? b'), 'a')).toEqual({});
  expect(countReady(workloads('a b', 2, 'Job'), 'a')).toEqual({});
});

test('a workload must have as many ready pods as before, also if their successors do not exist yet', () => {
  for (const text of ['b', 'b c?', 'a! b'])
    expect(missingReplicas(workloads(text), { [title]: 2 })).toEqual([`${title} has 1 of 2 pods ready`]);
  expect(missingReplicas(workloads('b c c?', 3), { [title]: 2 })).toEqual([]);
});

test('a workload that was scaled down or deleted is not waited for', () => {
  expect(missingReplicas(workloads('b', 1), { [title]: 2 })).toEqual([]);
  expect(missingReplicas({ pods: [], controllers: [] }, { [title]: 2 })).toEqual([]);
});

test('the pods of an operator are waited for', () => {
  expect(missingReplicas(workloads('b', 2, 'Cluster'), { 'Cluster default/web': 2 })).toHaveLength(1);
});

test('one pod moves first if all ready ones are on the node, and can move', () => {
  const together = workloads('a a');
  expect(gatheredWorkloads(together, 'a', [])).toEqual([{ title, first: together.pods[0] }]);
  expect(gatheredWorkloads(together, 'a', together.pods)).toEqual([]);
  for (const text of ['a', 'a a b', 'a _?']) expect(gatheredWorkloads(workloads(text), 'a', [])).toEqual([]);
});

test('the last ready pod stays until the one on another node is ready', () => {
  expect(gatheredWorkloads(workloads('a b?'), 'a', [])).toEqual([{ title, first: undefined }]);
  expect(servesElsewhere(workloads('a b?'), title, 'a')).toBe(false);
  expect(servesElsewhere(workloads('a b'), title, 'a')).toBe(true);
  expect(servesElsewhere(workloads('a b?', 1), title, 'a')).toBe(true);
});
