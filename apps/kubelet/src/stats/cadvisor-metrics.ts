import type { CgroupStats, IoStats } from '../cgroups/cgroup-stats.ts';
import { cpuPeriodUs } from '../pod/settings/resource-settings.ts';
import type { ResourceSettings } from '../pod/state/observed-pod.ts';
import type { FilesystemUsage } from './filesystem.ts';
import type { InterfaceStats } from './network-stats.ts';
import type { NodeMemory } from './node-usage.ts';
import { formatLabels, metricHeader } from './prometheus-text.ts';

/** Labels by which cAdvisor's metrics identify a container. `id` is the path of its cgroup. */
export type ContainerLabels = Readonly<Record<'container' | 'id' | 'image' | 'name' | 'namespace' | 'pod', string>>;

export interface MeasuredContainer {
  readonly labels: ContainerLabels;
  readonly startedAtMs: number;
  readonly stats: CgroupStats;
  readonly resources: ResourceSettings;
  /** Size of the files that the container has written; undefined if it is not measured yet. */
  readonly rootfsBytes: number | undefined;
}

export interface MeasuredNode {
  readonly timeMs: number;
  readonly cores: number;
  readonly cpuSeconds: number;
  readonly bootedAtMs: number;
  readonly memory: NodeMemory;
  readonly interfaces: readonly InterfaceStats[];
  /** Usage of the filesystems, by device, such as /dev/sda1. */
  readonly filesystems: ReadonlyMap<string, FilesystemUsage>;
  /** Device with the files that containers have written. */
  readonly containerDevice: string;
  /** Paths of devices, by device number, such as 8:0. */
  readonly devices: ReadonlyMap<string, string>;
  readonly containers: readonly MeasuredContainer[];
  /** Network interfaces of each pod, with the labels of its sandbox. */
  readonly pods: readonly { readonly labels: ContainerLabels; readonly interfaces: readonly InterfaceStats[] }[];
}

/** Adds a sample to a metric. The sample is left out if its value is undefined. */
type Add = (labels: string, value: number | undefined) => void;
/** Adds all samples of a metric about one kind of object, for example about containers. */
type Source = (node: FormattedNode, add: Add) => void;

/** The measured values, with the labels of each object as text. */
interface FormattedNode {
  readonly node: MeasuredNode;
  readonly containers: readonly (readonly [labels: string, container: MeasuredContainer])[];
  /** The network interfaces of the pods and of the node. */
  readonly interfaces: readonly (readonly [labels: string, stats: InterfaceStats])[];
}

/** The labels of the node, which cAdvisor describes as the container with the id "/". */
const nodeLabels = formatLabels({ container: '', id: '/', image: '', name: '', namespace: '', pod: '' });

/**
 * Creates the response of /metrics/cadvisor, with cAdvisor's metrics about containers and the node. Each piece is one
 * metric. The whole text would need much memory on a node with many pods.
 */
export function* cadvisorMetrics(node: MeasuredNode): Generator<string> {
  const formatted = {
    node,
    containers: node.containers.map((container) => [formatLabels(container.labels), container] as const),
    interfaces: [
      ...node.pods.flatMap(({ labels, interfaces }) => withInterface(formatLabels(labels), interfaces)),
      ...withInterface(nodeLabels, node.interfaces),
    ],
  };
  for (const name of Object.keys(metrics).sort()) {
    let samples = '';
    const add: Add = (labels, value) => {
      if (value === undefined) return;
      samples += `${labels === '' ? name : `${name}{${labels}}`} ${value} ${node.timeMs}\n`;
    };
    for (const source of metrics[name] ?? []) source(formatted, add);
    const type = /_total$|_failcnt$/.test(name) ? 'counter' : 'gauge';
    if (samples !== '') yield metricHeader(name, helpOf(name), type) + samples;
  }
}

function withInterface(labels: string, interfaces: readonly InterfaceStats[]): [string, InterfaceStats][] {
  return interfaces.map((stats) => [`${labels},interface="${stats.name}"`, stats]);
}

