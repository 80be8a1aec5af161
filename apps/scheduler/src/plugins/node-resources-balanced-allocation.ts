import { maxNodeScore, resourceUseWithPod, type NodeInfo, type Plugin, type PodInfo } from '@wherry/scheduling';

export interface BalancedAllocationOptions {
  /** Names of the resources whose use is balanced, such as `cpu` and `memory`. */
  readonly resources: readonly string[];
}

/** Prefers nodes on which the pod makes the requested shares of the resources, such as cpu and memory, more equal. */
export function nodeResourcesBalancedAllocation({ resources }: BalancedAllocationOptions): Plugin {
  const isDefault = resources.length === 2 && resources.includes('cpu') && resources.includes('memory');
  const gain = isDefault ? gainOfCpuAndMemory : (info: PodInfo, node: NodeInfo) => gainOf(resources, info, node);
  return {
    name: 'NodeResourcesBalancedAllocation',
    preScore: (_cycle, info) => (resources.every((name) => requestOf(name, info) === 0) ? 'skip' : undefined),
    score(_cycle, info, node) {
      // Half of the range is for pods that make the balance worse, half for pods that improve it (upstream since
      // v1.35).
      return maxNodeScore / 2 + Math.trunc((maxNodeScore / 2 + gain(info, node)) / 2);
    },
  };
}

function requestOf(name: string, { requests }: PodInfo): number {
  if (name === 'cpu') return requests.cpuMilli;
  if (name === 'memory') return requests.memoryBytes;
  return name === 'ephemeral-storage' ? requests.ephemeralStorageBytes : (requests.other[name] ?? 0);
}

/**
 * Returns how much the pod improves the balance between cpu and memory on the node. The function has no loops, because
 * it runs for every pod and node.
 */
function gainOfCpuAndMemory({ requests }: PodInfo, { requested, allocatable }: NodeInfo): number {
  if (allocatable.cpuMilli === 0 || allocatable.memoryBytes === 0) return 0;
  const cpuMilli = requested.cpuMilli + requests.cpuMilli;
  const memoryBytes = requested.memoryBytes + requests.memoryBytes;
  return (
    balanceOfTwo(cpuMilli / allocatable.cpuMilli, memoryBytes / allocatable.memoryBytes) -
    balanceOfTwo(requested.cpuMilli / allocatable.cpuMilli, requested.memoryBytes / allocatable.memoryBytes)
  );
}

function balanceOfTwo(cpu: number, memory: number): number {
  return Math.trunc((1 - Math.abs(Math.min(1, cpu) - Math.min(1, memory)) / 2) * maxNodeScore);
}

function gainOf(resources: readonly string[], info: PodInfo, node: NodeInfo): number {
  const before: number[] = [];
  const withPod: number[] = [];
  for (const name of resources) {
    const { requested, allocatable } = resourceUseWithPod(name, node, info, node.requested, info.requests);
    if (allocatable === 0) continue;
    withPod.push(Math.min(1, requested / allocatable));
    before.push(Math.min(1, (requested - requestOf(name, info)) / allocatable));
  }
  return balanceOf(withPod) - balanceOf(before);
}

/** Returns maxNodeScore if the same share of each resource is requested, and less the more the shares differ. */
function balanceOf(shares: readonly number[]): number {
  const mean = shares.reduce((sum, share) => sum + share, 0) / (shares.length || 1);
  const variance = shares.reduce((sum, share) => sum + (share - mean) ** 2, 0) / (shares.length || 1);
  return Math.trunc((1 - Math.sqrt(variance)) * maxNodeScore);
}
