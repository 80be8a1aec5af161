import type { Pod } from '@wherry/api';
import { isPodActive } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import { amountOf, type Quantities } from './amounts.ts';
import { maxContainers } from './autoscaler.ts';
import { dayMs, emptyHistogram, withSample, type Histogram } from './histogram.ts';
import { withActualResources } from './pod-resources.ts';

/** The usage of the pods of one autoscaler, by the name of the container. */
export type History = ReadonlyMap<string, ContainerHistory>;

export interface ContainerHistory {
  readonly cpu: Histogram;
  /** One sample for each pod and finished day: its peak. */
  readonly memory: Histogram;
  /** The times and the number of the CPU samples. */
  readonly firstSampleMs: number | undefined;
  readonly lastSampleMs: number | undefined;
  readonly sampleCount: number;
  /** The time of the checkpoint from which the history was read. Earlier OOM kills are in the histogram. */
  readonly restoredAtMs: number;
  /** The container in each pod, by the uid of the pod. */
  readonly instances: ReadonlyMap<string, Instance>;
}

interface Instance {
  readonly lastSampleMs: number;
  readonly lastKillMs: number;
  /** The memory request at the last observation. A kill may be reported after the resize that follows it. */
  readonly requestBytes: number;
  readonly day: MemoryDay | undefined;
}

/** The peak of the current day. */
interface MemoryDay {
  readonly endMs: number;
  readonly usedBytes: number;
  /** The estimate after an OOM kill. It is separate, so that repeated kills do not raise it without a new request. */
  readonly neededBytes: number;
}

export interface PodMetrics extends KubeObject {
  readonly timestamp: string;
  readonly containers: readonly { readonly name: string; readonly usage: Quantities }[];
}

const cpuSampleWeight = 0.1;
const oomBumpRatio = 1.2;
const oomMinBumpBytes = 100 * 2 ** 20;
/** Time after which the history of a container is dropped if the pods no longer have it. */
const retentionMs = 8 * dayMs;

export const emptyContainerHistory: ContainerHistory = {
  cpu: emptyHistogram('cpu'),
  memory: emptyHistogram('memory'),
  firstSampleMs: undefined,
  lastSampleMs: undefined,
  sampleCount: 0,
  restoredAtMs: 0,
  instances: new Map(),
};

/**
 * Adds the current usage and the new OOM kills of pods to a history. A sample or a kill is counted only once.
 * @param metrics by the name of the pod
 */
export function observePods(
  history: History,
  pods: readonly Pod[],
  metrics: ReadonlyMap<string, PodMetrics>,
  nowMs: number,
): History {
  const containers = pods
    .map(withActualResources)
    .flatMap((pod) => pod.spec.containers.map(({ name }) => ({ name, pod })));
  const byName = Map.groupBy(containers, ({ name }) => name);
  const next = new Map<string, ContainerHistory>();
  // Current containers come first, so the limit drops those that have been gone for the longest time.
  for (const name of new Set([...byName.keys(), ...history.keys()]).values().take(maxContainers)) {
    const old = history.get(name) ?? emptyContainerHistory;
    const owners = (byName.get(name) ?? []).map(({ pod }) => pod);
    // A workload without pods, such as a CronJob, keeps its history.
    if (owners.length === 0 && pods.length > 0 && nowMs - (old.lastSampleMs ?? 0) > retentionMs) continue;
    next.set(name, observeContainer(old, name, owners, metrics, nowMs));
  }
  return next;
}

/** Returns the memory peaks, including those of the days that have not ended. */
export function memoryPeaksOf({ memory, instances }: ContainerHistory): Histogram {
  return instances.values().reduce((histogram, { day }) => withPeak(histogram, day), memory);
}

function observeContainer(
  old: ContainerHistory,
  name: string,
  pods: readonly Pod[],
  metrics: ReadonlyMap<string, PodMetrics>,
  nowMs: number,
): ContainerHistory {
  let { cpu, memory, firstSampleMs, lastSampleMs, sampleCount } = old;
  const instances = new Map<string, Instance>();
  for (const pod of pods) {
    const { uid = '' } = pod.metadata;
    const requests = pod.spec.containers.find((container) => container.name === name)?.resources?.requests;
    const requestBytes = amountOf(requests, 'memory') ?? 0;
    const known = old.instances.get(uid);
    const before = known ?? { lastSampleMs: 0, lastKillMs: old.restoredAtMs, requestBytes, day: undefined };
    let { day, lastSampleMs: sampleMs, lastKillMs } = before;
    if (day !== undefined && day.endMs <= nowMs) {
      memory = withPeak(memory, day);
      day = undefined;
    }
    const today = (): MemoryDay => day ?? { endMs: nowMs + dayMs, usedBytes: 0, neededBytes: 0 };

    const measured = isPodActive(pod) ? metrics.get(pod.metadata.name) : undefined;
    const usage = measured?.containers.find((container) => container.name === name)?.usage;
    const measuredMs = Date.parse(measured?.timestamp ?? '');
    if (usage !== undefined && measuredMs !== sampleMs) {
      // The sample gets the time of this program, so that a node with a wrong clock cannot outweigh the history.
      cpu = withSample(cpu, amountOf(usage, 'cpu') ?? 0, cpuSampleWeight, nowMs);
      day = { ...today(), usedBytes: Math.max(today().usedBytes, amountOf(usage, 'memory') ?? 0) };
      sampleMs = measuredMs;
      lastSampleMs = nowMs;
      firstSampleMs ??= nowMs;
      sampleCount++;
    }

    const killMs = lastOomKillOf(pod, name)?.finishedMs ?? 0;
    if (killMs > Math.max(lastKillMs, nowMs - dayMs)) {
      const bytes = Math.max(before.requestBytes, today().usedBytes);
      day = { ...today(), neededBytes: Math.max(today().neededBytes, bytes * oomBumpRatio, bytes + oomMinBumpBytes) };
      lastKillMs = killMs;
    }
    instances.set(uid, { lastSampleMs: sampleMs, lastKillMs, requestBytes, day });
  }
  for (const [uid, { day }] of old.instances) if (!instances.has(uid)) memory = withPeak(memory, day);
  return { ...old, cpu, memory, firstSampleMs, lastSampleMs, sampleCount, instances };
}

/** Returns the latest run of a container that the pod's status shows as killed for memory. */
export function lastOomKillOf({ status }: Pod, name: string): { finishedMs: number; runMs: number } | undefined {
  const { state, lastState } = status?.containerStatuses?.find((container) => container.name === name) ?? {};
  const run = [state?.terminated, lastState?.terminated].find((one) => one?.reason === 'OOMKilled');
  if (run === undefined) return undefined;
  const finishedMs = Date.parse(run.finishedAt ?? '');
  return { finishedMs, runMs: finishedMs - Date.parse(run.startedAt ?? '') };
}

function withPeak(histogram: Histogram, day: MemoryDay | undefined): Histogram {
  return day === undefined ? histogram : withSample(histogram, Math.max(day.usedBytes, day.neededBytes), 1, day.endMs);
}
