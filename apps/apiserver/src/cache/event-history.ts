import { expired } from '@wherry/apimachinery';
import { StorageError, type WatchBatch, type WatchEvent } from '@wherry/store';
import { entryFromKeyValue } from './entry.ts';
import type { CacheHub } from './hub.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import type { WatchCache } from './watch-cache.ts';
import type { CacheEvent } from './watcher.ts';

const registryPrefix = '/registry/';
/** Maximum number and size of the past events for one watch. If there are more, the client must list again. */
const maxEvents = 20_000;
const maxEventBytes = 32 * 1024 * 1024;
const timeoutMs = 10_000;

export interface EventHistory {
  events: CacheEvent[];
  /** The revision up to which `events` is complete. */
  revision: number;
}

/** A request for past events of one cache. */
interface Reader {
  readonly cache: WatchCache;
  readonly prefix: string;
  readonly from: number;
  readonly events: CacheEvent[];
  /** The size of the objects in `events`. */
  bytes: number;
  finish(outcome: Error | number): void;
  isOver(): boolean;
}

/**
 * Reads past events from the store, because the watch cache no longer contains them. The events end at a revision from
 * which the cache can continue. Throws 410 if the revision `from` is compacted or there are too many events, and 500 if
 * an event cannot be decrypted.
 * @param from the revision after which the events begin
 * @param namespace limits the events to one namespace
 */
export function readEventHistory(
  hub: CacheHub,
  cache: WatchCache,
  from: number,
  namespace?: string,
): Promise<EventHistory> {
  const prefix = cache.encoding.keyPrefix + (namespace === undefined ? '' : `${namespace}/`);
  const { promise, resolve, reject } = Promise.withResolvers<EventHistory>();
  const events: CacheEvent[] = [];
  let over = false;
  const finish = (outcome: Error | number): void => {
    if (over) return;
    over = true;
    clearTimeout(timer);
    if (typeof outcome === 'number') resolve({ events, revision: outcome });
    else reject(outcome);
  };
  const timer = setTimeout(() => finish(expired('the history could not be read in time')), timeoutMs);
  let replays = replaysOf.get(hub);
  if (replays === undefined) replaysOf.set(hub, (replays = new Replays(hub)));
  replays.join({ cache, prefix, from, events, bytes: 0, finish, isOver: () => over });
  return promise;
}

const replaysOf = new WeakMap<CacheHub, Replays>();

/**
 * Reads past events from the store, once for all waiting requests. Each read returns the events of all resources, and
 * after a restart the watches of hundreds of resources resume together. Requests that arrive during a read wait for the
 * next one.
 */
class Replays {
  readonly #hub: CacheHub;
  #waiting: Reader[] = [];
  #running = false;

  constructor(hub: CacheHub) {
    this.#hub = hub;
  }

  join(reader: Reader): void {
    this.#waiting.push(reader);
    if (!this.#running) void this.#run();
  }

  async #run(): Promise<void> {
    this.#running = true;
    while (this.#waiting.length > 0) {
      await nextTimeSlice();
      const readers = this.#waiting;
      this.#waiting = [];
      const error = await replay(this.#hub, readers);
      if (error === undefined) continue;
      // The error `compacted` only applies to the oldest requested revision. The other requests are tried again.
      const oldest = startOf(readers);
      for (const reader of readers) {
        if (error.code !== 'compacted' || reader.from === oldest) reader.finish(error);
        else this.#waiting.push(reader);
      }
    }
    this.#running = false;
  }
}

function startOf(readers: readonly Reader[]): number {
  return readers.reduce((oldest, { from }) => Math.min(oldest, from), Infinity);
}

/** Reads the store's events once and passes them to the requests. Returns the error that ended the read, if any. */
async function replay(hub: CacheHub, readers: readonly Reader[]): Promise<StorageError | undefined> {
  const target = hub.revision;
  const byPrefix = Map.groupBy(readers, ({ cache }) => cache.encoding.keyPrefix);
  const { promise, resolve } = Promise.withResolvers<StorageError | undefined>();
  const handle = hub.storage.watch(registryPrefix, startOf(readers) + 1, {
    async onBatch(batch) {
      await deliver(batch, byPrefix, target);
      if (batch.revision >= target || readers.every((reader) => reader.isOver())) resolve(undefined);
    },
    onEnd: (error) => resolve(error ?? new StorageError('closed', 'the store is closed')),
  });
  const error = await promise;
  handle.close();
  if (error === undefined) for (const reader of readers) reader.finish(target);
  return error;
}

async function deliver(
  batch: WatchBatch,
  byPrefix: ReadonlyMap<string, readonly Reader[]>,
  target: number,
): Promise<void> {
  for (const event of batch.events) {
    const { key, modRevision } = event.kv;
    if (modRevision > target) return;
    const readers = byPrefix.get(key.slice(0, key.indexOf('/', registryPrefix.length) + 1)) ?? [];
    /** The decoded event for each cache. Several requests for the same cache share it. */
    const seen = new Map<WatchCache, CacheEvent | undefined>();
    for (const reader of readers) {
      if (modRevision > reader.from && key.startsWith(reader.prefix)) take(reader, event, seen);
    }
    if (isTimeSliceOver()) await nextTimeSlice();
  }
}

function take(reader: Reader, event: WatchEvent, seen: Map<WatchCache, CacheEvent | undefined>): void {
  const { cache, events } = reader;
  if (reader.isOver()) return;
  try {
    if (!seen.has(cache)) seen.set(cache, toCacheEvent(cache, event));
  } catch (error) {
    reader.finish(error as Error);
    return;
  }
  const found = seen.get(cache);
  if (found === undefined) return;
  events.push(found);
  reader.bytes += found.entry.byteLength + (found.previous?.byteLength ?? 0);
  if (events.length > maxEvents || reader.bytes > maxEventBytes) reader.finish(expired('too many changes since'));
}

function toCacheEvent(cache: WatchCache, event: WatchEvent): CacheEvent | undefined {
  const { modRevision: revision } = event.kv;
  const previous = event.previous && entryFromKeyValue(event.previous, cache.encoding);
  if (event.type === 'put') {
    return {
      revision,
      deleted: false,
      entry: entryFromKeyValue(event.kv, cache.encoding),
      previous,
    };
  }
  return previous && { revision, deleted: true, entry: previous.at(revision), previous };
}
