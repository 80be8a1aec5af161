import { isPodReady, readyCondition, type Pod } from '@wherry/api';

/** A pod, and the number of pods with the same owner on its node. The pods of all ReplicaSets of a Deployment count. */
export interface PodWithRank {
  readonly pod: Pod;
  readonly related: number;
}

const deletionCost = 'controller.kubernetes.io/pod-deletion-cost';
const phases: Readonly<Record<string, number>> = { Pending: 0, Unknown: 1, Running: 2 };

/**
 * Compares pods so that those to delete first come first, like upstream's ActivePodsWithRanks. The criteria are, in
 * this order: not assigned, not running, not ready, a low deletion cost, many related pods on the node, ready for a
 * short time, many restarts, created recently. Times are compared on a logarithmic scale, so that the choice among pods
 * of one rollout is random.
 */
export function comparePodsForDeletion(a: PodWithRank, b: PodWithRank, now: number): number {
  const ready = isPodReady(a.pod);
  return (
    Number(isAssigned(a.pod)) - Number(isAssigned(b.pod)) ||
    phase(a.pod) - phase(b.pod) ||
    Number(ready) - Number(isPodReady(b.pod)) ||
    cost(a.pod) - cost(b.pod) ||
    b.related - a.related ||
    (ready ? compareAges(a.pod, b.pod, readySince(a.pod), readySince(b.pod), now) : 0) ||
    restarts(b.pod, 'containerStatuses') - restarts(a.pod, 'containerStatuses') ||
    restarts(b.pod, 'initContainerStatuses') - restarts(a.pod, 'initContainerStatuses') ||
    compareAges(a.pod, b.pod, createdAt(a.pod), createdAt(b.pod), now)
  );
}

function isAssigned(pod: Pod): boolean {
  return (pod.spec.nodeName ?? '') !== '';
}

function phase(pod: Pod): number {
  return phases[pod.status?.phase ?? 'Pending'] ?? 0;
}

/** Returns the deletion cost of a pod. It is 0 without the annotation or with an invalid one. */
function cost(pod: Pod): number {
  const text = pod.metadata.annotations?.[deletionCost];
  return text !== undefined && /^(0|-?[1-9][0-9]*)$/.test(text) ? Number(text) : 0;
}

function compareAges(a: Pod, b: Pod, sinceA: number, sinceB: number, now: number): number {
  if (sinceA === sinceB) return 0;
  if (Number.isNaN(sinceA) || Number.isNaN(sinceB)) return Number.isNaN(sinceA) ? -1 : 1;
  const difference = magnitude(now - sinceA) - magnitude(now - sinceB);
  if (difference !== 0) return difference;
  return (a.metadata.uid ?? '') < (b.metadata.uid ?? '') ? -1 : 1;
}

function magnitude(ageMs: number): number {
  return ageMs > 0 ? Math.floor(Math.log2(ageMs * 1e6)) : -1;
}

function readySince(pod: Pod): number {
  return Date.parse(readyCondition(pod)?.lastTransitionTime ?? '');
}

function createdAt(pod: Pod): number {
  return Date.parse(pod.metadata.creationTimestamp ?? '');
}

/**
 * Returns the highest number of restarts of any container in the list. In the list of init containers, only sidecars
 * count.
 */
function restarts(pod: Pod, list: 'containerStatuses' | 'initContainerStatuses'): number {
  const counted = (pod.status?.[list] ?? []).filter(
    ({ name }) =>
      list === 'containerStatuses' ||
      pod.spec.initContainers?.some((container) => container.name === name && container.restartPolicy === 'Always'),
  );
  return Math.max(0, ...counted.map((status) => status.restartCount));
}
