import {
  isPodBeingResized,
  podQosClass,
  podRequests,
  withResourcesDuringResize,
  type Container,
  type Pod,
} from '@wherry/api';
import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import { findResourceShortage, shortageMessage } from '../admission/resource-fit.ts';
import { createResourceSettings } from '../settings/resource-settings.ts';
import {
  changedResources,
  findPendingAllocation,
  needsRestart,
  resizableContainers,
  type ResizableResource,
} from '../state/allocation.ts';
import {
  newestInstance,
  type ObservedContainer,
  type ObservedPod,
  type ResourceSettings,
} from '../state/observed-pod.ts';
import type { PendingResize, PodHistory, ConditionState } from '../state/pod-history.ts';
import { readySandbox } from '../state/pod-properties.ts';

/** The state of a node that decides about a resize. */
export interface ResizeContext {
  observed(): ObservedPod;
  /** Returns the other pods that use resources of the node. */
  others(): readonly Pod[];
  readonly allocatable: Readonly<Record<string, string>>;
}

/**
 * Grants the resources in the pod's spec, and records this in its history. If the node has too few free resources, the
 * resize stays pending.
 * @returns the event to record, if something has changed
 */
export function grantResize(
  pod: Pod,
  { granted, history }: { readonly granted: Pod; readonly history: PodHistory },
  context: ResizeContext,
): { type: 'Normal' | 'Warning'; reason: string; message: string } | undefined {
  const before = history.resize.pending;
  history.allocation = findPendingAllocation(granted, pod);
  history.resize.pending = undefined;
  if (history.allocation === undefined) return undefined;
  const pending = checkResize(pod, context.others(), context.allocatable);
  const { generation } = pod.metadata;
  if (pending !== undefined) {
    history.resize.pending = { ...pending, generation };
    if (before?.reason === pending.reason && before.generation === generation) return undefined;
    const message = resizeEventMessage(`Pod resize ${pending.reason}`, pod, pending.message);
    return { type: 'Warning', reason: `Resize${pending.reason}`, message };
  }
  const observed = context.observed();
  for (const container of resizableContainers(pod)) {
    const changed = changedResources(history.allocation.containers.get(container.name), container.resources);
    const instance = newestInstance(observed, container.name);
    if (instance !== undefined && needsRestart(container, changed))
      history.resize.restarts[container.name] = instance.id;
  }
  history.resize.isPodStale = true;
  history.allocation = undefined;
  history.resize.error = undefined;
  history.resize.generation = generation;
  return { type: 'Normal', reason: 'ResizeStarted', message: resizeEventMessage('Pod resize started', pod) };
}

/** Checks whether the node has enough free resources to resize a pod. Returns undefined if it has. */
export function checkResize(
  pod: Pod,
  others: readonly Pod[],
  allocatable: Readonly<Record<string, string>>,
): PendingResize | undefined {
  const { cpuMilli, memoryBytes } = podRequests(pod);
  for (const [name, requested, capacity] of [
    ['cpu', cpuMilli, quantityMilliValue(allocatable['cpu'] ?? '0')],
    ['memory', memoryBytes, quantityValue(allocatable['memory'] ?? '0')],
  ] as const) {
    if (requested <= capacity) continue;
    const message = `Node didn't have enough capacity: ${name}, requested: ${requested}, capacity: ${capacity}`;
    return { reason: 'Infeasible', message };
  }
  const shortage = findResourceShortage(pod, others.map(withResourcesDuringResize), allocatable);
  return shortage && { reason: 'Deferred', message: shortageMessage(shortage) };
}

/**
 * Reports whether a resize has freed CPU or memory between two versions of a granted pod. A pod that shrinks holds its
 * old resources until its status has the new ones.
 */
export function hasFreedResources(before: Pod, after: Pod): boolean {
  if (!isPodBeingResized(before)) return false;
  const old = podRequests(withResourcesDuringResize(before));
  const held = podRequests(withResourcesDuringResize(after));
  return held.cpuMilli < old.cpuMilli || held.memoryBytes < old.memoryBytes;
}

