import { fieldDuplicate, fieldForbidden, fieldInvalid, fieldRequired, getOwn } from '@wherry/apimachinery';
import { findByName } from '../lookups.ts';
import { canRestartAllContainers } from '../../logic/upstream/node-features.ts';
import type { ContainerStatus, PodStatus } from '../../types/core/pod-status.ts';
import type { Pod, PodSpec } from '../../types/core/pod.ts';
import { hasOneOfEachFamily, validateIp } from '../ip.ts';
import {
  forbiddenIf,
  invalidIf,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validateQualifiedName,
  validateRequired,
  type FieldErrors,
} from '../rules.ts';
import { validatePodAnnotationsUpdate } from './annotations.ts';
import { validateUnixId } from './security-context.ts';

/** The user of an image can have a higher ID than runAsUser allows. */
const maxLinuxUid = 2 ** 32 - 1;

export function* validatePodStatusUpdate(pod: Pod, old: Pod): FieldErrors {
  const status = pod.status ?? {};
  yield* validatePodAnnotationsUpdate(pod.metadata.annotations, old.metadata.annotations);
  yield* validateGeneration(status.observedGeneration, 'status.observedGeneration');
  for (const [index, { type, observedGeneration }] of (status.conditions ?? []).entries()) {
    yield* validateQualifiedName(type, `status.conditions[${index}].Type`);
    yield* validateGeneration(observedGeneration, `status.conditions[${index}].observedGeneration`);
  }
  if (pod.spec.nodeName !== old.spec.nodeName) yield fieldForbidden('status.nodeName', 'may not be changed directly');
  if (status.nominatedNodeName && status.nominatedNodeName !== old.status?.nominatedNodeName) {
    const field = 'status.nominatedNodeName';
    yield* validateDns1123Subdomain(status.nominatedNodeName, field);
    yield* forbiddenIf(Boolean(old.spec.nodeName), field, 'may not be set on pods that are already bound to a node');
  }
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
  for (const list of ['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'] as const) {
    for (const [index, container] of (status[list] ?? []).entries())
      yield* validateContainerStatus(container, `status.${list}[${index}]`);
  }
  yield* validateResourceClaimStatuses(pod);
  yield* validateExtendedResourceClaimStatus(pod);
  yield* validateAddresses(status);
}

function validateGeneration(generation: number | undefined, field: string): FieldErrors {
  return invalidIf((generation ?? 0) < 0, field, generation, 'must be a non-negative integer');
}

function* validateContainerStatus(
  { user, allocatedResourcesStatus = [] }: ContainerStatus,
  field: string,
): FieldErrors {
  const { uid, gid, supplementalGroups = [] } = user?.linux ?? {};
  yield* validateUnixId(uid, `${field}.user.linux.uid`, maxLinuxUid);
  yield* validateUnixId(gid, `${field}.user.linux.gid`);
  for (const [index, id] of supplementalGroups.entries())
    yield* validateUnixId(id, `${field}.user.linux.supplementalGroups[${index}]`);
  for (const [index, { resources = [] }] of allocatedResourcesStatus.entries()) {
    const ids = new Set<string>();
    for (const [at, { resourceID, health = '' }] of resources.entries()) {
      const path = `${field}.allocatedResourcesStatus[${index}].resources[${at}]`;
      yield* validateOptionalEnum(health, ['Healthy', 'Unhealthy', 'Unknown'], `${path}.health`);
      if (ids.has(resourceID)) yield fieldDuplicate(`${path}.resourceID`, resourceID);
      ids.add(resourceID);
    }
  }
}

function* validateResourceClaimStatuses({ spec, status }: Pod): FieldErrors {
  const known = new Set(spec.resourceClaims?.map(({ name }) => name));
  const seen = new Set<string>();
  for (const [index, { name, resourceClaimName }] of (status?.resourceClaimStatuses ?? []).entries()) {
    const field = `status.resourceClaimStatuses[${index}].name`;
    yield* invalidIf(!known.has(name), field, name, 'must match the name of an entry in `spec.resourceClaims`');
    if (seen.has(name)) yield fieldDuplicate(field, name);
    seen.add(name);
    if (resourceClaimName !== undefined) yield* validateDns1123Subdomain(resourceClaimName, field);
  }
}

function* validateExtendedResourceClaimStatus({ spec, status }: Pod): FieldErrors {
  if (status?.extendedResourceClaimStatus === undefined) return;
  const { requestMappings, resourceClaimName: claim } = status.extendedResourceClaimStatus;
  const field = 'status.extendedResourceClaimStatus';
  const containers = new Map([...spec.containers, ...(spec.initContainers ?? [])].map((one) => [one.name, one]));
  yield* validateRequired(requestMappings, `${field}.requestMappings`, 'at least one request mapping is required');
  const seen = new Set<string>();
  for (const [index, { containerName, resourceName, requestName }] of requestMappings.entries()) {
    const container = containers.get(containerName);
    const path = `${field}.requestMappings[${index}]`;
    if (container === undefined) {
      const detail = 'must match the name of an entry in spec.initContainers.name or spec.containers.name';
      yield fieldInvalid(`${path}.containerName`, containerName, detail);
    } else if (getOwn(container.resources?.requests, resourceName) === undefined) {
      const lists = 'spec.initContainers.resources.requests or spec.containers.resources.requests';
      yield fieldInvalid(
        `${path}.resourceName`,
        resourceName,
        `must match the extended resource name of an entry in ${lists}`,
      );
    }
    yield* validateDns1123Label(requestName, `${field}.requestName`);
    const key = JSON.stringify([containerName, resourceName, requestName]);
    if (seen.has(key)) yield fieldDuplicate(`${path}.resourceName`, resourceName);
    seen.add(key);
  }
  yield* claim === ''
    ? [fieldRequired(`${field}.resourceClaimName`)]
    : validateDns1123Subdomain(claim, `${field}.resourceClaimName`);
}

function* validateAddresses(status: PodStatus): FieldErrors {
  for (const list of ['podIPs', 'hostIPs'] as const) {
    const ips = (status[list] ?? []).map(({ ip }) => ip);
    for (const [index, ip] of ips.entries()) yield* validateIp(ip, `status.${list}[${index}]`);
    yield* invalidIf(
      !hasOneOfEachFamily(ips),
      `status.${list}`,
      status[list],
      'may specify no more than one IP for each IP family',
    );
  }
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
    const container = findByName(spec.containers, oldStatus.name) ?? findByName(spec.initContainers, oldStatus.name);
    // The restart policy and rules of a container override the policy of its pod.
    if (container?.restartPolicy !== undefined || container?.restartPolicyRules !== undefined) continue;
    const newStatus = findByName(statuses, oldStatus.name);
    if (newStatus !== undefined && newStatus.state?.terminated === undefined) {
      yield fieldForbidden(`${field}[${index}].state`, 'may not be transitioned to non-terminated state');
    }
  }
}
