import { nodes } from '@wherry/api';
import { Counter, type Registry } from '@wherry/daemon/metrics';
import type { ReconcileObserver } from '../runner/controller.ts';
import type { NodeLifecycleView } from './reconcile.ts';
import { hasEvictionTaint } from './taints.ts';
import { zoneOf } from './zones.ts';

export function registerNodeMetrics(registry: Registry): ReconcileObserver<NodeLifecycleView> {
  const evictions = new Counter({
    name: 'node_collector_evictions_total',
    help: 'Number of times that a failed node was tainted to evict its pods.',
    labelNames: ['zone'],
    registers: [registry],
  });
  let knownZones = new Set<string>();
  return {
    reconciled({ view, written }) {
      const zones = new Set(view.nodes.map(zoneOf));
      for (const zone of knownZones.difference(zones)) evictions.remove({ zone });
      for (const zone of zones.difference(knownZones)) evictions.inc({ zone }, 0);
      knownZones = zones;
      const tainted = new Set(
        written(nodes)
          .filter(hasEvictionTaint)
          .map(({ metadata }) => metadata.name),
      );
      for (const node of view.nodes)
        if (tainted.has(node.metadata.name) && !hasEvictionTaint(node)) evictions.inc({ zone: zoneOf(node) });
    },
  };
}