/** Derives the help text of a metric from its name, because cAdvisor's names describe themselves. */
function helpOf(name: string): string {
  const words = name.replaceAll('_', ' ').replace(/ total$/, '');
  return `${words.charAt(0).toUpperCase()}${words.slice(1)}.`;
}

/** The sources of each metric. */
const metrics: Readonly<Record<string, readonly Source[]>> = {
  container_cpu_usage_seconds_total: [
    ofContainers(({ stats }) => stats.cpu.total / 1e9, 'cpu="total"'),
    ofNode(({ cpuSeconds }) => cpuSeconds, 'cpu="total"'),
  ],
  container_cpu_user_seconds_total: [ofContainers(({ stats }) => stats.cpu.user / 1e9)],
  container_cpu_system_seconds_total: [ofContainers(({ stats }) => stats.cpu.system / 1e9)],
  container_cpu_cfs_periods_total: [ofLimitedContainers(({ periods }) => periods)],
  container_cpu_cfs_throttled_periods_total: [ofLimitedContainers(({ throttledPeriods }) => throttledPeriods)],
  container_cpu_cfs_throttled_seconds_total: [ofLimitedContainers(({ throttled }) => throttled / 1e9)],

  container_memory_usage_bytes: [
    ofContainers(({ stats }) => stats.memory.usage),
    ofNode(({ memory }) => memory.usageBytes),
  ],
  container_memory_working_set_bytes: [
    ofContainers(({ stats }) => stats.memory.workingSet),
    ofNode(({ memory }) => memory.workingSetBytes),
  ],
  container_memory_max_usage_bytes: [ofContainers(({ stats }) => stats.memory.max)],
  container_memory_cache: [ofContainers(({ stats }) => stats.memory.cache)],
  container_memory_rss: [ofContainers(({ stats }) => stats.memory.rss)],
  container_memory_swap: [ofContainers(({ stats }) => stats.memory.swap)],
  container_memory_mapped_file: [ofContainers(({ stats }) => stats.memory.mappedFile)],
  container_memory_kernel_usage: [ofContainers(({ stats }) => stats.memory.kernel)],
  container_memory_failcnt: [ofContainers(({ stats }) => stats.memory.limitHits)],
  container_memory_failures_total: [
    ofContainers(({ stats }) => stats.memory.pageFaults, 'failure_type="pgfault",scope="hierarchy"'),
    ofContainers(({ stats }) => stats.memory.majorPageFaults, 'failure_type="pgmajfault",scope="hierarchy"'),
  ],

  container_processes: [ofContainers(({ stats }) => stats.processes)],
  container_threads: [ofContainers(({ stats }) => stats.threads)],
  container_oom_events_total: [ofContainers(({ stats }) => stats.oomKills)],
  container_start_time_seconds: [
    ofContainers(({ startedAtMs }) => Math.floor(startedAtMs / 1000)),
    ofNode(({ bootedAtMs }) => Math.floor(bootedAtMs / 1000)),
  ],
  container_last_seen: [ofContainers((_, { timeMs }) => Math.floor(timeMs / 1000))],
  ...pressureMetrics('cpu'),
  ...pressureMetrics('memory'),
  ...pressureMetrics('io'),

  container_spec_cpu_shares: [ofContainers(({ resources }) => resources.cpuShares)],
  container_spec_cpu_quota: [ofContainers(({ resources }) => resources.cpuQuotaUs)],
  container_spec_cpu_period: [
    ofContainers(({ resources }) => (resources.cpuQuotaUs === undefined ? undefined : cpuPeriodUs)),
  ],
  container_spec_memory_limit_bytes: [
    ofContainers(({ resources }) => resources.memoryBytes ?? 0),
    ofNode(({ memory }) => memory.totalBytes),
  ],

  container_fs_reads_bytes_total: [ofDisks(({ readBytes }) => readBytes)],
  container_fs_writes_bytes_total: [ofDisks(({ writtenBytes }) => writtenBytes)],
  container_fs_reads_total: [ofDisks(({ reads }) => reads)],
  container_fs_writes_total: [ofDisks(({ writes }) => writes)],
  container_fs_usage_bytes: [
    ofWrittenFiles((usedBytes) => usedBytes),
    ofFilesystems(({ capacityBytes, availableBytes }) => capacityBytes - availableBytes),
  ],
  container_fs_limit_bytes: [
    ofWrittenFiles((_, { capacityBytes }) => capacityBytes),
    ofFilesystems(({ capacityBytes }) => capacityBytes),
  ],
  container_fs_inodes_total: [ofFilesystems(({ inodes }) => inodes)],
  container_fs_inodes_free: [ofFilesystems(({ inodesFree }) => inodesFree)],

  ...trafficMetrics('receive', 'received'),
  ...trafficMetrics('transmit', 'sent'),

  machine_cpu_cores: [(formatted, add) => add('', formatted.node.cores)],
  machine_memory_bytes: [(formatted, add) => add('', formatted.node.memory.totalBytes)],
  container_scrape_error: [(_, add) => add('', 0)],
};

