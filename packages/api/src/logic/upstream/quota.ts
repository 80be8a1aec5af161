import {
  addQuantities,
  compareQuantities,
  parseQuantity,
  quantityFromValue,
  type KubeObject,
  type Quantity,
} from '@wherry/apimachinery';
import type { Resource } from '../../resource.ts';
import type { Container } from '../../types/core/container.ts';
import type { PersistentVolumeClaim } from '../../types/core/persistent-volume-claim.ts';
import type { Pod } from '../../types/core/pod.ts';
import type { ResourceQuotaSpec, ScopedResourceSelectorRequirement } from '../../types/core/quota.ts';
import type { Service } from '../../types/core/service.ts';
import { isPodTerminal } from './conditions.ts';
import { podLimits, podQosClass, podRequests, resourceQuantities, withResourcesDuringResize } from './pod-requests.ts';
import { storageClassOf } from './volume-binding.ts';

/**
 * Quantities by resource name, like the `hard` limits of a ResourceQuota: `pods`, `requests.cpu`,
 * `count/deployments.apps`.
 */
export type QuotaUsage = Readonly<Record<string, Quantity>>;
type QuotaResource = Pick<Resource, 'group' | 'plural'>;

/** Resources of the core group that a quota can limit by two names, such as `pods` and `count/pods`. */
const resourcesCountedByName = new Set([
  'configmaps',
  'persistentvolumeclaims',
  'replicationcontrollers',
  'resourcequotas',
  'secrets',
  'services',
]);
const storageClassSuffix = '.storageclass.storage.k8s.io/';
/**
 * Resources that every container must specify if a quota limits them. Upstream keeps this rule for backward
 * compatibility.
 */
const requiredContainerResources = ['cpu', 'limits.cpu', 'limits.memory', 'memory', 'requests.cpu', 'requests.memory'];

/** Returns the quota usage of one object. Pods whose grace period ended before `now` (in milliseconds) do not count. */
export function quotaUsage(resource: QuotaResource, object: KubeObject, now: number): QuotaUsage {
  const single = quantityFromValue(1);
  const name = resource.group === '' ? resource.plural : `${resource.plural}.${resource.group}`;
  const usage: Record<string, Quantity> = { [`count/${name}`]: single };
  if (resource.group !== '') return usage;
  if (resourcesCountedByName.has(name)) usage[name] = single;
  if (name === 'pods') Object.assign(usage, podUsage(object as Pod, now));
  if (name === 'services') Object.assign(usage, serviceUsage(object as Service));
  if (name === 'persistentvolumeclaims') Object.assign(usage, claimUsage(object as PersistentVolumeClaim));
  return usage;
}

/**
 * Whether an object is within the scopes of a quota. Scopes select pods or claims, so a quota with scopes applies to
 * no other resource.
 */
export function quotaScopesMatch(spec: ResourceQuotaSpec, resource: QuotaResource, object: KubeObject): boolean {
  const requirements = [
    ...(spec.scopes ?? []).map((scopeName) => ({ scopeName, operator: 'Exists' })),
    ...(spec.scopeSelector?.matchExpressions ?? []),
  ];
  if (requirements.length === 0) return true;
  if (resource.group !== '') return false;
  if (resource.plural === 'persistentvolumeclaims')
    return requirements.every((requirement) => matchesClaimScope(object as PersistentVolumeClaim, requirement));
  return resource.plural === 'pods' && requirements.every((requirement) => matchesScope(object as Pod, requirement));
}

/**
 * Lists the limited resources that containers of a pod do not specify, such as `limits.cpu for: a,b; memory for: a`.
 * @returns undefined if none is missing
 */
export function missingQuotaResources(pod: Pod, hardNames: readonly string[]): string | undefined {
  const missing: string[] = [];
  for (const name of requiredContainerResources) {
    if (!hardNames.includes(name) || isResourceSet(pod.spec.resources, name)) continue;
    const containers = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
    const containersWithout = containers
      .filter(({ resources }) => !isResourceSet(resources, name))
      .map((container) => container.name);
    if (containersWithout.length > 0) missing.push(`${name} for: ${[...new Set(containersWithout)].sort().join(',')}`);
  }
  return missing.length === 0 ? undefined : missing.join('; ');
}

export function addQuotaUsage(sum: Record<string, Quantity>, usage: QuotaUsage): void {
  for (const [name, amount] of Object.entries(usage)) {
    const total = sum[name];
    sum[name] = total === undefined ? amount : addQuantities(total, amount);
  }
}

function isResourceSet(resources: Container['resources'], name: string): boolean {
  const [kind, resource] = name.includes('.') ? (name.split('.') as [string, string]) : ['requests', name];
  return resources?.[kind as 'requests' | 'limits']?.[resource] !== undefined;
}

