import { podQosClass, podRequests, type Container, type Pod } from '@wherry/api';
import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import type { ResourceSettings } from '../state/observed-pod.ts';

export const cpuPeriodUs = 100_000;
const minCpuQuotaUs = 1000;

/**
 * Converts the resources of a container to cgroup settings, as upstream does: requests to CPU shares, and limits to
 * quotas. If a container has no limit, the limit of its pod is used.
 */
export function createResourceSettings(pod: Pod, container: Container): ResourceSettings {
  const { requests, limits } = container.resources ?? {};
  const ofPod = pod.spec.resources?.limits;
  const cpuLimit = limits?.cpu ?? ofPod?.cpu;
  const memory = quantityValue(limits?.memory ?? ofPod?.memory ?? '0');
  const cpuMilli = quantityMilliValue(cpuLimit ?? '0');
  return {
    cpuShares: cpuShares(quantityMilliValue(requests?.cpu ?? cpuLimit ?? '0')),
    ...(cpuMilli > 0 ? { cpuQuotaUs: cpuQuota(cpuMilli) } : {}),
    ...(memory > 0 ? { memoryBytes: memory } : {}),
  };
}

/** Converts thousandths of a CPU to CPU shares, the relative weight of a cgroup. */
export function cpuShares(milli: number): number {
  return Math.min(Math.max(Math.floor((milli * 1024) / 1000), 2), 262_144);
}

/** Converts thousandths of a CPU to the quota: microseconds of CPU time in each period of 100 ms. */
export function cpuQuota(milli: number): number {
  return Math.max(Math.floor((milli * cpuPeriodUs) / 1000), minCpuQuotaUs);
}

/** The sandbox is killed after all containers, because the whole pod would have to start again. */
export const sandboxOomScore = -998;
const guaranteedScore = -997;
const bestEffortScore = 1000;

/**
 * Computes the OOM score adjustment of a container as in upstream. If the node runs out of memory, the kernel first
 * kills containers that use much more than they requested.
 */
export function oomScore(pod: Pod, container: Container, nodeMemoryBytes: number): number {
  if (pod.spec.priorityClassName === 'system-node-critical') return guaranteedScore;
  const qos = podQosClass(pod);
  if (qos === 'Guaranteed') return guaranteedScore;
  if (qos === 'BestEffort') return bestEffortScore;
  const unassigned = unassignedMemory(pod);
  const scoreOf = ({ resources }: Container): number => {
    const request = quantityValue(resources?.requests?.memory ?? '0') + unassigned;
    return 1000 - Math.floor((1000 * request) / nodeMemoryBytes);
  };
  let score = scoreOf(container);
  // A sidecar must not be killed before the containers that depend on it.
  const isSidecar = pod.spec.initContainers?.some(
    ({ name, restartPolicy }) => name === container.name && restartPolicy === 'Always',
  );
  if (isSidecar) score = Math.min(score, Math.max(...pod.spec.containers.map(scoreOf)));
  return Math.min(Math.max(score, 1000 + guaranteedScore), bestEffortScore - 1);
}

/**
 * Returns the share of each container in the memory that is requested only for the pod as a whole (spec.resources): the
 * pod's request minus the requests of its containers, divided by the number of containers.
 */
function unassignedMemory(pod: Pod): number {
  const ofPod = quantityValue(pod.spec.resources?.requests?.memory ?? '0');
  if (ofPod === 0) return 0;
  const spec = { ...pod.spec, resources: undefined, overhead: undefined };
  const count = pod.spec.containers.length + (pod.spec.initContainers?.length ?? 0);
  return Math.floor(Math.max(ofPod - podRequests({ ...pod, spec }).memoryBytes, 0) / count);
}
