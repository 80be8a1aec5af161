import { persistentVolumeClaims, persistentVolumes } from '@wherry/api';
import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { Cache } from '../runner/controller.ts';

/** Registers the numbers of bound and unbound claims and volumes, which are counted for each scrape. */
export function registerVolumeMetrics(registry: Registry, cache: Cache): undefined {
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