function podUsage(pod: Pod, now: number): Record<string, Quantity> {
  if (isPodTerminal(pod) || isPastGracePeriod(pod, now)) return {};
  const usage: Record<string, Quantity> = { pods: quantityFromValue(1) };
  const held = withResourcesDuringResize(pod);
  const requests = resourceQuantities(podRequests(held));
  for (const [name, amount] of Object.entries(requests)) {
    usage[`requests.${name}`] = amount;
    if (['cpu', 'memory', 'ephemeral-storage'].includes(name) || name.startsWith('hugepages-')) usage[name] = amount;
  }
  const limits = resourceQuantities(podLimits(held));
  for (const name of ['cpu', 'memory', 'ephemeral-storage']) {
    const amount = limits[name];
    if (amount !== undefined) usage[`limits.${name}`] = amount;
  }
  return usage;
}

/**
 * Whether the grace period of a deleted pod has ended. Pods on a lost node stay in the API after that, but must not use
 * quota any longer.
 */
function isPastGracePeriod({ metadata }: Pod, now: number): boolean {
  if (metadata.deletionTimestamp === undefined || metadata.deletionGracePeriodSeconds === undefined) return false;
  return Date.parse(metadata.deletionTimestamp) < now;
}

function serviceUsage({ spec }: Service): Record<string, Quantity> {
  const usage: Record<string, Quantity> = {
    'services.loadbalancers': quantityFromValue(0),
    'services.nodeports': quantityFromValue(0),
  };
  const ports = spec.ports ?? [];
  if (spec.type === 'NodePort') usage['services.nodeports'] = quantityFromValue(ports.length);
  if (spec.type === 'LoadBalancer') {
    usage['services.loadbalancers'] = quantityFromValue(1);
    const withNodePort =
      spec.allocateLoadBalancerNodePorts === false ? ports.filter((port) => (port.nodePort ?? 0) !== 0) : ports;
    usage['services.nodeports'] = quantityFromValue(withNodePort.length);
  }
  return usage;
}

function claimUsage(claim: PersistentVolumeClaim): Record<string, Quantity> {
  const usage: Record<string, Quantity> = {};
  // A volume keeps the size that it has reached, also if the request is reduced afterwards.
  const sizes = [claim.spec.resources?.requests?.['storage'], claim.status?.allocatedResources?.['storage']];
  const storage = sizes
    .filter((size) => size !== undefined)
    .sort(compareQuantities)
    .at(-1);
  if (storage !== undefined) usage['requests.storage'] = parseQuantity(storage);
  const storageClass = storageClassOf(claim);
  if (storageClass === '') return usage;
  usage[`${storageClass}${storageClassSuffix}persistentvolumeclaims`] = quantityFromValue(1);
  if (storage !== undefined) usage[`${storageClass}${storageClassSuffix}requests.storage`] = parseQuantity(storage);
  return usage;
}

function matchesScope(pod: Pod, requirement: ScopedResourceSelectorRequirement): boolean {
  const { spec } = pod;
  switch (requirement.scopeName) {
    case 'Terminating':
      return spec.activeDeadlineSeconds !== undefined;
    case 'NotTerminating':
      return spec.activeDeadlineSeconds === undefined;
    case 'BestEffort':
      return podQosClass(pod) === 'BestEffort';
    case 'NotBestEffort':
      return podQosClass(pod) !== 'BestEffort';
    case 'PriorityClass':
      return matchesName(spec.priorityClassName ?? '', requirement);
    case 'CrossNamespacePodAffinity':
      return hasCrossNamespaceAffinity(pod);
    default:
      return false;
  }
}

/** A claim matches with any of its classes: the requested one, the current one, and the one that it is changing to. */
function matchesClaimScope(
  { spec, status }: PersistentVolumeClaim,
  requirement: ScopedResourceSelectorRequirement,
): boolean {
  if (requirement.scopeName !== 'VolumeAttributesClass') return false;
  const names = [
    spec.volumeAttributesClassName ?? '',
    status?.currentVolumeAttributesClassName ?? '',
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName ?? '',
  ].filter((name) => name !== '');
  return (names.length === 0 ? [''] : names).some((name) => matchesName(name, requirement));
}

function matchesName(name: string, { operator, values }: ScopedResourceSelectorRequirement): boolean {
  if (operator === 'Exists') return name !== '';
  if (operator === 'DoesNotExist') return name === '';
  const listed = values?.includes(name) === true;
  return operator === 'In' ? listed && name !== '' : !listed;
}

function hasCrossNamespaceAffinity({ spec: { affinity } }: Pod): boolean {
  const terms = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((single) => [
    ...(single?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(single?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map((weighted) => weighted.podAffinityTerm),
  ]);
  return terms.some((term) => (term.namespaces?.length ?? 0) > 0 || term.namespaceSelector !== undefined);
}
