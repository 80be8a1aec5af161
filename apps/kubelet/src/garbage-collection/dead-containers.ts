import { newestInstance, type ObservedContainer, type ObservedPod } from '../pod/state/observed-pod.ts';

/** Limits for the number of exited containers. A negative number means no limit. */
export interface DeadContainerPolicy {
  /** Minimum age of containers that are removed. */
  readonly minAgeMs: number;
  /** Maximum number of exited instances to keep of each container in a pod. */
  readonly maxPerContainer: number;
  /** Maximum number of exited containers to keep on the node. */
  readonly maxContainers: number;
}

export interface PodWithDeadContainers {
  readonly observed: ObservedPod;
  /** Whether the pod has ended, so that none of its containers will be restarted. */
  readonly hasEnded: boolean;
}

/**
 * Returns the ids of the exited containers to remove, as in upstream. While a pod has not ended, the newest instance of
 * each container is kept, because the next restart depends on its exit code and time.
 * @param removeEnded whether to remove all containers of pods that have ended, to free disk space
 */
export function deadContainersToRemove(
  pods: readonly PodWithDeadContainers[],
  { minAgeMs, maxPerContainer, maxContainers }: DeadContainerPolicy,
  nowMs: number,
  removeEnded = false,
): string[] {
  const removed = new Set<string>();
  let groups: Group[] = [];
  for (const pod of pods) {
    const dead = pod.observed.containers.filter(
      ({ state, createdAtMs }) => state === 'exited' && createdAtMs <= nowMs - minAgeMs,
    );
    if (removeEnded && pod.hasEnded) for (const { id } of dead) removed.add(id);
    else
      groups.push(
        ...Map.groupBy(dead, ({ name }) => name)
          .values()
          .map((instances) => group(pod, instances)),
      );
  }
  const limit = (max: number): void => {
    groups = groups.map(({ kept, removable }) => {
      const excess = removable.splice(Math.max(max - kept, 0));
      for (const { id } of excess) removed.add(id);
      return { kept, removable };
    });
  };
  if (maxPerContainer >= 0) limit(maxPerContainer);
  const excess = (): number =>
    groups.reduce((sum, { kept, removable }) => sum + kept + removable.length, -maxContainers);
  if (maxContainers < 0 || excess() <= 0) return [...removed];
  // At first, all containers are limited to the same number of instances, so that one that restarts often does not
  // displace the others.
  limit(Math.max(Math.floor(maxContainers / groups.length), 1));
  const oldest = groups.flatMap(({ removable }) => removable).sort((a, b) => a.createdAtMs - b.createdAtMs);
  for (const { id } of oldest.slice(0, Math.max(excess(), 0))) removed.add(id);
  return [...removed];
}

/** The exited instances of one container. */
interface Group {
  /** Number of exited instances to keep: 1 if the newest instance has exited and may be restarted, otherwise 0. */
  readonly kept: number;
  /** The other exited instances, newest first. */
  readonly removable: ObservedContainer[];
}

function group({ observed, hasEnded }: PodWithDeadContainers, instances: readonly ObservedContainer[]): Group {
  const isNeeded = ({ id, name }: ObservedContainer): boolean => !hasEnded && newestInstance(observed, name)?.id === id;
  const removable = instances.filter((instance) => !isNeeded(instance));
  return { kept: instances.length - removable.length, removable };
}
