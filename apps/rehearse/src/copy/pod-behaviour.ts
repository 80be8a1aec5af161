import { isNodeReady, isPodActive, isPodReady, nodes, pods, readyCondition, type Pod } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { BehaviourOf } from '@wherry/standalone/for-rehearse';
import type { Objects } from './objects.ts';

/** The API keeps no trace of the time that a pod has needed to stop. */
export const stopMs = 1_000;
const minStartMs = 1_000;
/** A pod that became ready even later has probably been ready before. */
const maxStartMs = 900_000;

/**
 * Lets copied pods stay as they are, and new pods start like their predecessors.
 * @param mayRepair whether the change can bring the configuration for which a pod waits
 */
export function behaviourFrom(real: Objects, mayRepair: boolean): BehaviourOf {
  const bound = real.list(pods).filter((pod) => pod.spec.nodeName && !(mayRepair && mayLackConfiguration(pod)));
  const wasReady = new Map(bound.map((pod) => [pod.metadata.uid, isPodReady(pod)]));
  const running = bound.filter((pod) => isPodActive(pod) && isNodeReady(real.get(nodes, pod.spec.nodeName)));
  const working = new Set(running.filter(isPodReady).map(revisionOf));
  const revisions = new Set(running.map(revisionOf));
  const startTimes = new Map([...Map.groupBy(running, familyOf)].map(([key, alike]) => [key, typicalStartMs(alike)]));
  return (pod) => {
    const stop = { afterMs: stopMs };
    const ready = wasReady.get(pod.metadata.uid);
    // The clock of a node may be ahead, so that its containers seem to start in the future.
    if (ready !== undefined) return { stop, exit: undefined, ready, readyAfterMs: -Infinity };
    const readyAfterMs = Math.max(startTimes.get(familyOf(pod)) ?? 0, firstProbeMs(pod), minStartMs);
    // Only a new Job completes. Those that run today go on, and a revision without a ready pod stays without one.
    if (!revisions.has(revisionOf(pod))) return { stop, readyAfterMs };
    return { stop, exit: undefined, ready: working.has(revisionOf(pod)), readyAfterMs };
  };
}

function mayLackConfiguration({ status }: Pod): boolean {
  const reasons = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].map(
    ({ state }) => state?.waiting?.reason,
  );
  return reasons.includes('ContainerCreating') || reasons.includes('CreateContainerConfigError');
}

/** Returns a key that the pods of all revisions of a workload share. */
function familyOf(pod: Pod): string {
  const { namespace, name, labels } = pod.metadata;
  const owner = controllerOf(pod);
  return `${namespace}/${owner?.kind}/${owner?.name.replace(`-${labels?.['pod-template-hash']}`, '') ?? name}`;
}

function revisionOf(pod: Pod): string {
  return `${controllerOf(pod)?.uid ?? pod.metadata.uid} ${pod.metadata.labels?.['controller-revision-hash']}`;
}

/** Returns the median. A pull or a failed probe only ever lengthens a time, so the shorter of two middle ones counts. */
function typicalStartMs(alike: readonly Pod[]): number | undefined {
  const times = alike
    .filter(isPodReady)
    .map(startMsOf)
    .filter((ms) => ms >= 0 && ms <= maxStartMs)
    .toSorted((a, b) => a - b);
  return times[Math.floor((times.length - 1) / 2)];
}

/** Returns the time from the start of a pod, or from the last restart of a container, until the pod was ready. */
function startMsOf(pod: Pod): number {
  const { startTime = '', containerStatuses = [] } = pod.status ?? {};
  const restarts = containerStatuses.flatMap(({ restartCount, state }) =>
    restartCount > 0 ? [Date.parse(state?.running?.startedAt ?? '')] : [],
  );
  return Date.parse(readyCondition(pod)?.lastTransitionTime ?? '') - Math.max(Date.parse(startTime), ...restarts);
}

function firstProbeMs({ spec }: Pod): number {
  const probes = spec.containers.flatMap(({ startupProbe, readinessProbe }) => [startupProbe, readinessProbe]);
  return 1_000 * Math.max(...probes.map((probe) => probe?.initialDelaySeconds ?? 0));
}
