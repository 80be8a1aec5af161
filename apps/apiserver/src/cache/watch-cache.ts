import { getOwn, type KubeObject } from '@wherry/apimachinery';
import { KeyIndex } from '@wherry/store/key-index';
import {
  byKey,
  entryFromStorage,
  UnreadableObjectError,
  objectOfPendingWrite,
  type StorageEncoding,
  type Entry,
} from './entry.ts';
import { LabelIndexes } from './label-index.ts';
import { RecentEvents } from './recent-events.ts';
import { unreadableListError } from './unreadable-list.ts';
import type { CacheEvent, CacheWatcher } from './watcher.ts';

/** Maximum time for sending events before other tasks get a turn. */
const sliceMs = 8;
const sliceWatchers = 16;
/** Estimated memory of an entry with its key and its place in the indexes, in addition to its bytes. */
const entryBytes = 450;
/** The memory that an observer may keep for an object, as a multiple of the object's own. */
export const maxKeptFactor = 12;

export interface CacheIndex {
  readonly field: string;
  /** Returns the values of `field` and of other fields that many selectors use. They are kept with each entry. */
  fieldsOf(object: KubeObject): Readonly<Record<string, string>>;
}

/**
 * Keeps other data up to date with a cache. The cache calls the methods for each change, so they must not wait or
 * throw.
 */
export interface CacheObserver {
  /** Called when the cache has been emptied. It is then filled again. */
  reset(): void;
  changed(key: string, entry: Entry | undefined, previous: Entry | undefined): void;
  /**
   * Returns the estimated memory of the data that the observer keeps, if it grows with the objects.
   * @param entriesBytes the memory of all entries of the cache
   */
  keptBytes?: ((entriesBytes: number) => number) | undefined;
}

/**
 * The watch cache of a resource: all objects, sorted by key, and the recent events. It answers reads and feeds the
 * watches.
 */
export class WatchCache {
  readonly encoding: StorageEncoding;
  readonly index: CacheIndex | undefined;
  #entries = new KeyIndex<Entry>();
  #entryBytes = 0;
  /**
   * Objects whose newest value cannot be decrypted, with the reason. Reads must fail for them, because the
   * objects exist.
   */
  readonly #unreadable = new Map<string, string>();
  #byIndex = new Map<string, Map<string, Entry>>();
  readonly #recent = new RecentEvents();
  #lastChange = 0;
  /** The last revision that has replaced an unreadable object. Its event has no previous entry. */
  #lastRepair = 0;
  readonly #watchers = new Map<string, Set<CacheWatcher>>();
  readonly #observers: CacheObserver[] = [];
  readonly #labels = new LabelIndexes();
  /** Watchers with events to send. */
  #due: CacheWatcher[] = [];
  #nextDue = 0;
  #draining = false;

