/** The response of /stats/summary, upstream's stats/v1alpha1 Summary. */
export interface StatsSummary {
  readonly node: NodeSummary;
  readonly pods: readonly FullPodSummary[];
}

export interface NodeSummary extends SummaryUsage {
  readonly nodeName: string;
  readonly startTime: string;
  readonly systemContainers: readonly (SummaryUsage & { readonly name: string; readonly startTime: string })[];
  readonly network: NetworkUsage;
  readonly fs: FsUsage | undefined;
  readonly runtime: { readonly imageFs: FsUsage | undefined; readonly containerFs: FsUsage | undefined };
  readonly rlimit: { readonly time: string; readonly maxpid: number; readonly curproc: number };
}

export interface FullPodSummary extends Partial<SummaryUsage> {
  readonly podRef: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly startTime: string | undefined;
  readonly containers: readonly ContainerSummary[];
  readonly network: NetworkUsage | undefined;
  readonly volume: readonly VolumeUsage[];
  readonly 'ephemeral-storage': FsUsage | undefined;
  readonly process_stats: { readonly process_count: number };
}

export interface ContainerSummary extends SummaryUsage {
  readonly name: string;
  readonly startTime: string;
  readonly rootfs: FsUsage | undefined;
  readonly logs: FsUsage | undefined;
}

export interface VolumeUsage extends Omit<FsUsage, 'usedBytes'> {
  /** Undefined until the files of a large volume have been counted. */
  readonly usedBytes: number | undefined;
  readonly name: string;
  readonly pvcRef?: { readonly name: string; readonly namespace: string } | undefined;
}

export interface SummaryUsage {
  readonly cpu: {
    readonly time: string;
    readonly usageNanoCores: number | undefined;
    readonly usageCoreNanoSeconds: number;
  };
  readonly memory: {
    readonly time: string;
    readonly availableBytes?: number | undefined;
    readonly usageBytes: number;
    readonly workingSetBytes: number;
    readonly rssBytes?: number;
    readonly pageFaults?: number;
    readonly majorPageFaults?: number;
  };
  readonly swap?: { readonly time: string; readonly swapUsageBytes: number };
}

export interface FsUsage {
  readonly time: string;
  readonly availableBytes: number;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly inodesFree: number;
  readonly inodes: number;
  readonly inodesUsed?: number;
}

export interface NetworkUsage extends InterfaceUsage {
  readonly time: string;
  readonly interfaces: readonly InterfaceUsage[];
}

export interface InterfaceUsage {
  readonly name: string;
  readonly rxBytes: number;
  readonly rxErrors: number;
  readonly txBytes: number;
  readonly txErrors: number;
}
