import {
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isPercent,
  matchesLabelSelector,
  type LabelSelector,
} from '@wherry/apimachinery';
import type { Deployment, DeploymentSpec, ReplicaSet } from '../../types/apps.ts';
import type { PodSpec, PodTemplateSpec } from '../../types/core/pod.ts';
import type { ReplicationController } from '../../types/core/replication-controller.ts';
import { validateImmutable, validateLabelSelector } from '../metadata.ts';
import { validatePodTemplateSpec } from '../pod/pod-spec.ts';
import { invalidWithMessages, validateNonNegative, type FieldErrors } from '../rules.ts';

export function* validateDeployment({ spec }: Deployment): FieldErrors {
  yield* validateNonNegative(spec.replicas, 'spec.replicas');
  yield* validateRequiredSelector(spec.selector);
  yield* validateTemplateForSelector(spec.template, spec.selector);
  yield* validateDeploymentStrategy(spec, 'spec.strategy');
  yield* validateNonNegative(spec.minReadySeconds, 'spec.minReadySeconds');
  yield* validateNonNegative(spec.revisionHistoryLimit, 'spec.revisionHistoryLimit');
  const deadline = spec.progressDeadlineSeconds;
  yield* validateNonNegative(deadline, 'spec.progressDeadlineSeconds');
  if (deadline !== undefined && deadline <= (spec.minReadySeconds ?? 0)) {
    yield fieldInvalid('spec.progressDeadlineSeconds', deadline, 'must be greater than minReadySeconds');
  }
}

export function* validateDeploymentUpdate(next: Deployment, old: Deployment): FieldErrors {
  yield* validateDeployment(next);
  yield* validateImmutable(next.spec.selector, old.spec.selector, 'spec.selector');
}

export function* validateReplicaSet({ spec }: ReplicaSet): FieldErrors {
  yield* validateNonNegative(spec.replicas, 'spec.replicas');
  yield* validateNonNegative(spec.minReadySeconds, 'spec.minReadySeconds');
  yield* validateRequiredSelector(spec.selector);
  if (spec.template !== undefined) yield* validateTemplateForSelector(spec.template, spec.selector);
}

export function* validateReplicaSetUpdate(next: ReplicaSet, old: ReplicaSet): FieldErrors {
  yield* validateReplicaSet(next);
  yield* validateImmutable(next.spec.selector, old.spec.selector, 'spec.selector');
}

/**
 * Validates the replica counts in the status. They must not be negative, and none may be greater than status.replicas.
 */
export function* validateReplicaCounts(object: Deployment | ReplicaSet | ReplicationController): FieldErrors {
  const counts: Readonly<Record<string, unknown>> = { ...object.status };
  const replicas = object.status?.replicas ?? 0;
  for (const name of [
    'replicas',
    'fullyLabeledReplicas',
    'updatedReplicas',
    'readyReplicas',
    'availableReplicas',
    'unavailableReplicas',
  ]) {
    const value = counts[name];
    if (typeof value !== 'number') continue;
    yield* validateNonNegative(value, `status.${name}`);
    if (name !== 'unavailableReplicas' && value > replicas) {
      yield fieldInvalid(`status.${name}`, value, 'cannot be greater than status.replicas');
    }
  }
  for (const name of ['observedGeneration', 'terminatingReplicas'])
    yield* validateNonNegative(counts[name] as number | undefined, `status.${name}`);
  const available = object.status?.availableReplicas ?? 0;
  if (available > (object.status?.readyReplicas ?? 0)) {
    yield fieldInvalid('status.availableReplicas', available, 'cannot be greater than readyReplicas');
  }
}

export function* validateDeploymentStatus(next: Deployment, old: Deployment): FieldErrors {
  yield* validateReplicaCounts(next);
  yield* validateNonNegative(next.status?.collisionCount, 'status.collisionCount');
  yield* validateCollisionCount(next.status?.collisionCount, old.status?.collisionCount);
}

/** Validates that the collision count does not decrease, because it makes the names of generated objects unique. */
export function* validateCollisionCount(count: number | undefined, old: number | undefined): FieldErrors {
  if (old !== undefined && (count ?? 0) < old) {
    yield fieldInvalid('status.collisionCount', count ?? 0, 'cannot be decremented');
  }
}

