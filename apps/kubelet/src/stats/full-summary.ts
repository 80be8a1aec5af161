import { uptime } from 'node:os';
import type { Pod } from '@wherry/api';
import { readCgroupStats, type CgroupStats } from '../cgroups/cgroup-stats.ts';
import { newestInstance, type ObservedContainer } from '../pod/state/observed-pod.ts';
import { allContainers, isHostNetwork, networkProcess, readySandbox } from '../pod/state/pod-properties.ts';
import { CpuRates } from './cpu-rates.ts';
import { readFilesystem, type FilesystemUsage } from './filesystem.ts';
import { readNetworkStats, type InterfaceStats } from './network-stats.ts';
import { readCpuSeconds, readNodeMemory, readPageFaults, readProcessCount } from './node-usage.ts';
import type { StatsSources } from './stats-sources.ts';
import type {
  ContainerSummary,
  FsUsage,
  FullPodSummary,
  StatsSummary,
  NetworkUsage,
  NodeSummary,
  SummaryUsage,
  VolumeUsage,
} from './summary-types.ts';
import { readClaimStats, readVolumeStats } from './volume-stats.ts';

/**
 * Creates the response of /stats/summary. It keeps the previous measurement, to compute the average CPU usage since
 * then.
 */
export class SummaryReader {
  readonly #parts: StatsSources;
  readonly #rates = new CpuRates();

  constructor(parts: StatsSources) {
    this.#parts = parts;
  }