  constructor(encoding: StorageEncoding, index?: CacheIndex) {
    this.encoding = encoding;
    this.index = index;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Estimated memory of all objects, with the data that observers keep for them. */
  get memoryBytes(): number {
    const entriesBytes = this.#entryBytes + this.size * entryBytes;
    return this.#observers.reduce((sum, { keptBytes }) => sum + (keptBytes?.(entriesBytes) ?? 0), entriesBytes);
  }

  /** Returns an upper estimate of the memory of `count` new objects, whose JSON has a total size of `bytes`. */
  memoryOf(bytes: number, count: number): number {
    const isKept = this.#observers.some(({ keptBytes }) => keptBytes !== undefined);
    return (bytes + count * entryBytes) * (isKept ? 1 + maxKeptFactor : 1);
  }

  /** True if the newest value of an object cannot be decrypted. */
  get hasUnreadable(): boolean {
    return this.#unreadable.size > 0;
  }

  get ringFloor(): number {
    return this.#recent.floor;
  }

  /** The revision of the last change of an object in this cache. */
  get lastChange(): number {
    return this.#lastChange;
  }

  get watcherCount(): number {
    let count = 0;
    for (const set of this.#watchers.values()) count += set.size;
    return count;
  }

  /** Returns an entry. Throws 500 if the newest value of the object cannot be decrypted. */
  get(key: string): Entry | undefined {
    const why = this.#unreadable.get(key);
    if (why !== undefined) throw new UnreadableObjectError(this.encoding.keyPrefix + key, why);
    return this.#entries.get(key);
  }

  /** Like get(), but returns undefined for an object that cannot be decrypted. */
  getIfReadable(key: string): Entry | undefined {
    return this.#entries.get(key);
  }

  /** Returns the entry of an object if it has this revision, so that the caller needs no second copy of it. */
  entryAt(key: string, revision: number): Entry | undefined {
    const entry = this.#entries.get(key);
    return entry?.revision === revision ? entry : undefined;
  }

  /**
   * Returns all entries, or those of one namespace, in the order of their keys. Throws 500 if one of the objects cannot
   * be decrypted.
   */
  list(namespace?: string): Entry[] {
    return this.page(namespace, '', Infinity).items;
  }

  /**
   * Like list(), but returns at most `limit` entries, from `startKey` on. `count` includes the entries after them. Keys
   * are sorted by UTF-16 code unit. For ASCII keys, the store has the same order.
   */
  page(namespace: string | undefined, startKey: string, limit: number): { items: Entry[]; count: number } {
    const prefix = namespace === undefined ? '' : `${namespace}/`;
    this.#throwIfUnreadable(namespace);
    // The character after `/` is `0`.
    const end = namespace === undefined ? undefined : `${namespace}0`;
    return this.#entries.range(startKey > prefix ? startKey : prefix, end, limit);
  }

  /**
   * Returns the entries with this value of the indexed field, in the order of their keys.
   * @param namespace the only namespace whose unreadable objects are an error. It does not filter the entries.
   */
  listByIndex(value: string, namespace?: string): Entry[] {
    this.#throwIfUnreadable(namespace);
    const found = this.#byIndex.get(value);
    return found ? [...found.values()].sort(byKey) : [];
  }

  /**
   * Returns the entries with one of these values of a label, in the order of their keys. Returns undefined if there is
   * no index for the label.
   */
  listByLabel(label: string, values: readonly string[]): Entry[] | undefined {
    const found = this.#labels.find(label, values, () => this.#entries.range('', undefined, Infinity).items, this.size);
    return found?.sort(byKey);
  }

  /** Returns the value of a field if the index keeps it, so that the object need not be parsed again. */
  keptField(entry: Entry, field: string): string | undefined {
    return getOwn((entry.fields ??= this.index?.fieldsOf(entry.object)), field);
  }

  /** Returns the events after `revision`, oldest first. `revision` must not be less than `ringFloor`. */
  eventsAfter(revision: number): CacheEvent[] {
    return this.#recent.after(revision);
  }

  dropOldEvents(): void {
    this.#recent.dropOld();
  }

  /** Whether the cache can tell which objects existed at a revision. It must have reached that revision. */
  remembers(revision: number): boolean {
    return revision >= this.ringFloor && revision >= this.#lastRepair;
  }

  /** Returns the entries of a remembered revision that have been changed or deleted since, in any order. */
  replacedSince(revision: number): Entry[] {
    return this.eventsAfter(revision).flatMap(({ previous }) =>
      previous !== undefined && previous.revision <= revision ? [previous] : [],
    );
  }

  /** Returns true if an event must be offered to the watchers of a bucket (see CacheWatcher.bucket). */
  concerns(bucket: string, event: CacheEvent): boolean {
    return bucket === '' || this.#bucketsOf(event).has(bucket);
  }

  /** Adds an observer. Must be called before the cache is filled, so that the observer receives all objects. */
  observe(observer: CacheObserver): void {
    this.#observers.push(observer);
  }

  /** Empties the cache, which is then filled again. Ends all watches, because they could miss events. */
  reset(revision: number): void {
    this.endWatchers();
    for (const observer of this.#observers) observer.reset();
    this.#labels.reset();
    this.#entries = new KeyIndex();
    this.#entryBytes = 0;
    this.#unreadable.clear();
    this.#byIndex.clear();
    this.#recent.clear(revision);
    this.#lastChange = revision;
  }

  /** Adds an object while the cache is being filled. */
  load(entry: Entry): void {
    const { key } = entry;
    this.#entries.insert(entry);
    this.#entryBytes += entry.byteLength;
    this.#reindex(key, undefined, entry);
    for (const observer of this.#observers) observer.changed(key, entry, undefined);
    // Few of the loaded objects are needed soon, and V8 frees a new object much faster than an old one.
    entry.release();
    entry.keep();
  }

  apply(changedKey: string, revision: number, value: Uint8Array | undefined): void {
    const previous = this.#entries.get(changedKey);
    // All versions and indexes share one string, instead of keeping equal ones.
    const key = previous?.key ?? changedKey;
    this.#lastChange = revision;
    const wasUnreadable = this.#unreadable.delete(key);
    if (wasUnreadable) this.#lastRepair = revision;
    if (value === undefined) {
      // Clients may still know the object, but an event needs its last state.
      if (wasUnreadable) this.#forceRelist(key, revision);
      if (previous === undefined) return;
      this.#remove(key, previous);
      this.#publish({ revision, deleted: true, entry: previous.at(revision), previous });
      return;
    }
    // The parsed object is only kept if an index or an observer needs it now. Otherwise the bytes are sufficient.
    const isRead = this.index !== undefined || this.#observers.length > 0;
    const known = isRead ? objectOfPendingWrite(this.encoding.keyPrefix + key, value) : undefined;
    const entry = entryFromStorage(key, revision, value, this.encoding, known);
    entry.keep();
    if (previous === undefined) this.#entries.insert(entry);
    else this.#entries.replace(entry);
    this.#entryBytes += entry.byteLength - (previous?.byteLength ?? 0);
    this.#reindex(key, previous, entry);
    this.#labels.changed(key, entry, previous);
    for (const observer of this.#observers) observer.changed(key, entry, previous);
    this.#publish({ revision, deleted: false, entry, previous });
    // The update has just parsed the previous object, and few requests need it again.
    previous?.release();
  }

  /** Records that the newest value of an object cannot be decrypted. Clients receive the error when they list again. */
  markUnreadable(key: string, revision: number, why: string): void {
    const previous = this.#entries.get(key);
    if (previous !== undefined) this.#remove(key, previous);
    this.#unreadable.set(key, why);
    this.#lastChange = Math.max(this.#lastChange, revision);
    this.#forceRelist(key, revision);
  }

  /** Ends all watches that could contain an object, and deletes the recent events, so that they cannot resume. */
  #forceRelist(key: string, revision: number): void {
    this.#recent.clear(Math.max(this.ringFloor, revision));
    const slash = key.indexOf('/');
    const own = slash > 0 ? namespaceBucket(key.slice(0, slash)) : '';
    for (const [bucket, watchers] of this.#watchers) {
      const isOtherNamespace = bucket.startsWith(namespaceBucket('')) && bucket !== own;
      const isOtherObject = bucket.startsWith(keyBucket('')) && bucket !== keyBucket(key);
      if (!isOtherNamespace && !isOtherObject) for (const watcher of watchers) watcher.end();
    }
  }

  addWatcher(watcher: CacheWatcher): void {
    const set = this.#watchers.get(watcher.bucket);
    if (set) set.add(watcher);
    else this.#watchers.set(watcher.bucket, new Set([watcher]));
  }

  removeWatcher(watcher: CacheWatcher): void {
    const set = this.#watchers.get(watcher.bucket);
    if (set?.delete(watcher) && set.size === 0) this.#watchers.delete(watcher.bucket);
  }

  /**
   * Sends the events that the watchers have collected. If there are many watchers, other tasks get a turn in between.
   */
  flush(): void {
    if (!this.#draining) this.#drain();
  }

  #drain(): void {
    const until = performance.now() + sliceMs;
    while (this.#nextDue < this.#due.length) {
      this.#due[this.#nextDue++]!.flush();
      if (this.#nextDue % sliceWatchers !== 0 || performance.now() < until) continue;
      this.#draining = true;
      setImmediate(() => this.#drain());
      return;
    }
    this.#due = [];
    this.#nextDue = 0;
    this.#draining = false;
  }

  endWatchers(): void {
    // The list is copied, because ending a watcher removes it from its set.
    const all = [...this.#watchers.values()].flatMap((set) => [...set]);
    for (const watcher of all) watcher.end();
  }

  #remove(key: string, previous: Entry): void {
    this.#entries.remove(key);
    this.#entryBytes -= previous.byteLength;
    this.#reindex(key, previous, undefined);
    this.#labels.changed(key, undefined, previous);
    for (const observer of this.#observers) observer.changed(key, undefined, previous);
  }

  #throwIfUnreadable(namespace: string | undefined): void {
    if (this.#unreadable.size === 0) return;
    const concerned = this.#unreadable
      .entries()
      .filter(([key]) => namespace === undefined || key.startsWith(`${namespace}/`));
    const error = unreadableListError(this.encoding.keyPrefix, concerned);
    if (error !== undefined) throw error;
  }

  #publish(event: CacheEvent): void {
    this.#recent.add(event, this.size, this.#entryBytes);
    if (this.#watchers.size === 0) return;
    const frames = new Map<string, Buffer>();
    for (const bucket of this.#bucketsOf(event)) {
      const set = this.#watchers.get(bucket);
      if (set) for (const watcher of set) if (watcher.offer(event, frames)) this.#due.push(watcher);
    }
  }

  #bucketsOf(event: CacheEvent): Set<string> {
    const buckets = new Set(['', keyBucket(event.entry.key)]);
    const slash = event.entry.key.indexOf('/');
    if (slash > 0) buckets.add(namespaceBucket(event.entry.key.slice(0, slash)));
    if (this.index) {
      buckets.add(indexBucket(this.#indexed(event.entry)));
      if (event.previous) buckets.add(indexBucket(this.#indexed(event.previous)));
    }
    return buckets;
  }

  #reindex(key: string, previous: Entry | undefined, entry: Entry | undefined): void {
    if (!this.index) return;
    const before = previous && this.#indexed(previous);
    const after = entry && this.#indexed(entry);
    if (before !== undefined && before !== after) {
      const map = this.#byIndex.get(before);
      map?.delete(key);
      if (map?.size === 0) this.#byIndex.delete(before);
    }
    if (after === undefined || entry === undefined) return;
    const map = this.#byIndex.get(after);
    if (map) map.set(key, entry);
    else this.#byIndex.set(after, new Map([[key, entry]]));
  }

  #indexed(entry: Entry): string {
    return this.keptField(entry, this.index?.field ?? '') ?? '';
  }
}

export function namespaceBucket(namespace: string): string {
  return `namespace:${namespace}`;
}

export function keyBucket(key: string): string {
  return `key:${key}`;
}

export function indexBucket(value: string): string {
  return `index:${value}`;
}