/**
 * Validates that the selector is set. Its type does not allow undefined, but the decoder accepts objects without it so
 * that the error is reported here.
 */
function* validateRequiredSelector(value: LabelSelector | undefined): FieldErrors {
  if (value === undefined) {
    yield fieldRequired('spec.selector');
    return;
  }
  yield* validateLabelSelector(value, 'spec.selector');
  if (isEmptySelector(value)) {
    yield fieldInvalid('spec.selector', value, 'empty selector is invalid for deployment');
  }
}

export function isValidSelector(selector: LabelSelector | undefined): boolean {
  return [...validateLabelSelector(selector, '')].length === 0;
}

export function isEmptySelector(selector: LabelSelector): boolean {
  return Object.keys(selector.matchLabels ?? {}).length + (selector.matchExpressions ?? []).length === 0;
}

function* validateTemplateForSelector(value: PodTemplateSpec, owner: LabelSelector | undefined): FieldErrors {
  const labels = value.metadata?.labels;
  // As in upstream, the template is only validated if the selector is valid.
  if (!isValidSelector(owner)) {
    yield fieldInvalid('spec.selector', owner, 'invalid label selector');
    return;
  }
  if (!matchesLabelSelector(owner, labels)) {
    yield fieldInvalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`');
  }
  yield* validatePodTemplateSpec(value, 'spec.template');
  yield* validateRestartPolicyAlways(value.spec, 'spec.template.spec', 'ReplicaSet');
}

function* validateDeploymentStrategy({ strategy: value }: DeploymentSpec, field: string): FieldErrors {
  const rolling = value?.rollingUpdate;
  switch (value?.type) {
    case 'Recreate':
      if (rolling !== undefined) {
        yield fieldForbidden(`${field}.rollingUpdate`, "may not be specified when strategy `type` is 'Recreate'");
      }
      return;
    case 'RollingUpdate':
      if (rolling === undefined) {
        yield fieldRequired(`${field}.rollingUpdate`, 'this should be defaulted and never be nil');
        return;
      }
      yield* validateIntOrPercent(rolling.maxUnavailable, `${field}.rollingUpdate.maxUnavailable`);
      yield* validateIntOrPercent(rolling.maxSurge, `${field}.rollingUpdate.maxSurge`);
      if (intOrPercentNumber(rolling.maxUnavailable) === 0 && intOrPercentNumber(rolling.maxSurge) === 0) {
        const path = `${field}.rollingUpdate.maxUnavailable`;
        yield fieldInvalid(path, rolling.maxUnavailable, 'may not be 0 when `maxSurge` is 0');
      }
      yield* validateAtMost100Percent(rolling.maxUnavailable, `${field}.rollingUpdate.maxUnavailable`);
      return;
    default:
      yield fieldNotSupported(`${field}.type`, value?.type ?? '', ['Recreate', 'RollingUpdate']);
  }
}

export function* validateIntOrPercent(value: number | string | undefined, field: string): FieldErrors {
  if (typeof value === 'string') yield* invalidWithMessages(isPercent(value), value, field);
  else yield* validateNonNegative(value, field);
}

/** Returns the number in a value such as `3` or `25%`. */
export function intOrPercentNumber(value: number | string | undefined): number {
  return typeof value === 'string' ? Number.parseInt(value, 10) : (value ?? 0);
}

export function* validateAtMost100Percent(value: number | string | undefined, field: string): FieldErrors {
  if (typeof value === 'string' && isPercent(value).length === 0 && intOrPercentNumber(value) > 100) {
    yield fieldInvalid(field, value, 'must not be greater than 100%');
  }
}

/**
 * Validates the pods of workloads that run permanently. They must have the restart policy Always and no
 * activeDeadlineSeconds.
 */
export function* validateRestartPolicyAlways(spec: PodSpec, field: string, kind: string): FieldErrors {
  if (spec.restartPolicy !== 'Always')
    yield fieldNotSupported(`${field}.restartPolicy`, spec.restartPolicy, ['Always']);
  if (spec.activeDeadlineSeconds !== undefined) {
    yield fieldForbidden(`${field}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`);
  }
}
