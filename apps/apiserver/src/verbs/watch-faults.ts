import type { Entry } from '../cache/entry.ts';
import { watchEventType, type CacheEvent, type CacheWatcher } from '../cache/watcher.ts';
import type { FaultInjector, WatchFaults } from '../request/faults.ts';

/** Maximum size of the delayed events of a watch. Above it, the watch ends, and its client resumes it. */
const maxHeldBytes = 8 * 1024 * 1024;

/**
 * Lets a fault injector drop or delay the events of a watcher. The order stays the same, so a delayed event also delays
 * later ones.
 */
export function injectWatchFaults(
  watcher: CacheWatcher,
  matches: ((entry: Entry) => boolean) | undefined,
  injector: FaultInjector,
  faults: WatchFaults,
): void {
  const offer = watcher.offer.bind(watcher);
  const complete = watcher.complete.bind(watcher);
  const held: CacheEvent[] = [];
  let heldBytes = 0;
  let firstDropped = Infinity;
  let released: Promise<void> = Promise.resolve();

  const hold = (event: CacheEvent, until: Promise<void> | undefined): void => {
    held.push(event);
    heldBytes += event.entry.byteLength;
    if (heldBytes > maxHeldBytes) return watcher.end();
    released = Promise.all([released, until]).then(() => {
      held.shift();
      heldBytes -= event.entry.byteLength;
      offer(event, new Map());
      watcher.flush();
    });
  };
  watcher.offer = (event, frames) => {
    if (!injector.isArmed && held.length === 0) return offer(event, frames);
    const type = watchEventType(event, matches);
    if (type === undefined) return false;
    const fault = faults.beforeEvent(type, event.entry.key);
    if (fault === undefined && held.length === 0) return offer(event, frames);
    if (fault === 'drop') firstDropped = Math.min(firstDropped, event.revision);
    else hold(event, fault);
    return false;
  };
  // A bookmark promises that all earlier events were sent. No client could be correct if a fault broke this promise.
  watcher.complete = (revision) => complete(Math.min(revision, firstDropped - 1, (held[0]?.revision ?? Infinity) - 1));
}
