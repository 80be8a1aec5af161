import {
  clone,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  getOwn,
  isDns1123Subdomain,
  semanticEqual,
} from '@wherry/apimachinery';
import type { Container } from '../../types/core/container.ts';
import type { Pod, PodSpec } from '../../types/core/pod.ts';
import type { Toleration } from '../../types/core/scheduling.ts';
import type { Volume } from '../../types/core/volume.ts';
import { inclusiveRangeMessage, maxInt32, type FieldErrors } from '../rules.ts';
import { formatSpecDifference } from '../spec-difference.ts';
import { asNewerRule } from '../stored-errors.ts';
import {
  validatePodAnnotations,
  validatePodAnnotationsUpdate,
  validateProfilesMatchAnnotations,
} from './annotations.ts';
import { validateImageWhitespace } from './container.ts';
import { validateLabelKeys } from './label-keys.ts';
import { validatePodSpec } from './pod-spec.ts';
import { findByName } from '../lookups.ts';

export function* validatePodCreate(pod: Pod): FieldErrors {
  const { annotations, labels } = pod.metadata;
  yield* validatePod(pod);
  yield* asNewerRule(validateProfilesMatchAnnotations(annotations, pod.spec, 'spec'));
  yield* asNewerRule(validateLabelKeys(pod.spec, (key) => getOwn(labels, key) !== undefined, 'spec'));
  if ((pod.spec.ephemeralContainers ?? []).length > 0) {
    yield fieldForbidden('spec.ephemeralContainers', 'cannot be set on create');
  }
  if (pod.spec.nodeName && (pod.spec.schedulingGates ?? []).length > 0) {
    yield fieldForbidden('spec.nodeName', 'cannot be set until all schedulingGates have been cleared');
  }
}

function* validatePod({ metadata, spec }: Pod): FieldErrors {
  yield* asNewerRule(validatePodAnnotations(metadata.annotations, spec, 'metadata.annotations'));
  yield* validatePodSpec(spec, 'spec', true);
  yield* validatePodVolumes(metadata.name, spec.volumes ?? []);
  if (!spec.serviceAccountName) {
    for (const [index, volume] of (spec.volumes ?? []).entries()) {
      for (const [i, source] of (volume.projected?.sources ?? []).entries()) {
        if (source.serviceAccountToken === undefined) continue;
        const path = `spec.volumes[${index}].projected.sources[${i}].serviceAccountToken`;
        yield fieldForbidden(path, 'must not be specified when serviceAccountName is not set');
      }
    }
  }
  yield* validateImageWhitespace(spec.containers, 'spec.containers');
  yield* validateImageWhitespace(spec.initContainers, 'spec.initContainers');
}

/** Validates the parts of volumes that depend on the name of the pod. */
function* validatePodVolumes(podName: string, volumes: readonly Volume[]): FieldErrors {
  const ephemeralClaims = new Set(volumes.filter(({ ephemeral }) => ephemeral).map(({ name }) => `${podName}-${name}`));
  for (const [index, { name, ephemeral, persistentVolumeClaim: claim }] of volumes.entries()) {
    const path = `spec.volumes[${index}]`;
    if (claim !== undefined && ephemeralClaims.has(claim.claimName)) {
      const detail = 'must not reference a PVC that gets created for an ephemeral volume';
      yield fieldInvalid(`${path}.persistentVolumeClaim.claimName`, claim.claimName, detail);
    }
    if (ephemeral === undefined || !podName || name === '') continue;
    const claimName = `${podName}-${name}`;
    for (const message of isDns1123Subdomain(claimName))
      yield fieldInvalid(`${path}.name`, name, `PVC name ${JSON.stringify(claimName)}: ${message}`);
  }
}

const mutablePodFields = [
  '`spec.containers[*].image`',
  '`spec.initContainers[*].image`',
  '`spec.activeDeadlineSeconds`',
  '`spec.tolerations` (only additions to existing tolerations)',
  '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)',
].join(',');

export function* validatePodUpdate(pod: Pod, old: Pod): FieldErrors {
  yield* validatePod(pod);
  yield* validatePodAnnotationsUpdate(pod.metadata.annotations, old.metadata.annotations);
  for (const list of ['containers', 'initContainers'] as const) {
    if ((pod.spec[list]?.length ?? 0) !== (old.spec[list]?.length ?? 0)) {
      yield fieldForbidden(`spec.${list}`, 'pod updates may not add or remove containers');
      return;
    }
    for (const [index, { image }] of (pod.spec[list] ?? []).entries()) {
      if (!image) yield fieldRequired(`spec.${list}[${index}].image`);
    }
  }
  yield* validateActiveDeadlineUpdate(pod.spec.activeDeadlineSeconds, old.spec.activeDeadlineSeconds);
  yield* validateOnlyAddedTolerations(pod.spec.tolerations ?? [], old.spec.tolerations ?? []);
  yield* validateOnlyDeletedSchedulingGates(pod.spec, old.spec);
  if ((old.spec.schedulingGates ?? []).length > 0) yield* validateOnlyNarrowedPlacement(pod.spec, old.spec);
  const restoredSpec = withOldMutableFields(pod.spec, old.spec);
  if (!semanticEqual(restoredSpec, old.spec)) {
    const difference = formatSpecDifference(old.spec, restoredSpec);
    yield fieldForbidden('spec', `pod updates may not change fields other than ${mutablePodFields}\n${difference}`);
  }
}

