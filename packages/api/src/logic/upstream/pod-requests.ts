import {
  formatQuantity,
  quantityFromMilliValue,
  quantityFromValue,
  quantityMilliValue,
  quantityValue,
  type Quantity,
} from '@wherry/apimachinery';
import type { Container } from '../../types/core/container.ts';
import type { PodStatus } from '../../types/core/pod-status.ts';
import type { Pod } from '../../types/core/pod.ts';

/** The resources of a pod. `other` holds all further resources by name: huge pages in bytes, and extended resources. */
export interface PodResources {
  cpuMilli: number;
  memoryBytes: number;
  ephemeralStorageBytes: number;
  other: Record<string, number>;
}

/**
 * Returns the resource requests that the scheduler counts for a pod. They are the larger of two sums, plus the pod's
 * overhead: the requests of all containers and sidecars, or those of the largest init container and the sidecars
 * started before it.
 */
export function podRequests(pod: Pod): PodResources {
  return podResources(pod, 'requests');
}

export function podLimits(pod: Pod): PodResources {
  return podResources(pod, 'limits');
}

/** Returns the resources by their names in the API, with CPU in cores. */
export function resourceAmounts({
  cpuMilli,
  memoryBytes,
  ephemeralStorageBytes,
  other,
}: PodResources): Record<string, number> {
  return { cpu: cpuMilli / 1000, memory: memoryBytes, 'ephemeral-storage': ephemeralStorageBytes, ...other };
}

/** Returns the resources as quantities, by their names in the API. */
export function resourceQuantities({
  cpuMilli,
  memoryBytes,
  ephemeralStorageBytes,
  other,
}: PodResources): Record<string, Quantity> {
  const found: Record<string, Quantity> = {};
  if (cpuMilli > 0) found['cpu'] = quantityFromMilliValue(cpuMilli);
  if (memoryBytes > 0) found['memory'] = quantityFromValue(memoryBytes, 'BinarySI');
  if (ephemeralStorageBytes > 0) found['ephemeral-storage'] = quantityFromValue(ephemeralStorageBytes, 'BinarySI');
  for (const [name, amount] of Object.entries(other)) found[name] = quantityFromValue(amount);
  return found;
}

/**
 * Whether a resize of the pod is not finished: the kubelet has not seen the newest spec yet, or the resize is pending
 * or in progress.
 */
export function isPodBeingResized({ metadata, status }: Pod): boolean {
  if (status?.observedGeneration === undefined) return false;
  if (status.observedGeneration !== metadata.generation) return true;
  return status.conditions?.some(({ type }) => type === 'PodResizePending' || type === 'PodResizeInProgress') === true;
}

/**
 * Returns the pod with the resources that count against its node and its quota during a resize: the largest of its
 * desired, allocated and actual totals. A resize that does not fit on the node is not carried out, so it does not count.
 */
