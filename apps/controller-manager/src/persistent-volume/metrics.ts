import { persistentVolumeClaims, persistentVolumes, type PersistentVolume } from '@wherry/api';
import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { Cache } from '../runner/controller.ts';

/** Registers the numbers of claims and volumes, which are counted for each scrape. */
export function registerVolumeMetrics(registry: Registry, cache: Cache): void {
  new Gauge({
    name: 'pv_collector_total_pv_count',
    help: 'Number of PersistentVolumes.',
    labelNames: ['plugin_name', 'volume_mode'],
    registers: [registry],
    collect() {
      this.reset();
      for (const volume of cache.list(persistentVolumes))
        this.inc({ plugin_name: pluginNameOf(volume), volume_mode: volume.spec.volumeMode ?? 'Filesystem' });
    },
  });
  for (const state of ['bound', 'unbound']) {
    const hasState = (phase: string | undefined): boolean => (phase === 'Bound' ? 'bound' : 'unbound') === state;
    new Gauge({
      name: `pv_collector_${state}_pvc_count`,
      help: `Number of ${state} PersistentVolumeClaims.`,
      labelNames: ['namespace', 'storage_class', 'volume_attributes_class'],
      registers: [registry],
      collect() {
        this.reset();
        for (const { metadata, spec, status } of cache.list(persistentVolumeClaims)) {
          if (!hasState(status?.phase)) continue;
          this.inc({
            namespace: metadata.namespace ?? '',
            storage_class: spec.storageClassName ?? '',
            volume_attributes_class: spec.volumeAttributesClassName ?? '',
          });
        }
      },
    });
    new Gauge({
      name: `pv_collector_${state}_pv_count`,
      help: `Number of ${state} PersistentVolumes.`,
      labelNames: ['storage_class'],
      registers: [registry],
      collect() {
        this.reset();
        for (const { spec, status } of cache.list(persistentVolumes))
          if (hasState(status?.phase)) this.inc({ storage_class: spec.storageClassName ?? '' });
      },
    });
  }
}

/** Returns the name of a CSI driver in the labels of metrics. */
export function csiPluginName(driver: string): string {
  return `kubernetes.io/csi:${driver}`;
}

function pluginNameOf({ spec }: PersistentVolume): string {
  if (spec.csi) return csiPluginName(spec.csi.driver);
  if (spec.hostPath) return 'kubernetes.io/host-path';
  if (spec.local) return 'kubernetes.io/local-volume';
  return spec.nfs ? 'kubernetes.io/nfs' : 'N/A';
}
