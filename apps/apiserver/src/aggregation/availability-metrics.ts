import { apiServices, getCondition, type APIService } from '@wherry/api';
import { Counter, Gauge, type Registry as Metrics } from '@wherry/daemon/metrics';
import type { Entry } from '../cache/entry.ts';
import { findServed, type Registry } from '../registry/registry.ts';

/** The reasons that the apiserver reports itself. Clients can write any other text into the status. */
const reasons = [
  'ServiceNotFound',
  'ServicePortError',
  'EndpointsNotFound',
  'MissingEndpoints',
  'FailedDiscoveryCheck',
];

/** Registers upstream's metrics about the availability of API groups. Call it before the caches are filled. */
export function addApiServiceMetrics(metrics: Metrics, registry: Registry): void {
  const { cache } = findServed(registry, apiServices.group, apiServices.version, apiServices.plural)!;
  new Gauge({
    name: 'aggregator_unavailable_apiservice',
    help: 'Gauge of APIServices which are marked as unavailable broken down by APIService name.',
    labelNames: ['name'],
    registers: [metrics],
    collect() {
      this.reset();
      for (const entry of cache.list())
        this.set({ name: entry.object.metadata.name ?? '' }, Number(!isAvailable(entry)));
    },
  });
  const losses = new Counter({
    name: 'aggregator_unavailable_apiservice_total',
    help: 'Counter of APIServices which are marked as unavailable broken down by APIService name and reason.',
    labelNames: ['name', 'reason'],
    registers: [metrics],
  });
  cache.observe({
    // Deletions are not reported while the cache is filled again.
    reset: () => losses.reset(),
    changed(name, entry, previous) {
      if (entry === undefined) {
        for (const reason of [...reasons, '']) losses.remove({ name, reason });
      } else if (!isAvailable(entry) && isAvailable(previous)) {
        losses.inc({ name, reason: reasons.find((known) => known === availability(entry)?.reason) ?? '' });
      }
    },
  });
}

function availability(entry: Entry | undefined) {
  return getCondition((entry?.object as APIService | undefined)?.status?.conditions, 'Available');
}

function isAvailable(entry: Entry | undefined): boolean {
  return availability(entry)?.status === 'True';
}