function* validateActiveDeadlineUpdate(seconds: number | undefined, old: number | undefined): FieldErrors {
  const field = 'spec.activeDeadlineSeconds';
  if (seconds === undefined) {
    if (old !== undefined) yield fieldInvalid(field, null, 'must not update from a positive integer to nil value');
  } else if (seconds < 0 || seconds > maxInt32) {
    yield fieldInvalid(field, seconds, inclusiveRangeMessage(0, maxInt32));
  } else if (old !== undefined && old < seconds) {
    yield fieldInvalid(field, seconds, 'must be less than or equal to previous value');
  }
}

function* validateOnlyAddedTolerations(list: readonly Toleration[], old: readonly Toleration[]): FieldErrors {
  const withoutSeconds = ({ key, operator, value, effect }: Toleration) =>
    JSON.stringify([key, operator, value, effect]);
  const kept = new Set(list.map(withoutSeconds));
  for (const oldToleration of old) {
    if (kept.has(withoutSeconds(oldToleration))) continue;
    yield fieldForbidden('spec.tolerations', 'existing toleration can not be modified except its tolerationSeconds');
    return;
  }
}

function* validateOnlyDeletedSchedulingGates(spec: PodSpec, old: PodSpec): FieldErrors {
  for (const [index, { name }] of (spec.schedulingGates ?? []).entries()) {
    if (findByName(old.schedulingGates, name) !== undefined) continue;
    const detail = `only deletion is allowed, but found new scheduling gate '${name}'`;
    yield fieldForbidden(`spec.schedulingGates[${index}].name`, detail);
  }
}

/**
 * Returns the new pod spec with the old values of all mutable fields. All remaining differences from the old spec are
 * changes to immutable fields. Pods with scheduling gates may also restrict their node selector and affinity.
 */
function withOldMutableFields(spec: PodSpec, old: PodSpec): PodSpec {
  const restoredSpec = clone(spec);
  for (const list of ['containers', 'initContainers'] as const)
    restoreImages(restoredSpec[list] ?? [], old[list] ?? []);
  restoredSpec.activeDeadlineSeconds = old.activeDeadlineSeconds;
  restoredSpec.schedulingGates = old.schedulingGates;
  restoredSpec.tolerations = old.tolerations;
  if ((old.terminationGracePeriodSeconds ?? 0) < 0 && restoredSpec.terminationGracePeriodSeconds === 1) {
    restoredSpec.terminationGracePeriodSeconds = old.terminationGracePeriodSeconds;
  }
  if ((old.schedulingGates ?? []).length > 0) {
    restoredSpec.nodeSelector = old.nodeSelector;
    const others = (affinity: PodSpec['affinity']) => ({ ...affinity, nodeAffinity: undefined });
    if (semanticEqual(others(spec.affinity), others(old.affinity))) restoredSpec.affinity = old.affinity;
  }
  return restoredSpec;
}

/** A pod with scheduling gates may add to its node selector and to the terms of its required node affinity. */
function* validateOnlyNarrowedPlacement(spec: PodSpec, old: PodSpec): FieldErrors {
  if (Object.entries(old.nodeSelector ?? {}).some(([key, value]) => getOwn(spec.nodeSelector, key) !== value)) {
    const detail = 'only additions to spec.nodeSelector are allowed (no mutations or deletions)';
    yield fieldInvalid('spec.nodeSelector', spec.nodeSelector, detail);
  }
  const required = 'requiredDuringSchedulingIgnoredDuringExecution';
  const [terms = [], oldTerms = []] = [spec, old].map(
    ({ affinity }) => affinity?.nodeAffinity?.[required]?.nodeSelectorTerms,
  );
  const field = `spec.affinity.nodeAffinity.${required}.nodeSelectorTerms`;
  if (oldTerms.length > 0 && terms.length !== oldTerms.length) {
    yield fieldInvalid(field, terms, 'no additions/deletions to non-empty NodeSelectorTerms list are allowed');
    return;
  }
  for (const [index, before] of oldTerms.entries()) {
    const isKept = (['matchExpressions', 'matchFields'] as const).every((list) =>
      (before[list] ?? []).every((requirement, at) => semanticEqual(requirement, terms[index]?.[list]?.[at])),
    );
    if (!isKept)
      yield fieldInvalid(`${field}[${index}]`, terms[index], 'only additions are allowed (no mutations or deletions)');
  }
}

function restoreImages(containers: Container[], old: readonly Container[]): void {
  for (const [index, container] of containers.entries()) container.image = old[index]?.image;
}