  async read(pods: readonly Pod[]): Promise<StatsSummary> {
    const { rootDir, runtime, now } = this.#parts;
    // This fills the caches for all pods at once, so that the delays of slow volumes do not add up below.
    await Promise.all(pods.map((pod) => readClaimStats(this.#parts, pod)));
    const nowMs = now();
    const [nodeFs, imageFs] = await Promise.all([readFilesystem(rootDir), readFilesystem(runtime.info.imageFsPath)]);
    const layers = await this.#parts.disk.writableLayers();
    const measured = { nowMs, time: new Date(nowMs).toISOString(), nodeFs, imageFs, layers };
    const found: FullPodSummary[] = [];
    const ids = new Set([nodeId]);
    for (const pod of pods) {
      const observed = this.#parts.containerCache.pod(pod.metadata.uid ?? '');
      for (const { id } of observed.containers) ids.add(id);
      found.push(await this.#readPod(pod, measured));
    }
    this.#rates.keepOnly(ids);
    return { node: this.#readNode(found, measured), pods: found };
  }

  #readNode(pods: readonly FullPodSummary[], measured: Measured): NodeSummary {
    const { nowMs, time, nodeFs, imageFs } = measured;
    const faults = readPageFaults();
    const processes = readProcessCount();
    const { availableBytes, usageBytes, workingSetBytes, rssBytes } = readNodeMemory();
    const nanoseconds = Math.round(readCpuSeconds() * 1e9);
    const startTime = new Date(nowMs - uptime() * 1000).toISOString();
    const fs = fsUsage(imageFs, time);
    return {
      nodeName: this.#parts.nodeName,
      startTime,
      systemContainers: [
        { name: 'kubelet', startTime: new Date(nowMs - process.uptime() * 1000).toISOString(), ...ownUsage(time) },
        { name: 'pods', startTime, ...totalUsage(pods, time) },
      ],
      cpu: {
        time,
        usageNanoCores: this.#rates.update(nodeId, nanoseconds, nowMs),
        usageCoreNanoSeconds: nanoseconds,
      },
      memory: { time, availableBytes, usageBytes, workingSetBytes, rssBytes, ...faults },
      network: networkUsage(readNetworkStats('self'), time),
      fs: fsUsage(nodeFs, time),
      runtime: { imageFs: fs, containerFs: fs },
      rlimit: { time, maxpid: processes.max, curproc: processes.running },
    };
  }

  async #readPod(pod: Pod, measured: Measured): Promise<FullPodSummary> {
    const { name, namespace = '', uid = '' } = pod.metadata;
    const { time } = measured;
    const observed = this.#parts.containerCache.pod(uid);
    const containers: ContainerSummary[] = [];
    let processes = 0;
    for (const container of allContainers(pod)) {
      const instance = newestInstance(observed, container.name);
      const stats = instance?.state === 'running' ? readCgroupStats(instance) : undefined;
      if (instance === undefined || stats === undefined) continue;
      processes += stats.processes;
      containers.push(await this.#readContainer(instance, stats, measured));
    }
    const sandbox = isHostNetwork(pod) ? undefined : readySandbox(observed);
    const volume = await this.#readVolumes(pod, time);
    return {
      podRef: { name, namespace, uid },
      startTime: pod.status?.startTime,
      containers,
      ...(containers.length === 0 ? {} : totalUsage([{ containers }], time)),
      network: sandbox && networkUsage(readNetworkStats(networkProcess(observed)), time),
      volume,
      'ephemeral-storage': fsUsage(measured.nodeFs, time, ephemeralBytes(pod, containers, volume)),
      process_stats: { process_count: processes },
    };
  }

  async #readContainer(
    instance: ObservedContainer,
    { cpu, memory }: CgroupStats,
    { nowMs, time, nodeFs, imageFs, layers }: Measured,
  ): Promise<ContainerSummary> {
    const { id, name, startedAtMs } = instance;
    const { usage, workingSet, rss, pageFaults, majorPageFaults, swap } = memory;
    return {
      name,
      startTime: new Date(startedAtMs).toISOString(),
      cpu: { time, usageNanoCores: this.#rates.update(id, cpu.total, nowMs), usageCoreNanoSeconds: cpu.total },
      memory: { time, usageBytes: usage, workingSetBytes: workingSet, rssBytes: rss, pageFaults, majorPageFaults },
      swap: { time, swapUsageBytes: swap },
      rootfs: fsUsage(imageFs, time, layers.get(id) ?? 0),
      logs: fsUsage(nodeFs, time, await this.#parts.runtime.logBytes(instance)),
    };
  }

  async #readVolumes(pod: Pod, time: string): Promise<VolumeUsage[]> {
    const { namespace = '' } = pod.metadata;
    const found = await readVolumeStats(this.#parts, pod);
    return found.flatMap(({ name, claim, usedBytes, filesystem }) => {
      const usage = fsUsage(filesystem, time, usedBytes);
      if (usage === undefined) return [];
      if (claim === undefined) return { ...usage, name };
      const inodesUsed = filesystem.inodes - filesystem.inodesFree;
      return { ...usage, usedBytes, inodesUsed, name, pvcRef: { name: claim, namespace } };
    });
  }
}

const nodeId = '/';

interface Measured {
  readonly nowMs: number;
  readonly time: string;
  /** Filesystem with the volumes of pods (nodefs). */
  readonly nodeFs: FilesystemUsage | undefined;
  /** Filesystem with the images and containers (imagefs). */
  readonly imageFs: FilesystemUsage | undefined;
  /** Sizes of the files that containers have written, by container id. */
  readonly layers: ReadonlyMap<string, number>;
}

/**
 * Converts the usage of a filesystem to the format of the Summary API.
 * @param usedBytes bytes used by the container, log or volume that the result describes; by default, all used bytes of
 * the filesystem
 */
function fsUsage(
  filesystem: Omit<FilesystemUsage, 'device'> | undefined,
  time: string,
  usedBytes?: number,
): FsUsage | undefined {
  if (filesystem === undefined) return undefined;
  const { availableBytes, capacityBytes, inodes, inodesFree } = filesystem;
  const common = { time, availableBytes, capacityBytes, inodesFree, inodes };
  if (usedBytes !== undefined) return { ...common, usedBytes };
  return { ...common, usedBytes: capacityBytes - availableBytes, inodesUsed: inodes - inodesFree };
}

function networkUsage(interfaces: readonly InterfaceStats[], time: string): NetworkUsage {
  const all = interfaces.map(({ name, received, sent }) => ({
    name,
    rxBytes: received.bytes,
    rxErrors: received.errors,
    txBytes: sent.bytes,
    txErrors: sent.errors,
  }));
  const first = all.find(({ name }) => name === 'eth0') ?? all[0];
  return { time, ...(first ?? { name: '', rxBytes: 0, rxErrors: 0, txBytes: 0, txErrors: 0 }), interfaces: all };
}

/** Returns the CPU and memory usage of the kubelet itself. */
function ownUsage(time: string): SummaryUsage {
  const { user, system } = process.cpuUsage();
  const { rss } = process.memoryUsage();
  return {
    cpu: { time, usageNanoCores: undefined, usageCoreNanoSeconds: (user + system) * 1000 },
    memory: { time, usageBytes: rss, workingSetBytes: rss, rssBytes: rss },
  };
}

function totalUsage(pods: readonly Pick<FullPodSummary, 'containers'>[], time: string): SummaryUsage {
  const containers = pods.flatMap((pod) => pod.containers);
  const sum = (value: (container: ContainerSummary) => number | undefined): number =>
    containers.reduce((total, container) => total + (value(container) ?? 0), 0);
  const isKnown = containers.every(({ cpu }) => cpu.usageNanoCores !== undefined);
  return {
    cpu: {
      time,
      usageNanoCores: isKnown ? sum(({ cpu }) => cpu.usageNanoCores) : undefined,
      usageCoreNanoSeconds: sum(({ cpu }) => cpu.usageCoreNanoSeconds),
    },
    memory: {
      time,
      usageBytes: sum(({ memory }) => memory.usageBytes),
      workingSetBytes: sum(({ memory }) => memory.workingSetBytes),
      rssBytes: sum(({ memory }) => memory.rssBytes),
      pageFaults: sum(({ memory }) => memory.pageFaults),
      majorPageFaults: sum(({ memory }) => memory.majorPageFaults),
    },
    swap: { time, swapUsageBytes: sum(({ swap }) => swap?.swapUsageBytes) },
  };
}

/**
 * Returns the ephemeral storage that a pod uses: files that its containers have written, their logs, and emptyDir
 * volumes on disk.
 */
function ephemeralBytes(pod: Pod, containers: readonly ContainerSummary[], volumes: readonly VolumeUsage[]): number {
  const ofContainers = containers.map(({ rootfs, logs }) => (rootfs?.usedBytes ?? 0) + (logs?.usedBytes ?? 0));
  const emptyDirs = (pod.spec.volumes ?? []).filter(({ emptyDir }) => emptyDir && emptyDir.medium !== 'Memory');
  const names = new Set(emptyDirs.map(({ name }) => name));
  const ofVolumes = volumes.filter(({ name }) => names.has(name)).map(({ usedBytes }) => usedBytes ?? 0);
  return [...ofContainers, ...ofVolumes].reduce((total, bytes) => total + bytes, 0);
}
