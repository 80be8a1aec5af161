import { statefulSets, type StatefulSet } from '@wherry/api';
import { Gauge, type Registry } from '@wherry/daemon/metrics';
import type { Cache } from '../runner/controller.ts';
import { maxUnavailableOf } from './reconcile.ts';

const gauges = [
  {
    name: 'statefulset_controller_statefulset_max_unavailable',
    help: 'Number of pods that may be unavailable during a rolling update.',
    read: maxUnavailableOf,
  },
  {
    name: 'statefulset_controller_statefulset_unavailable_replicas',
    help: 'Number of pods that are missing or not available.',
    read: ({ spec, status }: StatefulSet) => Math.max(0, (spec.replicas ?? 1) - (status?.availableReplicas ?? 0)),
  },
];

export function registerStatefulSetMetrics(registry: Registry, cache: Cache): undefined {
  for (const { name, help, read } of gauges) {
    new Gauge({
      name,
      help,
      labelNames: ['statefulset_namespace', 'statefulset_name', 'pod_management_policy'],
      registers: [registry],
      collect() {
        this.reset();
        for (const set of cache.list(statefulSets)) {
          const labels = {
            statefulset_namespace: set.metadata.namespace ?? '',
            statefulset_name: set.metadata.name,
            pod_management_policy: set.spec.podManagementPolicy ?? '',
          };
          this.set(labels, read(set));
        }
      },
    });
  }
}
