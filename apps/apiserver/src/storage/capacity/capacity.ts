import type { Logger } from '@wherry/daemon';
import { StorageError, type Storage, type Store } from '@wherry/store';
import { readLimitRecords, writeLimitRecord, type LimitRecord } from './limit-records.ts';
import {
  formatMib,
  limitsOf,
  needsInheritedLimits,
  smallestLimits,
  usedShare,
  type CapacitySettings,
  type StoreSize,
} from './limits.ts';

/**
 * The importance of a write for a full store.
 *
 * - `growth` is refused at the limits.
 * - `upkeep` is a small change that keeps the cluster working. It may exceed the limits by a reserve.
 * - `essential` is needed to delete objects or to change the limits, and is always accepted.
 */
export type WritePriority = 'growth' | 'upkeep' | 'essential';

export interface CapacityOptions extends CapacitySettings {
  /** The name of this member of the store. */
  readonly name: string;
  /** The member of the embedded store; undefined with an external etcd, which has its own quota. */
  readonly member: Store | undefined;
}

/** The limits of the history that a store near its limits keeps. */
export interface HistoryLimits {
  readonly durationMs: number;
  readonly bytes: number;
}

const reserveShare = 1.1;
const nearlyFullShare = 0.9;
const historyShare = 0.05;
/** A full store keeps its history for this time, so that lists in pages can still be completed. */
const fullHistoryMs = 10_000;
/** Memory of the store's index for each key, and for each version of a key. */
const keyBytes = 200;
const versionBytes = 100;
/** The store counts as full if less memory than this is left, which is enough for the largest object. */
const headroomBytes = 2 * 1024 * 1024;

export const fullStoreRemedy =
  'Delete objects that are not needed, or raise the limit with the flag --max-memory-mib of the apiservers ' +
  '(wherry settings set apiserver.max-memory-mib=N) and with --etcd-quota-backend-bytes if it is set';

/**
 * Keeps the store within the disk quota, and within the memory of every apiserver, because each of them holds all
 * objects. The smallest limits of all members apply. Writes are checked before they are proposed.
 */
export class Capacity {
  readonly #options: CapacityOptions;
  readonly #storage: Storage;
  readonly #cachedBytes: () => number;
  readonly #log: Logger;
  #limits: StoreSize;
  #size: StoreSize = { diskBytes: 0, memoryBytes: 0 };
  /** The estimated memory of the writes that were admitted since the last update. */
  #admittedBytes = 0;
  #inherited: StoreSize | undefined;
  #hasStarted = false;
  #wasFull = false;
  /** Called for each write that is checked. An update must follow, also if the write never reaches the store. */
  onAdmit: (() => void) | undefined;

  /** @param cachedBytes returns the estimated memory of all watch caches */
  constructor(options: CapacityOptions, storage: Storage, cachedBytes: () => number, log: Logger) {
    this.#options = options;
    this.#storage = storage;
    this.#cachedBytes = cachedBytes;
    this.#log = log;
    this.#limits = limitsOf(options);
  }

  get limits(): StoreSize {
    return this.#limits;
  }

  /** The size at the last update. */
  get size(): StoreSize {
    return this.#size;
  }

