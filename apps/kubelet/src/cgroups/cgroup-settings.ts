import { podLimits, podRequests, type Pod } from '@wherry/api';
import { quantityMilliValue } from '@wherry/apimachinery';
import { cpuQuota, cpuShares } from '../pod/settings/resource-settings.ts';
import { resizableContainers } from '../pod/state/allocation.ts';
import type { ObservedContainer, ResourceSettings } from '../pod/state/observed-pod.ts';

/** The weight and the limits of a cgroup. A missing value means no limit. */
export interface CgroupSettings extends ResourceSettings {
  /** Maximum number of processes and threads. */
  readonly pids?: number | undefined;
}

/** The sandbox and the start of a container need memory too. Each container still has its own limit. */
const minSumOfMemoryBytes = 16 * 2 ** 20;

/**
 * Computes the settings of a pod's cgroup as in upstream. The pod has a limit if spec.resources has one, or if each of
 * its containers has one.
 *
 * @param running the containers that run now. During a resize, the limits of the pod stay high enough for those that
 * they still have, because cgroup v1 refuses a CPU limit below that of a child.
 */
export function podCgroupSettings(
  pod: Pod,
  running: readonly Pick<ObservedContainer, 'name' | 'resources'>[],
): CgroupSettings {
  const containers = resizableContainers(pod);
  const names = new Set(containers.map(({ name }) => name));
  const current = running.filter(({ name }) => names.has(name)).map(({ resources }) => resources);
  const limitOf = (name: 'cpu' | 'memory', wanted: number, inUse: number[], minSum = 0): number | undefined => {
    const isLimited = ({ resources }: Pick<Pod['spec'], 'resources'>): boolean =>
      quantityMilliValue(resources?.limits?.[name] ?? '0') > 0;
    if (isLimited(pod.spec)) return Math.max(wanted, ...inUse);
    const sum = inUse.reduce((total, amount) => total + amount, 0);
    return containers.every(isLimited) ? Math.max(wanted, sum, minSum) : undefined;
  };
  const { cpuMilli, memoryBytes } = podLimits(pod);
  const quotas = current.map((settings) => settings.cpuQuotaUs ?? 0);
  const sizes = current.map((settings) => settings.memoryBytes ?? 0);
  return {
    cpuShares: cpuShares(podRequests(pod).cpuMilli),
    cpuQuotaUs: limitOf('cpu', cpuQuota(cpuMilli), quotas),
    memoryBytes: limitOf('memory', memoryBytes, sizes, minSumOfMemoryBytes),
  };
}

/** Converts CPU shares (2 to 262,144) to the weight of cgroup v2 (1 to 10,000), as upstream's kubelet does. */
export function cpuWeight(shares: number): number {
  return 1 + Math.floor(((shares - 2) * 9999) / 262_142);
}