export function withResourcesDuringResize(pod: Pod): Pod {
  if (!isPodBeingResized(pod)) return pod;
  const conditions = pod.status?.conditions ?? [];
  const isInfeasible = conditions.some(({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible');
  const desired = { ...pod, spec: { ...pod.spec, overhead: undefined } };
  const states = [withReportedResources(desired, 'allocated'), withReportedResources(desired, 'actual')];
  if (!isInfeasible) states.push(desired);
  // Only CPU and memory can be resized. In spec.resources, they replace the totals of the containers.
  const held = (kind: 'requests' | 'limits'): Record<string, string> => {
    const peak = noResources();
    for (const state of states) raiseToMaximum(peak, podResources(state, kind));
    const { cpuMilli, memoryBytes } = podResources(desired, kind);
    const list = { ...pod.spec.resources?.[kind] };
    if (peak.cpuMilli !== cpuMilli) list['cpu'] = formatQuantity(quantityFromMilliValue(peak.cpuMilli));
    if (peak.memoryBytes !== memoryBytes) list['memory'] = formatQuantity(quantityFromValue(peak.memoryBytes));
    return list;
  };
  return { ...pod, spec: { ...pod.spec, resources: { requests: held('requests'), limits: held('limits') } } };
}

/** Returns the pod with the resources that the kubelet has allocated or applied, as far as the status has them. */
function withReportedResources(pod: Pod, state: 'allocated' | 'actual'): Pod {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const statuses = new Map([...initContainerStatuses, ...containerStatuses].map((status) => [status.name, status]));
  const withReported = <T extends Pick<Container, 'resources'>>(spec: T, status: ReportedResources | undefined): T => {
    if (status?.resources === undefined) return spec;
    const requests = { ...status.resources.requests, ...(state === 'allocated' ? status.allocatedResources : {}) };
    return { ...spec, resources: { requests, limits: status.resources.limits } };
  };
  const reported = (container: Container): Container => withReported(container, statuses.get(container.name));
  const { containers, initContainers } = pod.spec;
  const spec = { ...pod.spec, containers: containers.map(reported), initContainers: initContainers?.map(reported) };
  return { ...pod, spec: withReported(spec, reportedPodLevelResources(pod)) };
}

type ReportedResources = Pick<PodStatus, 'resources' | 'allocatedResources'>;

/** Returns the reported values of the resources in spec.resources. The status can also have sums of the containers. */
function reportedPodLevelResources({ spec: { resources: own }, status }: Pod): ReportedResources | undefined {
  if (own === undefined || status?.resources === undefined) return undefined;
  const only = (kind: 'requests' | 'limits', list: Record<string, string> = {}): Record<string, string> =>
    Object.fromEntries(Object.entries(list).filter(([name]) => own[kind]?.[name] !== undefined));
  const { requests, limits } = status.resources;
  return {
    resources: { requests: only('requests', requests), limits: only('limits', limits) },
    allocatedResources: only('requests', status.allocatedResources),
  };
}

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

/**
 * Returns the QoS class of a pod. It depends on the cpu and memory of the pod itself (spec.resources) or, if these are
 * not set, on those of all containers, including init containers.
 */
export function podQosClass(pod: Pod): QosClass {
  const { resources: podLevel } = pod.spec;
  const hasPodLevel = Object.keys({ ...podLevel?.requests, ...podLevel?.limits }).length > 0;
  const containers = hasPodLevel ? [pod.spec] : [...pod.spec.containers, ...(pod.spec.initContainers ?? [])];
  let hasResources = false;
  let guaranteed = true;
  for (const { resources } of containers) {
    for (const name of ['cpu', 'memory']) {
      const limit = positiveMilliValue(resources?.limits?.[name]);
      const request = positiveMilliValue(resources?.requests?.[name]);
      if (limit !== undefined || request !== undefined) hasResources = true;
      if (limit === undefined || (request !== undefined && request !== limit)) guaranteed = false;
    }
  }
  if (!hasResources) return 'BestEffort';
  return guaranteed ? 'Guaranteed' : 'Burstable';
}

function positiveMilliValue(text: string | undefined): number | undefined {
  const milli = text === undefined ? 0 : quantityMilliValue(text);
  return milli > 0 ? milli : undefined;
}

function podResources(pod: Pod, kind: 'requests' | 'limits'): PodResources {
  const sum = noResources();
  const sidecars = noResources();
  const initPeak = noResources();
  for (const container of pod.spec.containers) addResourceList(sum, container.resources?.[kind]);
  for (const container of pod.spec.initContainers ?? []) {
    const own = container.resources?.[kind];
    // Only the resources of this container can reach a new peak. The sum includes those of the sidecars alone.
    const withSidecars = { ...sidecars, other: {} as PodResources['other'] };
    for (const name in own) if (Object.hasOwn(sidecars.other, name)) withSidecars.other[name] = sidecars.other[name]!;
    addResourceList(withSidecars, own);
    raiseToMaximum(initPeak, withSidecars);
    if (!isSidecar(container)) continue;
    addResourceList(sum, own);
    addResourceList(sidecars, own);
  }
  raiseToMaximum(sum, initPeak);
  if (pod.spec.resources?.[kind] !== undefined) applyPodLevelResources(sum, pod.spec.resources[kind]);
  addResourceList(sum, kind === 'limits' ? overheadOfLimits(pod, sum) : pod.spec.overhead);
  return sum;
}

/** The overhead raises only the limits that a pod has. */
function overheadOfLimits({ spec: { overhead = {} } }: Pod, limits: PodResources): Record<string, string> {
  const amounts = resourceAmounts(limits);
  return Object.fromEntries(Object.entries(overhead).filter(([name]) => (amounts[name] ?? 0) > 0));
}

export function isSidecar(container: Container | undefined): boolean {
  return container?.restartPolicy === 'Always';
}

function noResources(): PodResources {
  return { cpuMilli: 0, memoryBytes: 0, ephemeralStorageBytes: 0, other: {} };
}

function addResourceList(sum: PodResources, list: Record<string, string> | undefined): void {
  for (const [name, text] of Object.entries(list ?? {})) {
    if (name === 'cpu') sum.cpuMilli += quantityMilliValue(text);
    else if (name === 'memory') sum.memoryBytes += quantityValue(text);
    else if (name === 'ephemeral-storage') sum.ephemeralStorageBytes += quantityValue(text);
    else sum.other[name] = (sum.other[name] ?? 0) + quantityValue(text);
  }
}

function raiseToMaximum(into: PodResources, candidate: PodResources): void {
  into.cpuMilli = Math.max(into.cpuMilli, candidate.cpuMilli);
  into.memoryBytes = Math.max(into.memoryBytes, candidate.memoryBytes);
  into.ephemeralStorageBytes = Math.max(into.ephemeralStorageBytes, candidate.ephemeralStorageBytes);
  for (const [name, value] of Object.entries(candidate.other)) {
    into.other[name] = Math.max(into.other[name] ?? 0, value);
  }
}

/**
 * Replaces the sum of the containers' resources with the resources of the pod itself (spec.resources) where these are
 * set.
 */
function applyPodLevelResources(sum: PodResources, list: Record<string, string>): void {
  if (list['cpu'] !== undefined) sum.cpuMilli = quantityMilliValue(list['cpu']);
  if (list['memory'] !== undefined) sum.memoryBytes = quantityValue(list['memory']);
}
