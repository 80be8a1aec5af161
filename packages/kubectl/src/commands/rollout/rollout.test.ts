import { describe, expect, test } from 'vitest';
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '@wherry/api';
import { podTemplateOfReplicaSet } from '../../resources/pods.ts';
import {
  annotationsAfterUndo,
  formatRolloutHistory,
  deploymentRevisionsOf,
  deploymentRevisionForUndo,
} from './history.ts';
import { daemonSetRolloutStatus, deploymentRolloutStatus, statefulSetRolloutStatus } from './status.ts';

function deployment(status: object, more: { generation?: number; replicas?: number } = {}): Deployment {
  const { generation = 2, replicas = 3 } = more;
  return {
    metadata: { name: 'web', uid: 'd', generation },
    spec: { replicas },
    status: { observedGeneration: 2, ...status },
  } as unknown as Deployment;
}

describe('rollout status', () => {
  test.each([
    [{}, { generation: 3 }, 'Waiting for deployment spec update to be observed...\n', false],
    [
      { updatedReplicas: 1, replicas: 3 },
      {},
      'Waiting for deployment "web" rollout to finish: 1 out of 3 new replicas have been updated...\n',
      false,
    ],
    [
      { updatedReplicas: 3, replicas: 5 },
      {},
      'Waiting for deployment "web" rollout to finish: 2 old replicas are pending termination...\n',
      false,
    ],
    [
      { updatedReplicas: 3, replicas: 3, availableReplicas: 2 },
      {},
      'Waiting for deployment "web" rollout to finish: 2 of 3 updated replicas are available...\n',
      false,
    ],
    [{ updatedReplicas: 3, replicas: 3, availableReplicas: 3 }, {}, 'deployment "web" successfully rolled out\n', true],
    [{}, { replicas: 0 }, 'deployment "web" successfully rolled out\n', true],
  ])('%j %j', (status, more, message, done) => {
    expect(deploymentRolloutStatus(deployment(status, more))).toEqual({ message, done });
  });
  test('an exceeded deadline and another revision are errors', () => {
    const conditions = [{ type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' }];
    expect(deploymentRolloutStatus(deployment({ conditions })).error).toBe(
      'deployment "web" exceeded its progress deadline',
    );
    expect(deploymentRolloutStatus(deployment({}), 4).error).toBe(
      'desired revision (4) is different from the running revision (0)',
    );
  });
});

function replicaSet(revision: number, owner = 'd', annotations: Record<string, string> = {}): ReplicaSet {
  return {
    metadata: {
      name: `web-${revision}`,
      annotations: { 'deployment.kubernetes.io/revision': String(revision), ...annotations },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: owner, controller: true }],
    },
    spec: { template: { metadata: { labels: { app: 'web', 'pod-template-hash': 'h' } }, spec: { containers: [] } } },
  } as unknown as ReplicaSet;
}

describe('rollout history', () => {
  const sets = [replicaSet(10, 'd', { 'kubernetes.io/change-cause': 'why' }), replicaSet(9), replicaSet(3, 'other')];
  const revisions = deploymentRevisionsOf(deployment({}), sets);

  test('contains the ReplicaSets of the Deployment, sorted by revision', () => {
    expect(formatRolloutHistory(revisions)).toBe('REVISION  CHANGE-CAUSE\n9         <none>\n10        why\n\n');
    expect(formatRolloutHistory([])).toBe('No rollout history found.\n');
  });
  test('restores the previous or the requested revision', () => {
    expect(deploymentRevisionForUndo(deployment({}), revisions, 0).revision).toBe(9);
    expect(deploymentRevisionForUndo(deployment({}), revisions, 10).revision).toBe(10);
    expect(() => deploymentRevisionForUndo(deployment({}), revisions, 3)).toThrow(
      'unable to find specified revision 3 in history',
    );
    expect(() => deploymentRevisionForUndo(deployment({}), revisions.slice(1), 0)).toThrow(
      'no rollout history found for deployment "web"',
    );
  });
  test('a restored template has no pod-template-hash label', () => {
    expect(podTemplateOfReplicaSet(replicaSet(1)).metadata?.labels).toEqual({ app: 'web' });
  });
  test('annotations are restored from the revision, except for those of the controller', () => {
    const live = {
      metadata: { annotations: { 'deployment.kubernetes.io/revision': '7', gone: 'x' } },
    } as unknown as Deployment;
    expect(annotationsAfterUndo(live, replicaSet(6, 'd', { back: 'y' }))).toEqual({
      'deployment.kubernetes.io/revision': '7',
      back: 'y',
    });
  });
});

const rolling = { type: 'RollingUpdate' };

test('the rollout of a DaemonSet is complete when every node has an updated, available pod', () => {
  const status = { observedGeneration: 1, desiredNumberScheduled: 2, updatedNumberScheduled: 1, numberAvailable: 1 };
  const daemonSet = { metadata: { name: 'd', generation: 1 }, spec: { updateStrategy: rolling }, status };
  const message = (more: object) =>
    daemonSetRolloutStatus({ ...daemonSet, status: { ...status, ...more } } as unknown as DaemonSet);
  expect(message({}).message).toContain('1 out of 2 new pods have been updated...');
  expect(message({ updatedNumberScheduled: 2 }).message).toContain('1 of 2 updated pods are available...');
  expect(message({ updatedNumberScheduled: 2, numberAvailable: 2 })).toEqual({
    message: 'daemon set "d" successfully rolled out\n',
    done: true,
  });
});

test('the rollout of a StatefulSet with a partition is complete when the pods above it are updated', () => {
  const status = { observedGeneration: 1, readyReplicas: 3, updatedReplicas: 0 };
  const strategy = { ...rolling, rollingUpdate: { partition: 2 } };
  const statefulSet = {
    metadata: { name: 's', generation: 1 },
    spec: { replicas: 3, updateStrategy: strategy },
    status,
  };
  const message = (more: object) =>
    statefulSetRolloutStatus({ ...statefulSet, status: { ...status, ...more } } as unknown as StatefulSet);
  expect(message({ readyReplicas: 1 }).message).toBe('Waiting for 2 pods to be ready...\n');
  expect(message({})).toMatchObject({ done: false });
  expect(message({ updatedReplicas: 1 })).toMatchObject({ done: true });
});
