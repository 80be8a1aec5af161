import { podRequests, type Pod, type PodResources } from '@wherry/api';
import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';

/**
 * A resource of which the node has too little for a pod. CPU is in thousandths, and all other resources are in whole
 * units.
 */
export interface ResourceShortage {
  readonly resource: string;
  readonly requested: number;
  readonly used: number;
  readonly capacity: number;
}

/**
 * Checks whether the requests of a pod fit on the node beside the other pods. Returns the first resource of which there
 * is too little, in upstream's order. Extended resources that the node does not have are ignored, because other
 * components of the cluster may provide them.
 */
export function findResourceShortage(
  pod: Pod,
  others: readonly Pod[],
  allocatable: Readonly<Record<string, string>>,
): ResourceShortage | undefined {
  const maxPods = quantityValue(allocatable['pods'] ?? '0');
  if (others.length >= maxPods) return { resource: 'pods', requested: 1, used: others.length, capacity: maxPods };
  const wanted = podRequests(pod);
  const used = others.map((other) => podRequests(other));
  const names = ['cpu', 'memory', 'ephemeral-storage', ...Object.keys(wanted.other).sort()];
  for (const resource of names) {
    const capacity = allocatable[resource];
    if (capacity === undefined && Object.hasOwn(wanted.other, resource)) continue;
    const shortage = {
      resource,
      requested: amountOf(wanted, resource),
      used: used.reduce((sum, requests) => sum + amountOf(requests, resource), 0),
      capacity: resource === 'cpu' ? quantityMilliValue(capacity ?? '0') : quantityValue(capacity ?? '0'),
    };
    if (shortage.requested > 0 && shortage.requested + shortage.used > shortage.capacity) return shortage;
  }
  return undefined;
}

export function shortageMessage({ resource, requested, used, capacity }: ResourceShortage): string {
  const numbers = `requested: ${requested}, used: ${used}, capacity: ${capacity}`;
  return `Node didn't have enough resource: ${resource}, ${numbers}`;
}

function amountOf(requests: PodResources, resource: string): number {
  if (resource === 'cpu') return requests.cpuMilli;
  if (resource === 'memory') return requests.memoryBytes;
  if (resource === 'ephemeral-storage') return requests.ephemeralStorageBytes;
  return requests.other[resource] ?? 0;
}