  /** A warning for clients whose writes add data; undefined if the store has enough room. */
  get warning(): string | undefined {
    if (this.#inherited !== undefined)
      return `the store is too large for the memory of the apiserver, which may run out. ${fullStoreRemedy}`;
    return this.#usedShare() > nearlyFullShare ? `the store is nearly full. ${fullStoreRemedy}` : undefined;
  }

  /** The history to keep; undefined if the store has enough room for all of it. */
  get historyLimits(): HistoryLimits | undefined {
    if (this.#options.member === undefined || this.#usedShare() <= nearlyFullShare) return undefined;
    const bytes = Math.min(this.#limits.diskBytes, this.#limits.memoryBytes) * historyShare;
    return { durationMs: this.#isFull() ? fullHistoryMs : Infinity, bytes };
  }

  /**
   * Checks a write against the limits. The embedded store itself checks `growth` against the disk quota.
   * @param memoryBytes the estimated memory that the write adds
   * @throws {StorageError} `no-space` if the write does not fit
   */
  admit(priority: WritePriority, memoryBytes: number): void {
    this.onAdmit?.();
    if (priority === 'growth' && this.#isOutOfMemory()) throw new StorageError('no-space', this.#memoryMessage());
    if (priority === 'upkeep' && this.#usedShare() > reserveShare)
      throw new StorageError('no-space', 'database space exceeded: the reserve for small changes is used up');
    this.#admittedBytes += Math.max(0, memoryBytes);
  }

  /** Measures the store, reads the limits of the other members and publishes its own. The caches must be filled. */
  async update(): Promise<void> {
    const { name, member } = this.#options;
    const records = await readLimitRecords(this.#storage);
    this.#measure();
    const own = this.#ownRecord(records.get(name));
    const others = (member?.members() ?? []).filter((each) => each.name !== name);
    this.#limits = smallestLimits([own.limits, ...others.flatMap((each) => records.get(each.name)?.limits ?? [])]);
    const exhausted = this.#isOutOfMemory() ? this.#memoryMessage() : undefined;
    member?.setQuota({ bytes: this.#limits.diskBytes, exhausted });
    this.#logChange();
    // Apiservers on an external etcd may share a name. They need the record only to recognize an upgrade.
    const content = (record?: LimitRecord) => JSON.stringify(member ? record : record && [record.inherited]);
    if (content(own) !== content(records.get(name))) await writeLimitRecord(this.#storage, name, own);
  }

  #measure(): void {
    const { bytes = 0, keys = 0, records = 0 } = this.#options.member?.stats() ?? {};
    this.#size = { diskBytes: bytes, memoryBytes: this.#cachedBytes() + keys * keyBytes + records * versionBytes };
    this.#admittedBytes = 0;
  }

  /** A store without a record of this member was filled by an earlier version, or by members with more memory. */
  #ownRecord(stored: LimitRecord | undefined): LimitRecord {
    const isFirst = !this.#hasStarted;
    this.#hasStarted = true;
    if (isFirst) this.#inherited = stored === undefined ? this.#size : stored.inherited;
    if (!needsInheritedLimits(this.#options, this.#size)) this.#inherited = undefined;
    const limits = limitsOf(this.#options, this.#inherited);
    if (isFirst) {
      const fields = { size: this.#size, limits, usableMemoryBytes: this.#options.memoryBytes };
      if (this.#inherited === undefined) this.#log.info(fields, 'limits of the store');
      else
        this.#log.warn(
          { ...fields, remedy: fullStoreRemedy },
          'the store is too large for the memory and keeps its earlier quota',
        );
    }
    return { version: 1, limits, inherited: this.#inherited };
  }

  #logChange(): void {
    if (this.#isFull() === this.#wasFull) return;
    this.#wasFull = !this.#wasFull;
    const fields = { size: this.#size, limits: this.#limits };
    if (this.#wasFull) this.#log.warn({ ...fields, remedy: fullStoreRemedy }, 'the store is full');
    else this.#log.info(fields, 'the store has room again');
  }

  #isFull(): boolean {
    return this.#isOutOfMemory() || (this.#options.member?.stats().isFull ?? false);
  }

  #isOutOfMemory(): boolean {
    return this.#size.memoryBytes + this.#admittedBytes + headroomBytes > this.#limits.memoryBytes;
  }

  #usedShare(): number {
    const { diskBytes, memoryBytes } = this.#size;
    return usedShare({ diskBytes, memoryBytes: memoryBytes + this.#admittedBytes }, this.#limits);
  }

  #memoryMessage(): string {
    return `database space exceeded: the objects may use ${formatMib(this.#limits.memoryBytes)} of an apiserver's memory`;
  }
}
