import type { NodeInfo, NodeResources } from '../state/node-info.ts';
import type { PodInfo } from '../state/pod-info.ts';

export interface WeightedResource {
  readonly name: string;
  readonly weight: number;
}

/**
 * The requested and the allocatable amount of a resource on a node, if the new pod ran there. `allocatable` is 0 if the
 * resource does not count for the score.
 */
export interface ResourceUse {
  readonly requested: number;
  readonly allocatable: number;
}

type Sums = Pick<NodeResources, 'cpuMilli' | 'memoryBytes'>;

/**
 * Returns the use of a resource on a node, if the new pod ran there. The amounts of cpu and memory come from `ofNode`
 * and `ofPod`: either the actual requests, or those with a minimum for containers without requests.
 */
export function resourceUseWithPod(
  name: string,
  node: NodeInfo,
  info: PodInfo,
  ofNode: Sums,
  ofPod: Sums,
): ResourceUse {
  const { allocatable, requested } = node;
  switch (name) {
    case 'cpu':
      return { requested: ofNode.cpuMilli + ofPod.cpuMilli, allocatable: allocatable.cpuMilli };
    case 'memory':
      return { requested: ofNode.memoryBytes + ofPod.memoryBytes, allocatable: allocatable.memoryBytes };
    case 'ephemeral-storage':
      return {
        requested: requested.ephemeralStorageBytes + info.requests.ephemeralStorageBytes,
        allocatable: allocatable.ephemeralStorageBytes,
      };
    default: {
      const wanted = info.requests.other[name] ?? 0;
      if (wanted === 0) return { requested: 0, allocatable: 0 };
      return { requested: (requested.other[name] ?? 0) + wanted, allocatable: allocatable.other[name] ?? 0 };
    }
  }
}
