import type { CacheEvent } from './watcher.ts';

const maxEvents = 2_000;
const maxBytes = 2 * 1024 * 1024;
/** A list of a large cache takes longer, so such a cache keeps events up to this share of its size. */
const shareOfCache = 1 / 16;
/** The limits for old events. Upstream also keeps the last 100 events, whatever their age. */
const maxOldEvents = 100;
const maxOldBytes = 256 * 1024;

/**
 * The last events of a watch cache, for watches that resume and for later pages of lists. Older events are read from
 * the store.
 */
export class RecentEvents {
  #events: CacheEvent[] = [];
  #bytes = 0;
  #floor = 0;
  /** The events up to this revision were already there at the last call of dropOld(). */
  #lastOldRevision = 0;

  /** All events after this revision are kept. */
  get floor(): number {
    return this.#floor;
  }

  /** Adds an event of a cache that has `cacheSize` objects with a total of `cacheBytes`. */
  add(event: CacheEvent, cacheSize: number, cacheBytes: number): void {
    this.#events.push(event);
    this.#bytes += event.entry.byteLength;
    const isTooLong = this.#events.length > Math.max(maxEvents, cacheSize * shareOfCache);
    const isTooLarge = this.#bytes > Math.max(maxBytes, cacheBytes * shareOfCache);
    // Removing half of the events is faster than removing one for each new one.
    if (isTooLong || isTooLarge) this.#drop(Math.ceil(this.#events.length / 2));
  }

  /** Returns the events after `revision`, oldest first. `revision` must not be less than `floor`. */
  after(revision: number): CacheEvent[] {
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#events[middle]!.revision <= revision) low = middle + 1;
      else high = middle;
    }
    return this.#events.slice(low);
  }

  /** Frees most of the events that were already there at the last call. They would keep deleted objects for ever. */
  dropOld(): void {
    let count = 0;
    let bytes = this.#bytes;
    for (const { revision, entry } of this.#events) {
      const isSmall = this.#events.length - count <= maxOldEvents && bytes <= maxOldBytes;
      if (isSmall || revision > this.#lastOldRevision) break;
      count++;
      bytes -= entry.byteLength;
    }
    this.#drop(count);
    this.#lastOldRevision = this.#events.at(-1)?.revision ?? this.#floor;
  }

  /** Deletes all events, and sets the floor. */
  clear(floor: number): void {
    this.#events = [];
    this.#bytes = 0;
    this.#floor = floor;
  }

  #drop(count: number): void {
    const dropped = this.#events.splice(0, count);
    for (const event of dropped) this.#bytes -= event.entry.byteLength;
    this.#floor = dropped.at(-1)?.revision ?? this.#floor;
  }
}
