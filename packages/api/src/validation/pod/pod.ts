import { clone, deepEqual, fieldForbidden, fieldInvalid, fieldRequired, semanticEqual } from '@wherry/apimachinery';
import { canRestartAllContainers } from '../../logic/node-features.ts';
import type { Container } from '../../types/core/container.ts';
import type { ContainerStatus } from '../../types/core/pod-status.ts';
import type { Pod, PodSpec } from '../../types/core/pod.ts';
import type { Toleration } from '../../types/core/scheduling.ts';
import { validateIp } from '../ip.ts';
import {
  inclusiveRangeMessage,
  maxInt32,
  validateDns1123Subdomain,
  validateQualifiedName,
  type FieldErrors,
} from '../rules.ts';
import { formatSpecDifference } from '../spec-difference.ts';
import { validateImageWhitespace } from './container.ts';
import { validatePodSpec } from './pod-spec.ts';

export function* validatePodCreate(pod: Pod): FieldErrors {
  yield* validatePodSpec(pod.spec, 'spec', true);
  yield* validatePodOnlyRules(pod.spec);
  if ((pod.spec.ephemeralContainers ?? []).length > 0) {
    yield fieldForbidden('spec.ephemeralContainers', 'cannot be set on create');
  }
  if (pod.spec.nodeName && (pod.spec.schedulingGates ?? []).length > 0) {
    yield fieldForbidden('spec.nodeName', 'cannot be set until all schedulingGates have been cleared');
  }
}

function* validatePodOnlyRules(spec: PodSpec): FieldErrors {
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

const mutablePodFields = [
  '`spec.containers[*].image`',
  '`spec.initContainers[*].image`',
  '`spec.activeDeadlineSeconds`',
  '`spec.tolerations` (only additions to existing tolerations)',
  '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)',
].join(',');

export function* validatePodUpdate(pod: Pod, old: Pod): FieldErrors {
  yield* validatePodSpec(pod.spec, 'spec', true);
  yield* validatePodOnlyRules(pod.spec);
  for (const list of ['containers', 'initContainers'] as const) {
    if ((pod.spec[list]?.length ?? 0) !== (old.spec[list]?.length ?? 0)) {
      yield fieldForbidden(`spec.${list}`, 'pod updates may not add or remove containers');
      return;
    }
    for (const [index, { image }] of (pod.spec[list] ?? []).entries()) {
      if (!image) yield fieldRequired(`spec.${list}[${index}].image`);
    }
  }
  const deadline = [...validateActiveDeadlineUpdate(pod.spec.activeDeadlineSeconds, old.spec.activeDeadlineSeconds)];
  yield* deadline;
  if (deadline.length > 0 && pod.spec.activeDeadlineSeconds !== undefined) return;
  yield* validateOnlyAddedTolerations(pod.spec.tolerations ?? [], old.spec.tolerations ?? []);
  yield* validateOnlyDeletedSchedulingGates(pod.spec, old.spec);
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
  const withoutSeconds = (toleration: Toleration): Toleration => ({ ...toleration, tolerationSeconds: undefined });
  for (const oldToleration of old) {
    if (list.some((toleration) => deepEqual(withoutSeconds(toleration), withoutSeconds(oldToleration)))) continue;
    yield fieldForbidden('spec.tolerations', 'existing toleration can not be modified except its tolerationSeconds');
    return;
  }
}

function* validateOnlyDeletedSchedulingGates(spec: PodSpec, old: PodSpec): FieldErrors {
  for (const [index, { name }] of (spec.schedulingGates ?? []).entries()) {
    if (old.schedulingGates?.some((gate) => gate.name === name) === true) continue;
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
    const selectorKept = Object.entries(old.nodeSelector ?? {}).every(
      ([key, value]) => restoredSpec.nodeSelector?.[key] === value,
    );
    if (selectorKept) restoredSpec.nodeSelector = old.nodeSelector;
    restoredSpec.affinity = old.affinity === undefined ? withoutNodeAffinity(restoredSpec) : restoredSpec.affinity;
  }
  return restoredSpec;
}

function withoutNodeAffinity({ affinity }: PodSpec): PodSpec['affinity'] {
  return affinity?.podAffinity === undefined && affinity?.podAntiAffinity === undefined ? undefined : affinity;
}

function restoreImages(containers: Container[], old: readonly Container[]): void {
  for (const [index, container] of containers.entries()) container.image = old[index]?.image;
}

export function* validatePodStatusUpdate(pod: Pod, old: Pod): FieldErrors {
  const status = pod.status ?? {};
  for (const [index, { type }] of (status.conditions ?? []).entries()) {
    yield* validateQualifiedName(type, `metadata.conditions[${index}].Type`);
  }
  if (pod.spec.nodeName !== old.spec.nodeName) yield fieldForbidden('status.nodeName', 'may not be changed directly');
  if (status.nominatedNodeName) yield* validateDns1123Subdomain(status.nominatedNodeName, 'status.nominatedNodeName');
  if (old.status?.qosClass && status.qosClass !== old.status.qosClass) {
    yield fieldInvalid('status.qosClass', status.qosClass, 'field is immutable');
  }
  const policy = old.spec.restartPolicy;
  yield* validateContainerStateTransition(
    status.containerStatuses,
    old.status?.containerStatuses,
    'status.containerStatuses',
    policy,
    old.spec,
  );
  yield* validateContainerStateTransition(
    status.initContainerStatuses,
    old.status?.initContainerStatuses,
    'status.initContainerStatuses',
    policy,
    old.spec,
  );
  for (const [index, { ip }] of (status.podIPs ?? []).entries()) yield* validateIp(ip, `status.podIPs[${index}]`);
  for (const [index, { ip }] of (status.hostIPs ?? []).entries()) yield* validateIp(ip, `status.hostIPs[${index}]`);
  const hostIp = status.hostIPs?.[0]?.ip;
  if (hostIp !== undefined && hostIp !== status.hostIP) {
    yield fieldInvalid('status.hostIPs[0].ip', hostIp, 'must be equal to `hostIP`');
  }
}

/**
 * Validates the new state of a container. A container that its restart policy does not restart must stay terminated.
 */
function* validateContainerStateTransition(
  statuses: readonly ContainerStatus[] | undefined,
  old: readonly ContainerStatus[] | undefined,
  field: string,
  policy: string | undefined,
  spec: PodSpec,
): FieldErrors {
  if (policy === 'Always' || canRestartAllContainers(spec)) return;
  for (const [index, oldStatus] of (old ?? []).entries()) {
    const terminated = oldStatus.state?.terminated;
    if (terminated === undefined || (terminated.exitCode !== 0 && policy === 'OnFailure')) continue;
    const containers = [...spec.containers, ...(spec.initContainers ?? [])];
    const container = containers.find((candidate) => candidate.name === oldStatus.name);
    // The restart policy and rules of a container override the policy of its pod.
    if (container?.restartPolicy !== undefined || container?.restartPolicyRules !== undefined) continue;
    const newStatus = statuses?.find((status) => status.name === oldStatus.name);
    if (newStatus !== undefined && newStatus.state?.terminated === undefined) {
      yield fieldForbidden(`${field}[${index}].state`, 'may not be transitioned to non-terminated state');
    }
  }
}
