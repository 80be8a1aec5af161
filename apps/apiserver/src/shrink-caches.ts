import type { Logger } from '@wherry/daemon';
import { parsedObjects } from './cache/entry.ts';
import type { CacheHub } from './cache/hub.ts';
import { encodedObjects } from './encoding/views/protobuf-view.ts';
import { runPeriodically } from './storage/background-tasks.ts';

/** Upstream keeps all events for this time, which is a little longer than the interval of bookmarks. */
const periodMs = 75_000;

/**
 * Frees the parts of the caches that were not needed for a whole period. With only their limits, the caches would stay
 * full after a burst of work, mostly with deleted objects.
 */
export function shrinkCaches(hub: Pick<CacheHub, 'dropOldEvents'>, log: Logger, stopping: AbortSignal): void {
  runPeriodically(periodMs, 'shrink-caches', log, stopping, async () => {
    hub.dropOldEvents();
    parsedObjects.releaseUnused();
    encodedObjects.releaseUnused();
  });
}
