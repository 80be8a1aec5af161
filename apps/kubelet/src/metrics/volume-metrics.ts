import { withoutUnusedVolumes, type Pod } from '@wherry/api';
import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { StatsSources } from '../stats/stats-sources.ts';
import { readClaimStats, type VolumeStats } from '../stats/volume-stats.ts';

const values: Readonly<Record<string, readonly [help: string, value: (stats: VolumeStats) => number | undefined]>> = {
  capacity_bytes: ['Capacity in bytes of the volume', ({ filesystem }) => filesystem.capacityBytes],
  available_bytes: ['Number of available bytes in the volume', ({ filesystem }) => filesystem.availableBytes],
  used_bytes: ['Number of used bytes in the volume', ({ usedBytes }) => usedBytes],
  inodes: ['Maximum number of inodes in the volume', ({ filesystem }) => filesystem.inodes],
  inodes_free: ['Number of free inodes in the volume', ({ filesystem }) => filesystem.inodesFree],
  inodes_used: ['Number of used inodes in the volume', ({ filesystem: { inodes, inodesFree } }) => inodes - inodesFree],
};

/** Registers upstream's metrics about volumes. Volumes of PersistentVolumeClaims are measured for each scrape. */
export function registerVolumeMetrics(registry: Registry, parts: StatsSources, pods: () => readonly Pod[]): void {
  registerVolumeCounts(registry, parts, pods);
  let measured: Promise<readonly (readonly [namespace: string, stats: VolumeStats])[]> | undefined;
  /** Measures the volumes once for all gauges of a scrape. */
  const measure = (): NonNullable<typeof measured> => {
    measured ??= readAll(parts, pods()).finally(() => setImmediate(() => (measured = undefined)));
    return measured;
  };
  for (const [name, [help, value]] of Object.entries(values)) {
    new Gauge({
      name: `kubelet_volume_stats_${name}`,
      help,
      labelNames: ['namespace', 'persistentvolumeclaim'],
      registers: [registry],
      async collect() {
        const found = await measure();
        this.reset();
        for (const [namespace, stats] of found) {
          const amount = value(stats);
          if (amount !== undefined) this.set({ namespace, persistentvolumeclaim: stats.claim ?? '' }, amount);
        }
      },
    });
  }
}

function registerVolumeCounts(registry: Registry, { volumes }: StatsSources, pods: () => readonly Pod[]): void {
  new Gauge({
    name: 'volume_manager_total_volumes',
    help: 'Number of volumes in Volume Manager',
    labelNames: ['plugin_name', 'state'],
    registers: [registry],
    collect() {
      this.reset();
      for (const pod of pods()) {
        const ready = volumes.readyVolumes(pod.metadata.uid);
        for (const volume of withoutUnusedVolumes(pod).spec.volumes ?? []) {
          const plugin_name = `kubernetes.io/${volumes.pluginName(pod, volume)}`;
          this.inc({ plugin_name, state: 'desired_state_of_world' });
          if (ready.has(volume.name)) this.inc({ plugin_name, state: 'actual_state_of_world' });
        }
      }
    },
  });
}

async function readAll(parts: StatsSources, pods: readonly Pod[]): Promise<(readonly [string, VolumeStats])[]> {
  const found = pods.map(async (pod) => {
    const stats = await readClaimStats(parts, pod);
    return stats.map((one) => [pod.metadata.namespace ?? '', one] as const);
  });
  return (await Promise.all(found)).flat();
}
