import { timeout as timeoutError } from '@wherry/apimachinery';
import { StorageError, type KeyValue, type Storage, type Watch, type WatchBatch, type WatchEvent } from '@wherry/store';
import { entryFromStorage } from './entry.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import type { WatchCache } from './watch-cache.ts';

const registryPrefix = '/registry/';
const pageSize = 500;
/** Maximum size of a page. Pages of large objects would otherwise need as much memory as all caches. */
const pageBytes = 8 * 1024 * 1024;
/** Maximum time that a read waits until the cache reaches a revision, as in upstream. */
const defaultWaitMs = 3_000;
const refillMs = 1_000;

interface Change {
  key: string;
  revision: number;
  value: Uint8Array | undefined;
  unreadable: string | undefined;
}

/** Observes all writes to the store. */
export interface WriteObserver {
  /** Called when the caches have been filled at this revision. The observer may have missed earlier writes. */
  filled(revision: number): void;
  wrote(events: readonly WatchEvent[]): void;
}

interface Waiter {
  revision: number;
  resolve(): void;
  reject(error: Error): void;
  timer: NodeJS.Timeout;
}

/**
 * Updates all watch caches from a single watch on the store, so that all of them have the same revision. While the
 * store has no newer revision, all caches are up to date.
 */
export class CacheHub {
  readonly storage: Storage;
  readonly #caches = new Map<string, WatchCache>();
  /**
   * Listeners for keys without a cache, such as the records of allocated IP addresses, by the name after /registry/.
   */
  readonly #listeners = new Map<string, (key: string, value: Uint8Array | undefined) => void>();
  /** Changes that arrived while a new cache was being filled, by the name after /registry/. */
  readonly #opening = new Map<string, Change[]>();
  /** Number of times that all caches have been filled. */
  #epoch = 0;
  #revision = 0;
  #watch: Watch | undefined;
  #waiters: Waiter[] = [];
  #closed = false;
  #ready = false;
  #reachable = true;
  readonly #observers: WriteObserver[] = [];

  readonly #onError: (error: unknown) => void;

  constructor(storage: Storage, onError: (error: unknown) => void) {
    this.storage = storage;
    this.#onError = onError;
  }

  get revision(): number {
    return this.#revision;
  }

  /**
   * False while the store has no leader. The caches may then be outdated, and waiting for a newer revision would fail.
   */
  get reachable(): boolean {
    return this.#reachable;
  }

  /**
   * Records if the store has a leader. Without one, all client watches end, so that the clients connect to another
   * apiserver.
   */
  setReachable(reachable: boolean): void {
    this.#reachable = reachable;
    if (!reachable) for (const cache of this.#caches.values()) cache.endWatchers();
  }

  get ready(): boolean {
    return this.#ready;
  }

  /** Estimated memory of the objects in all caches. */
  get memoryBytes(): number {
    return this.#caches.values().reduce((sum, cache) => sum + cache.memoryBytes, 0);
  }

  add(storageName: string, cache: WatchCache): void {
    this.#caches.set(storageName, cache);
  }

  dropOldEvents(): void {
    for (const cache of this.#caches.values()) cache.dropOldEvents();
  }

  observe(observer: WriteObserver): void {
    this.#observers.push(observer);
  }

  /**
   * Calls `listener` for every key under /registry/NAME/, at the start and after each change. For a deleted key, the
   * value is undefined.
   */
  listen(name: string, listener: (key: string, value: Uint8Array | undefined) => void): void {
    this.#listeners.set(name, listener);
  }

  /**
   * Fills a new cache while the others continue to be updated. Then adds it, in place of an earlier cache with this
   * name. Resolves when the new cache has the same revision as the others.
   */
  async open(storageName: string, cache: WatchCache): Promise<void> {
    try {
      await this.#open(storageName, cache);
    } finally {
      this.#opening.delete(storageName);
    }
  }

  async #open(storageName: string, cache: WatchCache): Promise<void> {
    for (;;) {
      const epoch = this.#epoch;
      const changes: Change[] = [];
      this.#opening.set(storageName, changes);
      const revision = await this.storage.currentRevision('linearizable');
      cache.reset(revision);
      await this.#read(`${registryPrefix}${storageName}/`, revision, (kv) =>
        prepareLoad(cache, kv.key.slice(cache.encoding.keyPrefix.length), kv)(),
      );
      await this.waitFor(revision);
      if (this.#closed) return;
      // All caches were filled again in the meantime, so `changes` may be incomplete.
      if (epoch !== this.#epoch || !this.#ready) continue;
      for (const change of changes) {
        if (change.revision > revision) apply(cache, change);
      }
      const before = this.#caches.get(storageName);
      this.#caches.set(storageName, cache);
      before?.endWatchers();
      return;
    }
  }

  /** Removes a cache and ends its watches. */
  remove(storageName: string): void {
    const cache = this.#caches.get(storageName);
    this.#caches.delete(storageName);
    cache?.endWatchers();
  }

  async start(): Promise<void> {
    await this.#fill();
    this.#ready = true;
    this.#follow();
  }

  /** Waits until the caches contain everything that was committed before the call. Returns their revision. */
  async sync(): Promise<number> {
    const revision = await this.storage.currentRevision('linearizable');
    if (this.#revision < revision) await this.waitFor(revision);
    return this.#revision;
  }

  waitFor(revision: number, waitMs: number = defaultWaitMs): Promise<void> {
    if (this.#revision >= revision) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiters = this.#waiters.filter((w) => w !== waiter);
        reject(timeoutError(`Too large resource version: ${revision}, current: ${this.#revision}`));
      }, waitMs);
      const waiter: Waiter = { revision, resolve, reject, timer };
      this.#waiters.push(waiter);
    });
  }

