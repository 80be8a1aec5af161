import type { Pod } from '@wherry/api';
import { readCgroupUsage, type CgroupUsage } from '../cgroups/cgroup-usage.ts';
import { newestInstance } from '../pod/state/observed-pod.ts';
import { allContainers } from '../pod/state/pod-properties.ts';
import { readCpuSeconds, readNodeMemory } from './node-usage.ts';
import type { StatsSources } from './stats-sources.ts';

/**
 * CPU and memory usage of the node and its pods: the part of upstream's stats/v1alpha1 Summary that a metrics-server
 * reads.
 */
export interface ResourceSummary {
  readonly node: ResourceUsage & { readonly nodeName: string };
  readonly pods: readonly PodSummary[];
}

export interface PodSummary extends Partial<ResourceUsage> {
  readonly podRef: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly containers: readonly (ResourceUsage & { readonly name: string; readonly startTime: string })[];
}

interface ResourceUsage {
  readonly cpu: {
    readonly time: string;
    readonly usageCoreNanoSeconds: number;
  };
  readonly memory: {
    readonly time: string;
    readonly availableBytes?: number;
    readonly usageBytes: number;
    /** Memory usage without inactive page cache, which the kernel frees first. */
    readonly workingSetBytes: number;
    readonly rssBytes: number;
  };
}

/**
 * Measures the CPU and memory usage of the node and its pods. It reads as few files as possible, because
 * metrics-servers request it often. The runtime's own statistics are not used, because they can take a second for
 * each container.
 */
export async function readResourceSummary(parts: StatsSources, pods: readonly Pod[]): Promise<ResourceSummary> {
  const time = new Date(parts.now()).toISOString();
  const summaries: PodSummary[] = [];
  for (const pod of pods) {
    summaries.push(podSummary(parts, pod, time));
    // The files of a pod are read synchronously. Other requests are served between two pods.
    await new Promise(setImmediate);
  }
  return { node: nodeSummary(parts.nodeName, time), pods: summaries };
}

function nodeSummary(nodeName: string, time: string): ResourceSummary['node'] {
  const { availableBytes, usageBytes, workingSetBytes, rssBytes } = readNodeMemory();
  return {
    nodeName,
    cpu: { time, usageCoreNanoSeconds: Math.round(readCpuSeconds() * 1e9) },
    memory: { time, availableBytes, usageBytes, workingSetBytes, rssBytes },
  };
}

/** Reads the CPU and memory usage of a pod. Both are missing if no container runs. */
function podSummary({ containerCache }: StatsSources, pod: Pod, time: string): PodSummary {
  const { name, namespace = '', uid = '' } = pod.metadata;
  const observed = containerCache.pod(uid);
  const containers: PodSummary['containers'][number][] = [];
  const total = { cpuNanoseconds: 0, memoryBytes: 0, workingSetBytes: 0, rssBytes: 0 };
  for (const container of allContainers(pod)) {
    const instance = newestInstance(observed, container.name);
    const usage = instance?.state === 'running' ? readCgroupUsage(instance) : undefined;
    if (instance === undefined || usage === undefined) continue;
    total.cpuNanoseconds += usage.cpuNanoseconds;
    total.memoryBytes += usage.memoryBytes;
    total.workingSetBytes += usage.workingSetBytes;
    total.rssBytes += usage.rssBytes;
    const startTime = new Date(instance.startedAtMs).toISOString();
    containers.push({ name: container.name, startTime, ...resourceUsage(usage, time) });
  }
  return {
    podRef: { name, namespace, uid },
    containers,
    ...(containers.length === 0 ? {} : resourceUsage(total, time)),
  };
}

function resourceUsage(
  { cpuNanoseconds, memoryBytes, workingSetBytes, rssBytes }: CgroupUsage,
  time: string,
): ResourceUsage {
  return {
    cpu: { time, usageCoreNanoSeconds: cpuNanoseconds },
    memory: { time, usageBytes: memoryBytes, workingSetBytes, rssBytes },
  };
}