/** @param more additional labels of the metric */
function ofContainers(
  valueOf: (container: MeasuredContainer, node: MeasuredNode) => number | undefined,
  more = '',
): Source {
  return ({ node, containers }, add) => {
    for (const [labels, container] of containers)
      add(more === '' ? labels : `${labels},${more}`, valueOf(container, node));
  };
}

/** Only for containers with a CPU limit, because others are never throttled. */
function ofLimitedContainers(valueOf: (cpu: CgroupStats['cpu']) => number): Source {
  return ofContainers(({ stats }) => (stats.cpu.periods === 0 ? undefined : valueOf(stats.cpu)));
}

function ofNode(valueOf: (node: MeasuredNode) => number, more = ''): Source {
  return ({ node }, add) => add(more === '' ? nodeLabels : `${nodeLabels},${more}`, valueOf(node));
}

/** Disk reads and writes of containers, for each device. */
function ofDisks(valueOf: (io: IoStats) => number): Source {
  return ({ node, containers }, add) => {
    for (const [labels, { stats }] of containers) {
      for (const [device, io] of stats.io) add(`${labels},device="${node.devices.get(device) ?? device}"`, valueOf(io));
    }
  };
}

/** Files that containers have written, on the device with all of these files. */
function ofWrittenFiles(valueOf: (usedBytes: number, filesystem: FilesystemUsage) => number): Source {
  return ({ node, containers }, add) => {
    const filesystem = node.filesystems.get(node.containerDevice);
    if (filesystem === undefined) return;
    for (const [labels, { rootfsBytes }] of containers) {
      const value = rootfsBytes === undefined ? undefined : valueOf(rootfsBytes, filesystem);
      add(`${labels},device="${node.containerDevice}"`, value);
    }
  };
}

function ofFilesystems(valueOf: (filesystem: FilesystemUsage) => number): Source {
  return ({ node }, add) => {
    for (const [device, filesystem] of node.filesystems) add(`${nodeLabels},device="${device}"`, valueOf(filesystem));
  };
}

/** Seconds for which some or all processes of a container had to wait for a resource. */
function pressureMetrics(resource: string): Record<string, Source[]> {
  const secondsOf = (kind: 'some' | 'full'): Source[] => [
    ofContainers(({ stats }) => stats.pressure.find((pressure) => pressure.resource === resource)?.[kind]),
  ];
  return {
    [`container_pressure_${resource}_waiting_seconds_total`]: secondsOf('some'),
    [`container_pressure_${resource}_stalled_seconds_total`]: secondsOf('full'),
  };
}

function trafficMetrics(direction: string, key: 'received' | 'sent'): Record<string, Source[]> {
  const ofInterfaces = (count: keyof InterfaceStats['received']): Source[] => [
    ({ interfaces }, add) => {
      for (const [labels, stats] of interfaces) add(labels, stats[key][count]);
    },
  ];
  return {
    [`container_network_${direction}_bytes_total`]: ofInterfaces('bytes'),
    [`container_network_${direction}_packets_total`]: ofInterfaces('packets'),
    [`container_network_${direction}_errors_total`]: ofInterfaces('errors'),
    [`container_network_${direction}_packets_dropped_total`]: ofInterfaces('dropped'),
  };
}