  close(): void {
    this.#closed = true;
    this.#watch?.close();
    for (const cache of this.#caches.values()) cache.endWatchers();
    for (const waiter of this.#waiters.splice(0)) {
      clearTimeout(waiter.timer);
      waiter.reject(new StorageError('closed', 'the apiserver is stopping'));
    }
  }

  /**
   * Reads all objects, and then replaces the content of all caches in one step. Clients would otherwise receive lists
   * without some of the objects, and permissions would be missing.
   */
  async #fill(): Promise<void> {
    const revision = await this.storage.currentRevision('linearizable');
    const loads: (() => void)[] = [];
    await this.#read(registryPrefix, revision, (kv) => {
      const { cache, listener, key } = this.#target(kv.key) ?? {};
      if (cache !== undefined) loads.push(prepareLoad(cache, key!, kv));
      else if (listener !== undefined) loads.push(() => listener(key!, kv.value));
    });
    for (const cache of this.#caches.values()) cache.reset(revision);
    for (const load of loads) load();
    this.#revision = revision;
    this.#epoch++;
    for (const observer of this.#observers) observer.filled(revision);
  }

  /**
   * Reads all values under a prefix at one revision. Gives other tasks a turn in between, because values can be large,
   * and custom resources may have to be pruned again.
   */
  async #read(prefix: string, revision: number, each: (kv: KeyValue) => void): Promise<void> {
    let startKey: string | undefined;
    for (;;) {
      const page = await this.storage.list(prefix, {
        ...(revision > 0 ? { revision } : {}),
        limit: pageSize,
        maxBytes: pageBytes,
        skipCount: true,
        ...(startKey === undefined ? {} : { startKey }),
      });
      for (const kv of page.items) {
        each(kv);
        if (isTimeSliceOver()) await nextTimeSlice();
      }
      const last = page.items.at(-1);
      if (!page.more || last === undefined) return;
      startKey = `${last.key}\0`;
    }
  }

  #follow(): void {
    this.#watch = this.storage.watch(registryPrefix, this.#revision + 1, {
      onBatch: (batch) => this.#apply(batch),
      onEnd: (error) => {
        if (this.#closed) return;
        if (error?.code === 'slow-consumer') {
          // No event is lost, because the new watch continues at the last processed revision.
          setImmediate(() => {
            if (!this.#closed) this.#follow();
          });
          return;
        }
        this.#onError(error);
        void this.#refill();
      },
    });
  }

  /**
   * Fills all caches again after the watch on the store has failed. First ends all client watches, because they could
   * miss events.
   */
  async #refill(): Promise<void> {
    this.#ready = false;
    try {
      for (const cache of this.#caches.values()) cache.endWatchers();
      await this.start();
    } catch (error) {
      if (this.#closed) return;
      this.#onError(error);
      setTimeout(() => void this.#refill(), refillMs).unref();
    }
  }

  #apply(batch: WatchBatch): void {
    for (const observer of this.#observers) observer.wrote(batch.events);
    const touched = new Set<WatchCache>();
    for (const event of batch.events) {
      const target = this.#target(event.kv.key);
      if (target === undefined) continue;
      const { key } = target;
      const { modRevision: revision, unreadable } = event.kv;
      const value = event.type === 'put' ? event.kv.value : undefined;
      const change: Change = { key, revision, value, unreadable };
      target.opening?.push(change);
      if (target.cache) {
        apply(target.cache, change);
        touched.add(target.cache);
      } else {
        target.listener?.(key, value);
      }
    }
    this.#revision = Math.max(this.#revision, batch.revision);
    for (const cache of touched) cache.flush();
    this.#wake();
  }

  #wake(): void {
    if (this.#waiters.length === 0) return;
    const waiting: Waiter[] = [];
    for (const waiter of this.#waiters) {
      if (waiter.revision > this.#revision) waiting.push(waiter);
      else {
        clearTimeout(waiter.timer);
        waiter.resolve();
      }
    }
    this.#waiters = waiting;
  }

  #target(key: string) {
    const slash = key.indexOf('/', registryPrefix.length);
    if (slash < 0) return undefined;
    const name = key.slice(registryPrefix.length, slash);
    const cache = this.#caches.get(name);
    const listener = cache ? undefined : this.#listeners.get(name);
    const opening = this.#opening.size === 0 ? undefined : this.#opening.get(name);
    return cache || listener || opening ? { cache, listener, opening, key: key.slice(slash + 1) } : undefined;
  }
}

/** Decodes an object. Returns a function that adds it to the cache. */
function prepareLoad(cache: WatchCache, key: string, { modRevision, value, unreadable }: KeyValue): () => void {
  if (unreadable !== undefined) return () => cache.markUnreadable(key, modRevision, unreadable);
  const entry = cache.entryAt(key, modRevision) ?? entryFromStorage(key, modRevision, value, cache.encoding);
  return () => cache.load(entry);
}

function apply(cache: WatchCache, { key, revision, value, unreadable }: Change): void {
  if (unreadable === undefined) cache.apply(key, revision, value);
  else cache.markUnreadable(key, revision, unreadable);
}
