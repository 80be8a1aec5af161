import {
  getCondition,
  type Deployment,
  type DeploymentCondition,
  type DeploymentStatus,
  type ReplicaSet,
} from '@wherry/api';
import { maxInt32, maxUnavailable } from './bounds.ts';
import { deploymentCondition, removeCondition, setCondition } from './conditions.ts';
import { sumReplicas, sumStatusReplicas } from './sets.ts';

/** Computes the numbers of pods and the condition Available, like upstream's calculateStatus. */
export function calculateStatus(
  deployment: Deployment,
  sets: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
  now: number,
): DeploymentStatus {
  const available = sumStatusReplicas(sets, 'availableReplicas');
  const enough = available >= (deployment.spec.replicas ?? 1) - maxUnavailable(deployment);
  const availability = enough
    ? deploymentCondition('Available', 'True', 'MinimumReplicasAvailable', 'Deployment has minimum availability.', now)
    : deploymentCondition(
        'Available',
        'False',
        'MinimumReplicasUnavailable',
        'Deployment does not have minimum availability.',
        now,
      );
  return {
    observedGeneration: deployment.metadata.generation,
    replicas: omitZero(sumStatusReplicas(sets, 'replicas')),
    updatedReplicas: omitZero(newSet?.status?.replicas ?? 0),
    readyReplicas: omitZero(sumStatusReplicas(sets, 'readyReplicas')),
    availableReplicas: omitZero(available),
    unavailableReplicas: omitZero(Math.min(Math.max(0, sumReplicas(sets) - available), maxInt32)),
    terminatingReplicas: sumStatusReplicas(sets, 'terminatingReplicas'),
    collisionCount: deployment.status?.collisionCount,
    conditions: setCondition(deployment.status?.conditions, availability),
  };
}

/** Adds the conditions Progressing and ReplicaFailure, like upstream's syncRolloutStatus. */
export function rolloutStatus(
  deployment: Deployment,
  sets: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
  now: number,
): DeploymentStatus {
  const status = calculateStatus(deployment, sets, newSet, now);
  const current = getCondition(deployment.status?.conditions, 'Progressing');
  let { conditions } = status;
  if (!hasProgressDeadline(deployment)) {
    conditions = removeCondition(conditions, 'Progressing');
  } else if (!(status.replicas === status.updatedReplicas && current?.reason === 'NewReplicaSetAvailable')) {
    conditions = progress(deployment, { ...status, conditions }, newSet, current, now);
  }
  const failure = replicaFailure(sets, newSet);
  conditions =
    failure === undefined ? removeCondition(conditions, 'ReplicaFailure') : setCondition(conditions, failure);
  return { ...status, conditions };
}

export function isDeploymentComplete(deployment: Deployment, status: DeploymentStatus | undefined): boolean {
  const replicas = deployment.spec.replicas ?? 1;
  return (
    (status?.updatedReplicas ?? 0) === replicas &&
    (status?.replicas ?? 0) === replicas &&
    (status?.availableReplicas ?? 0) === replicas &&
    (status?.observedGeneration ?? 0) >= (deployment.metadata.generation ?? 0)
  );
}

/**
 * Returns the time until the progress deadline must be checked. Undefined if the Deployment is complete or has no
 * deadline.
 */
export function progressDeadlineCheckMs(
  deployment: Deployment,
  status: DeploymentStatus,
  now: number,
): number | undefined {
  const current = getCondition(status.conditions, 'Progressing');
  if (!hasProgressDeadline(deployment) || current === undefined) return undefined;
  if (isDeploymentComplete(deployment, status) || current.reason === 'ProgressDeadlineExceeded') return undefined;
  return Math.max(0, deadline(deployment, current) - now) + 1000;
}

/** Whether the Deployment has a progress deadline. The largest 32-bit integer disables it. */
export function hasProgressDeadline(deployment: Deployment): boolean {
  const seconds = deployment.spec.progressDeadlineSeconds;
  return seconds !== undefined && seconds !== maxInt32;
}

/** Returns undefined for 0, because upstream's type omits zeros. */
function omitZero(count: number): number | undefined {
  return count === 0 ? undefined : count;
}

function progress(
  deployment: Deployment,
  status: DeploymentStatus,
  newSet: ReplicaSet | undefined,
  current: DeploymentCondition | undefined,
  now: number,
): DeploymentCondition[] {
  const subject =
    newSet === undefined ? `Deployment "${deployment.metadata.name}"` : `ReplicaSet "${newSet.metadata.name}"`;
  const { conditions } = status;
  if (isDeploymentComplete(deployment, status)) {
    const message = `${subject} has successfully progressed.`;
    return setCondition(conditions, deploymentCondition('Progressing', 'True', 'NewReplicaSetAvailable', message, now));
  }
  if (hasProgressed(deployment.status, status)) {
    const made = deploymentCondition('Progressing', 'True', 'ReplicaSetUpdated', `${subject} is progressing.`, now);
    // Each progress updates lastUpdateTime, at which the deadline starts, also if the reason is the same.
    const lastTransitionTime = current?.status === 'True' ? current.lastTransitionTime : made.lastTransitionTime;
    return [...removeCondition(conditions, 'Progressing'), { ...made, lastTransitionTime }];
  }
  if (hasTimedOut(deployment, current, now)) {
    const message = `${subject} has timed out progressing.`;
    return setCondition(
      conditions,
      deploymentCondition('Progressing', 'False', 'ProgressDeadlineExceeded', message, now),
    );
  }
  return [...(conditions ?? [])];
}

function hasProgressed(old: DeploymentStatus | undefined, status: DeploymentStatus): boolean {
  const count = (of: DeploymentStatus | undefined, name: 'updatedReplicas' | 'readyReplicas' | 'availableReplicas') =>
    of?.[name] ?? 0;
  const outdated = (of: DeploymentStatus | undefined): number => (of?.replicas ?? 0) - count(of, 'updatedReplicas');
  return (
    count(status, 'updatedReplicas') > count(old, 'updatedReplicas') ||
    outdated(status) < outdated(old) ||
    count(status, 'readyReplicas') > count(old, 'readyReplicas') ||
    count(status, 'availableReplicas') > count(old, 'availableReplicas')
  );
}

function hasTimedOut(deployment: Deployment, current: DeploymentCondition | undefined, now: number): boolean {
  if (current === undefined || current.reason === 'NewReplicaSetAvailable') return false;
  return current.reason === 'ProgressDeadlineExceeded' || deadline(deployment, current) < now;
}

function deadline(deployment: Deployment, { lastUpdateTime }: DeploymentCondition): number {
  return Date.parse(lastUpdateTime ?? '') + (deployment.spec.progressDeadlineSeconds ?? 0) * 1000;
}

/** Returns the condition ReplicaFailure of the new ReplicaSet, or else of an old one. */
function replicaFailure(sets: readonly ReplicaSet[], newSet: ReplicaSet | undefined): DeploymentCondition | undefined {
  for (const set of newSet === undefined ? sets : [newSet, ...sets]) {
    const failure = getCondition(set.status?.conditions, 'ReplicaFailure');
    if (failure !== undefined) return { ...failure, lastUpdateTime: failure.lastTransitionTime };
  }
  return undefined;
}
