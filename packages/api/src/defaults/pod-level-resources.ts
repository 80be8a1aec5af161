import { compareQuantities } from '@wherry/apimachinery';
import { containerTotals } from '../logic/upstream/container-totals.ts';
import type { PodSpec } from '../types/core/pod.ts';

type ResourceList = Record<string, string>;

const isHugePages = (name: string): boolean => name.startsWith('hugepages-');
const isCpuOrMemory = (name: string): boolean => name === 'cpu' || name === 'memory';
const isSupported = (name: string): boolean => isCpuOrMemory(name) || isHugePages(name);

/**
 * Completes spec.resources of a pod that has a request or a limit there. Call it after admission, which can add
 * containers and resources.
 *
 * - A missing request is the total of the containers or, if they have none, the limit of the pod.
 * - A missing limit is the total of the containers if each of them has a limit, and at least the request of the pod.
 * - Huge pages that only containers name get the total of their limits, as limit and as request.
 */
export function withDefaultPodLevelResources(spec: PodSpec): PodSpec {
  const own = spec.resources ?? {};
  if (Object.keys({ ...own.requests, ...own.limits }).length === 0) return spec;
  const totalRequests = select(
    containerTotals(spec, 'requests'),
    (name, total) => isCpuOrMemory(name) && total !== '0',
  );
  const totalLimits = select(containerTotals(spec, 'limits'), (name, total) => isSupported(name) && total !== '0');
  const hugePages = select(totalLimits, (name) => isHugePages(name) && own.requests?.[name] === undefined);
  const limits = { ...hugePages, ...own.limits };
  const requests = { ...select(limits, isSupported), ...totalRequests, ...own.requests };
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  for (const [name, total] of Object.entries(totalLimits)) {
    const request = requests[name];
    if (request === undefined || containers.some(({ resources }) => resources?.limits?.[name] === undefined)) continue;
    limits[name] ??= compareQuantities(request, total) > 0 ? request : total;
  }
  const resources = { ...own, requests };
  if (Object.keys(limits).length > 0) resources.limits = limits;
  return { ...spec, resources };
}

function select(list: ResourceList, matches: (name: string, amount: string) => boolean): ResourceList {
  return Object.fromEntries(Object.entries(list).filter(([name, amount]) => matches(name, amount)));
}
