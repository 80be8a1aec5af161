import type { KubeObject } from '@wherry/apimachinery';
import type { Logger } from '@wherry/daemon';
import type { CacheHub } from '../cache/hub.ts';
import type { RevisionTimestamps } from '../cache/revision-timestamps/revision-timestamps.ts';
import type { Capacity } from '../storage/capacity/capacity.ts';
import type { ApiserverTracing } from '../tracing/apiserver-tracing.ts';
import type { EventLeases } from './event-leases.ts';
import type { Served } from './served.ts';
import type { ServedResources } from './served-resources.ts';
import type { WriteRetries } from './write-retries.ts';

/** The served resources, their caches and their storage. */
export interface Registry {
  readonly hub: CacheHub;
  /** The served versions of all resources, by `group/version/plural`. */
  readonly served: ServedResources;
  readonly eventLeases: EventLeases;
  readonly retries: WriteRetries;
  /** Undefined if only the store's own quota limits its size. */
  readonly capacity: Capacity | undefined;
  readonly revisionTimestamps: RevisionTimestamps;
  /** Undefined while distributed tracing is off. */
  readonly tracing?: ApiserverTracing | undefined;
  /** Undefined unless the cluster is simulated. */
  readonly isSimulatedAddress?: ((address: string) => boolean) | undefined;
  readonly rejectsOutdatedManagers?: boolean | undefined;
  readonly minRequestTimeoutSeconds: number;
  readonly log: Logger;
  /** Returns the current time, for timestamps. */
  readonly now: () => Date;
}

export function findServed(registry: Registry, group: string, version: string, plural: string): Served | undefined {
  return registry.served.get(`${group}/${version}/${plural}`);
}

/** Returns an object from the cache of a resource (`group/version/plural`). */
export function findCachedObject(registry: Registry, id: string, key: string): KubeObject | undefined {
  return registry.served.get(id)?.cache.get(key)?.object;
}
