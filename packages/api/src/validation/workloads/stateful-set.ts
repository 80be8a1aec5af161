import {
  clone,
  decode,
  deepEqual,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  isDns1123Label,
  isMap,
  matchesLabelSelector,
} from '@wherry/apimachinery';
import { defaultPodSpec } from '../../defaults/pod.ts';
import type { ControllerRevision, StatefulSet, StatefulSetSpec } from '../../types/apps.ts';
import { PodTemplateSpec } from '../../types/core/pod.ts';
import { validateImmutable, validateLabelSelector } from '../metadata.ts';
import { validatePodTemplateSpec } from '../pod/pod-spec.ts';
import { invalidWithMessages, validateNonNegative, type FieldErrors } from '../rules.ts';
import { validatePersistentVolumeClaimSpec } from '../storage/persistent-volume-claim.ts';
import { errorsOfNewerRules } from '../stored-errors.ts';
import {
  intOrPercentNumber,
  isEmptySelector,
  isValidSelector,
  validateAtMost100Percent,
  validateCollisionCount,
  validateIntOrPercent,
  validateRestartPolicyAlways,
} from './deployment.ts';

export function* validateStatefulSet(set: StatefulSet): FieldErrors {
  yield* validateStatefulSetSpec(set.spec);
  if (set.spec.serviceName) {
    yield* invalidWithMessages(isDns1123Label(set.spec.serviceName), set.spec.serviceName, 'spec.serviceName');
  }
  for (const [i, { metadata, spec }] of (set.spec.volumeClaimTemplates ?? []).entries()) {
    yield* validatePersistentVolumeClaimSpec(spec, `spec.volumeClaimTemplates[${i}].spec`);
    if (!metadata.name) yield fieldRequired(`spec.volumeClaimTemplates[${i}].metadata.name`);
  }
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
  yield* validateRestartPolicyAlways(template.spec, 'spec.template.spec', 'StatefulSet');
}

/** Returns the pod template with the volumes for the volumeClaimTemplates, which replace volumes with the same name. */
function withClaims({ template, volumeClaimTemplates = [] }: StatefulSetSpec): PodTemplateSpec {
  // Stored StatefulSets can have claims without a name, and updates cannot correct them.
  const named = volumeClaimTemplates.filter(({ metadata }) => metadata.name);
  const names = new Set(named.map(({ metadata }) => metadata.name));
  const volumeFor = (name: string) => ({ name, persistentVolumeClaim: { claimName: name } });
  // The volumes of the template keep their indexes.
  const own = (template.spec.volumes ?? []).map((volume) =>
    names.delete(volume.name) ? volumeFor(volume.name) : volume,
  );
  const volumes = [...own, ...[...names].map(volumeFor)];
  // The controller sets the hostname and the subdomain.
  return { ...template, spec: { ...template.spec, volumes, hostname: undefined, subdomain: undefined } };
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
  else if (!isMap(revision.data)) yield fieldRequired('data', 'data must be a valid JSON object');
  yield* validateNonNegative(revision.revision, 'revision');
  yield* validateRevisionTemplate(revision);
}

/**
 * Validates the pod template in a revision with the newer rules. Pods inherit these errors from a revision, so a new
 * revision must not have them. Other errors are not reported, because the template may lack the volumes of claims.
 */
function validateRevisionTemplate({ data }: ControllerRevision): FieldErrors {
  const json = isMap(data) && isMap(data['spec']) ? data['spec']['template'] : undefined;
  if (!isMap(json)) return [];
  const { object: template, errors } = decode(PodTemplateSpec, clone(json));
  if (errors.length > 0) return [];
  defaultPodSpec(template.spec);
  return errorsOfNewerRules(validatePodTemplateSpec(template, 'data.spec.template'));
}

export function* validateControllerRevisionUpdate(next: ControllerRevision, old: ControllerRevision): FieldErrors {
  yield* validateNonNegative(next.revision, 'revision');
  yield* validateImmutable(next.data, old.data, 'data');
}
