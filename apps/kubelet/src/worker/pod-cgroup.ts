import type { Pod } from '@wherry/api';
import { runningContainers } from '../pod/state/pod-properties.ts';
import type { PodHandle } from './pod-handle.ts';

/**
 * Sets the weight and the limits of the pod as a whole, if its sandbox has a cgroup.
 * @param cgroupParent the parent cgroup of the running sandbox
 */
export async function setPodCgroup(worker: PodHandle, pod: Pod, cgroupParent: string | undefined): Promise<void> {
  const { cgroups, containerCache } = worker.parts;
  if (cgroupParent === undefined) return;
  await cgroups.setPod(pod, cgroupParent, runningContainers(containerCache.pod(worker.uid)));
  worker.history.hasCgroupSettings = true;
}

/** Makes the kernel kill all processes of a container together if it runs out of memory. */
export function killAsGroup({ parts, uid }: PodHandle, id: string): void {
  parts.cgroups.killAsGroups(runningContainers(parts.containerCache.pod(uid)).filter((one) => one.id === id));
}