/** Orders waiting resizes as upstream does: by priority, then Guaranteed pods, then the longest wait. */
export function compareWaitingResizes(a: Pod, b: Pod): number {
  const priority = (pod: Pod): number => pod.spec.priority ?? 0;
  const qosRank = (pod: Pod): number => (podQosClass(pod) === 'Guaranteed' ? 0 : 1);
  const sinceMs = ({ status }: Pod): number => {
    const time = status?.conditions?.find(({ type }) => type === 'PodResizePending')?.lastTransitionTime;
    return time ? Date.parse(time) : Number.MAX_SAFE_INTEGER;
  };
  return priority(b) - priority(a) || qosRank(a) - qosRank(b) || sinceMs(a) - sinceMs(b);
}

/**
 * Returns what must be done so that a running container gets its granted resources: nothing, an update of its limits,
 * or a restart.
 */
export function requiredResizeStep(
  pod: Pod,
  container: Container,
  instance: ObservedContainer,
  history: PodHistory,
): 'none' | 'update' | 'restart' {
  const changed = differences(instance.resources, createResourceSettings(pod, container));
  if (history.resize.restarts[container.name] === instance.id || needsRestart(container, changed)) return 'restart';
  return changed.length > 0 ? 'update' : 'none';
}

/** Returns the resource settings to update. The memory limit is left out if it stays the same. */
export function changedResourceSettings(actual: ResourceSettings, wanted: ResourceSettings): ResourceSettings {
  const { memoryBytes, ...cpu } = wanted;
  return memoryBytes === actual.memoryBytes ? cpu : wanted;
}

/** Reports whether the pod or one of its running containers does not have its granted limits yet. */
export function isResizing(pod: Pod, observed: ObservedPod, history: PodHistory): boolean {
  const isPodStale = history.resize.isPodStale === true && readySandbox(observed) !== undefined;
  return isPodStale || hasContainersToResize(pod, observed, history);
}

export function hasContainersToResize(pod: Pod, observed: ObservedPod, history: PodHistory): boolean {
  return resizableContainers(pod).some((container) => {
    const instance = observed.containers.find(({ name }) => name === container.name);
    return instance?.state === 'running' && requiredResizeStep(pod, container, instance, history) !== 'none';
  });
}

/**
 * Returns the conditions about a resize: PodResizePending while it waits for free resources, and PodResizeInProgress
 * until the limits of all containers have been changed.
 */
export function resizeConditions({
  pod,
  observed,
  history,
}: {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly history: PodHistory;
}): ConditionState[] {
  const { pending, generation, error } = history.resize;
  const found: ConditionState[] = [];
  if (pending !== undefined) {
    const { reason, message } = pending;
    const observedGeneration = pending.generation;
    found.push({ type: 'PodResizePending', status: 'True', reason, message, observedGeneration });
  }
  if (isResizing(pod, observed, history)) {
    const cause = error && { reason: 'Error', message: error.message };
    found.push({ type: 'PodResizeInProgress', status: 'True', ...cause, observedGeneration: generation });
  }
  return found;
}

/**
 * Returns the resources whose limits must be changed. A missing limit is ignored, because a resize cannot remove a
 * limit.
 */
function differences(actual: ResourceSettings, wanted: ResourceSettings): ResizableResource[] {
  const differs = (name: 'cpuQuotaUs' | 'memoryBytes'): boolean =>
    wanted[name] !== undefined && wanted[name] !== actual[name];
  return [
    ...(wanted.cpuShares !== actual.cpuShares || differs('cpuQuotaUs') ? (['cpu'] as const) : []),
    ...(differs('memoryBytes') ? (['memory'] as const) : []),
  ];
}

/** Returns the message of an event about a resize. It contains the resources of all containers as JSON. */
export function resizeEventMessage(text: string, pod: Pod, error?: string): string {
  const list = (containers: readonly Container[] | undefined) =>
    containers?.length
      ? containers.map(({ name, resources: { limits, requests } = {} }) => ({ name, resources: { limits, requests } }))
      : undefined;
  const { initContainers, containers } = pod.spec;
  const { generation } = pod.metadata;
  const summary = { initContainers: list(initContainers), containers: list(containers), generation, error };
  return `${text}: ${JSON.stringify(summary)}`;
}
