import {
  deepEqual,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isDns1123Label,
  matchesLabelSelector,
} from '@wherry/apimachinery';
import type { ControllerRevision, StatefulSet, StatefulSetSpec } from '../../types/apps.ts';
import type { PodTemplateSpec } from '../../types/core/pod.ts';
import { validateImmutable, validateLabelSelector } from '../metadata.ts';
import { validatePodTemplateSpec } from '../pod/pod-spec.ts';
import { invalidWithMessages, validateNonNegative, type FieldErrors } from '../rules.ts';
import { validatePersistentVolumeClaimSpec } from '../storage/persistent-volume-claim.ts';
import { validateCollisionCount } from './daemon-set.ts';
import {
  intOrPercentNumber,
  isEmptySelector,
  isValidSelector,
  validateAtMost100Percent,
  validateIntOrPercent,
  validateRestartPolicyAlways,
} from './deployment.ts';

export function* validateStatefulSet(set: StatefulSet): FieldErrors {
  yield* validateStatefulSetSpec(set.spec);
  if (set.spec.serviceName) {
    yield* invalidWithMessages(isDns1123Label(set.spec.serviceName), set.spec.serviceName, 'spec.serviceName');
  }
  for (const [i, { metadata }] of (set.spec.volumeClaimTemplates ?? []).entries())
    if (!metadata.name) yield fieldRequired(`spec.volumeClaimTemplates[${i}].metadata.name`);
}

function* validateStatefulSetSpec(spec: StatefulSetSpec): FieldErrors {
  const policy = spec.podManagementPolicy ?? '';
  if (policy === '') yield fieldRequired('spec.podManagementPolicy');
  else if (policy !== 'OrderedReady' && policy !== 'Parallel') {
    yield fieldInvalid('spec.podManagementPolicy', policy, "must be 'OrderedReady' or 'Parallel'");
  }
  yield* validateStatefulSetUpdateStrategy(spec);
  yield* validateClaimRetentionPolicy(spec);
  yield* validateNonNegative(spec.replicas, 'spec.replicas');
  yield* validateNonNegative(spec.minReadySeconds, 'spec.minReadySeconds');
  yield* validateNonNegative(spec.ordinals?.start, 'spec.ordinals.start');
  const { selector, template } = spec;
  if (selector === undefined) yield fieldRequired('spec.selector');
  else {
    yield* validateLabelSelector(selector, 'spec.selector');
    if (isEmptySelector(selector)) {
      yield fieldInvalid('spec.selector', selector, 'empty selector is invalid for statefulset');
    }
  }
  const labels = template.metadata?.labels;
  // As in upstream, the template is only validated if the selector is valid.
  if (!isValidSelector(selector)) yield fieldInvalid('spec.selector', selector, '');
  else {
    if (!matchesLabelSelector(selector, labels))
      yield fieldInvalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`');
    yield* validatePodTemplateSpec(withClaims(spec), 'spec.template');
  }
  for (const [i, claim] of (spec.volumeClaimTemplates ?? []).entries())
    yield* validatePersistentVolumeClaimSpec(claim.spec, `spec.volumeClaimTemplates[${i}].spec`);
  yield* validateRestartPolicyAlways(template.spec, 'spec.template.spec', 'StatefulSet');
}

/** Returns the pod template with the volumes for the volumeClaimTemplates, which replace volumes with the same name. */
function withClaims({ template, volumeClaimTemplates = [] }: StatefulSetSpec): PodTemplateSpec {
  // Stored StatefulSets can have claims without a name, and updates cannot correct them.
  const named = volumeClaimTemplates.filter(({ metadata }) => metadata.name);
  const claims = named.map(({ metadata: { name } }) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const own = (template.spec.volumes ?? []).filter(({ name }) => !claims.some((claim) => claim.name === name));
  return { ...template, spec: { ...template.spec, volumes: [...own, ...claims] } };
}

function* validateStatefulSetUpdateStrategy({ updateStrategy: strategy }: StatefulSetSpec): FieldErrors {
  const field = 'spec.updateStrategy';
  const rolling = strategy?.rollingUpdate;
  switch (strategy?.type ?? '') {
    case '':
      return yield fieldRequired(field);
    case 'OnDelete':
      if (rolling !== undefined) {
        yield fieldInvalid(`${field}.rollingUpdate`, rolling, "only allowed for updateStrategy 'RollingUpdate'");
      }
      return;
    case 'RollingUpdate': {
      const path = `${field}.rollingUpdate`;
      yield* validateNonNegative(rolling?.partition, `${path}.partition`);
      const most = rolling?.maxUnavailable;
      if (most === undefined) return;
      yield* validateIntOrPercent(most, `${path}.maxUnavailable`);
      if (intOrPercentNumber(most) === 0) yield fieldInvalid(`${path}.maxUnavailable`, most, 'cannot be 0');
      return yield* validateAtMost100Percent(most, `${path}.maxUnavailable`);
    }
    default:
      return yield fieldInvalid(field, strategy, "must be 'RollingUpdate' or 'OnDelete'");
  }
}

function* validateClaimRetentionPolicy({ persistentVolumeClaimRetentionPolicy: policy }: StatefulSetSpec): FieldErrors {
  for (const name of ['whenDeleted', 'whenScaled'] as const) {
    const value = policy?.[name];
    if (policy === undefined || value === 'Retain' || value === 'Delete') continue;
    yield fieldNotSupported(`spec.persistentVolumeClaimRetentionPolicy.${name}`, value ?? '', ['Retain', 'Delete']);
  }
}

const mutableStatefulSetFields = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
] as const;

export function* validateStatefulSetUpdate(next: StatefulSet, old: StatefulSet): FieldErrors {
  yield* validateStatefulSetSpec(next.spec);
  const specWithOldMutableFields: Record<string, unknown> = { ...next.spec };
  const oldSpec: Record<string, unknown> = { ...old.spec };
  for (const name of mutableStatefulSetFields) specWithOldMutableFields[name] = oldSpec[name];
  if (deepEqual(specWithOldMutableFields, oldSpec)) return;
  const names = mutableStatefulSetFields.map((name) => `'${name}'`);
  const list = `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  yield fieldForbidden('spec', `updates to statefulset spec for fields other than ${list} are forbidden`);
}

export function* validateStatefulSetStatus({ status }: StatefulSet, old: StatefulSet): FieldErrors {
  const counts = ['replicas', 'readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'] as const;
  for (const name of [...counts, 'observedGeneration', 'collisionCount'] as const) {
    yield* validateNonNegative(status?.[name], `status.${name}`);
  }
  const replicas = status?.replicas ?? 0;
  for (const name of ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'] as const) {
    const value = status?.[name] ?? 0;
    if (value > replicas) yield fieldInvalid(`status.${name}`, value, 'cannot be greater than status.replicas');
  }
  const available = status?.availableReplicas ?? 0;
  if (available > (status?.readyReplicas ?? 0)) {
    yield fieldInvalid('status.availableReplicas', available, 'cannot be greater than readyReplicas');
  }
  yield* validateCollisionCount(status?.collisionCount, old.status?.collisionCount);
}

export function* validateControllerRevision(revision: ControllerRevision): FieldErrors {
  if (revision.data === undefined) yield fieldRequired('data', 'data is mandatory');
  yield* validateNonNegative(revision.revision, 'revision');
}

export function* validateControllerRevisionUpdate(next: ControllerRevision, old: ControllerRevision): FieldErrors {
  yield* validateControllerRevision(next);
  yield* validateImmutable(next.data, old.data, 'data');
}
