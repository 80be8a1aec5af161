import type { Pod } from '@wherry/api';
import { podGracePeriodSeconds, initContainers, isSidecar, runningContainers } from '../state/pod-properties.ts';
import type { PodHistory } from '../state/pod-history.ts';
import type { ObservedContainer, ObservedPod } from '../state/observed-pod.ts';
import type { PodAction, PodPlan } from './action.ts';

/**
 * The reason for stopping a pod. `ended`: its containers will not start again. `deleted`: it is marked for deletion in
 * the API. `removed`: it no longer exists in the API.
 */
export type EndReason = 'ended' | 'deleted' | 'removed';

/**
 * Plans the steps to stop a pod. First, its containers are stopped, sidecars last. Then its address and volumes are
 * released. If the pod was deleted, everything else is removed too.
 */
export function planEnd(pod: Pod, observed: ObservedPod, history: PodHistory, nowMs: number, why: EndReason): PodPlan {
  const running = runningContainers(observed);
  if (running.length > 0) {
    // If the pod was deleted by force, its containers get only one second.
    const longest = history.eviction?.graceSeconds ?? Number.POSITIVE_INFINITY;
    const grace = why === 'removed' ? 1 : Math.max(Math.min(podGracePeriodSeconds(pod), longest), 1);
    return { actions: nextToStop(pod, running).flatMap((instance) => planStop(instance, history, grace, nowMs)) };
  }
  if (why !== 'ended') return { actions: [{ type: 'tearDown' }] };
  return { actions: history.released ? [] : [{ type: 'release' }] };
}

/** Plans to stop a container, unless it is already being stopped with a deadline that is early enough. */
export function planStop(instance: ObservedContainer, history: PodHistory, grace: number, nowMs: number): PodAction[] {
  const current = history.kills[instance.id];
  // Another delete request can only shorten the grace period.
  if (current !== undefined && current.deadlineMs <= nowMs + grace * 1000) return [];
  return [
    {
      type: 'killContainer',
      id: instance.id,
      name: instance.name,
      graceSeconds: grace,
      message: `Stopping container ${instance.name}`,
    },
  ];
}

/**
 * Returns the containers to stop next: first all except sidecars, then the sidecars one by one, in the reverse order of
 * their start.
 */
function nextToStop(pod: Pod, running: readonly ObservedContainer[]): ObservedContainer[] {
  const sidecars = initContainers(pod)
    .filter(isSidecar)
    .map((container) => container.name);
  const others = running.filter((instance) => !sidecars.includes(instance.name));
  if (others.length > 0) return others;
  const last = sidecars.findLast((name) => running.some((instance) => instance.name === name));
  return running.filter((instance) => instance.name === last);
}
