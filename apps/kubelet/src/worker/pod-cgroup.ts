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

/** Sets the group kill and the swap space of a container that has started or was resized. */
export function adjustCgroup({ parts, uid }: PodHandle, id: string): Promise<void> {
  const containers = runningContainers(parts.containerCache.pod(uid)).filter((one) => one.id === id);
  return parts.cgroups.adjustContainers(uid, containers);
}
