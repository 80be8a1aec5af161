import { StorageError, type KeyValue, type Storage, type WatchEvent } from '@wherry/store';
import type { CacheHub, WriteObserver } from '../hub.ts';
import { isTimeSliceOver, nextTimeSlice } from '../../event-loop/time-slices.ts';
import { leasesPrefix } from '../../storage/leases-prefix.ts';
import { decodeWriteMoments, encodeWriteMoments } from './time-record.ts';
import { WriteTimeline, type WriteMoment } from './timeline.ts';

/**
 * The key in the store for the times of writes. Each version of its value contains the moments since the previous
 * version. Compaction thus removes the times together with the revisions.
 */
const key = '/wherry/write-times';
/**
 * Minimum time between two recorded moments (see WriteMoment). The time is longer if the store keeps old revisions for
 * so long that there would be more than maxMoments.
 */
const minSpacingMs = 100;
const maxMoments = 36_000;
/**
 * Maximum number of moments in memory. The timeline only becomes this long if compaction is disabled. The oldest
 * moments are then removed.
 */
const maxTimeline = 2 * maxMoments;
/**
 * Maximum number of moments that are not stored yet. If the store accepts no writes, later writes extend the last
 * moment.
 */
const maxPending = 1_000;
/**
 * Maximum number of attempts to store the moments. An attempt only fails if another apiserver has stored its moments at
 * the same time.
 */
const maxAttempts = 10;
/** An idle cluster only renews Leases. Their times are not worth a write until there are this many moments. */
const leaseMomentsPerRecord = 200;

/** A moment that is not stored yet. */
interface PendingMoment extends WriteMoment {
  /** True if the moment is the time at which the caches were filled. The last write can then be older than `timeMs`. */
  isFill: boolean;
  /** False if only Leases were written. */
  isUrgent: boolean;
}

export interface RevisionTimestampsOptions {
  hub: Pick<CacheHub, 'storage' | 'sync'>;
  /** Returns the current time in milliseconds since 1970. */
  now(): number;
  /** The time for which the store keeps old revisions. */
  retentionMs: number;
  /** The time for which a revision counts as recent after it was replaced; for ever if it is not set. */
  recentMs?: number | undefined;
}

/**
 * Records when each revision was written, for reads at a past time. Every apiserver observes all writes, and one of
 * them stores their times. All results come from the stored records, so they are the same on all apiservers.
 */
export class RevisionTimestamps implements WriteObserver {
  readonly #hub: RevisionTimestampsOptions['hub'];
  readonly #storage: Storage;
  readonly #now: () => number;
  readonly #spacingMs: number;
  readonly #timeline = new WriteTimeline();
  readonly #recentMs: number;
  /** The stored moments of the last `#recentMs`, and one before them. Compaction does not remove them. */
  readonly #recent = new WriteTimeline();
  #hasReadRecords = false;
  /** The revision of the last stored record that the timeline contains. */
  #recordRevision = 0;
  /** Observed moments that are not stored yet. */
  #pending: PendingMoment[] = [];
  /** The time of the first write in the last pending moment. */
  #pendingSinceMs = 0;
  #recording: Promise<void> | undefined;

  constructor({ hub, now, retentionMs, recentMs = Infinity }: RevisionTimestampsOptions) {
    this.#hub = hub;
    this.#storage = hub.storage;
    this.#now = now;
    this.#recentMs = recentMs;
    this.#spacingMs = Math.max(minSpacingMs, Math.ceil(retentionMs / maxMoments));
  }

  filled(revision: number): void {
    this.#pending.push({ timeMs: this.#now(), revision, supersededBytes: 0, isFill: true, isUrgent: true });
    this.#pendingSinceMs = -Infinity;
  }

  wrote(events: readonly WatchEvent[]): void {
    const revision = events.at(-1)?.kv.modRevision;
    if (revision === undefined) return;
    const isUrgent = events.some(({ kv }) => !kv.key.startsWith(leasesPrefix));
    let supersededBytes = 0;
    for (const { previous } of events)
      if (previous !== undefined) supersededBytes += previous.key.length + previous.value.length;
    const timeMs = this.#now();
    const last = this.#pending.at(-1);
    const isNear = timeMs >= this.#pendingSinceMs && timeMs < this.#pendingSinceMs + this.#spacingMs;
    if (last !== undefined && (isNear || this.#pending.length >= maxPending)) {
      supersededBytes += last.supersededBytes;
      Object.assign(last, { timeMs, revision, supersededBytes, isFill: false, isUrgent: isUrgent || last.isUrgent });
      return;
    }
    this.#pendingSinceMs = timeMs;
    this.#pending.push({ timeMs, revision, supersededBytes, isFill: false, isUrgent });
  }

  /** Stores the observed moments, and reads the records of other apiservers. */
  async record(): Promise<void> {
    // A recording in progress may not include the last write. Its error is reported to its own caller.
    await this.#recording?.catch(() => undefined);
    this.#recording ??= this.#recordOrRead().finally(() => (this.#recording = undefined));
    return this.#recording;
  }

  /** Like record(), but lets the times of a few writes of Leases wait. */
  async recordIfDue(): Promise<void> {
    if (this.#pending.some(({ isUrgent }) => isUrgent) || this.#pending.length >= leaseMomentsPerRecord)
      await this.record();
  }

  /** Returns the last write at or before a time. Returns undefined if the store no longer has that revision. */
  async at(timeMs: number): Promise<WriteMoment | undefined> {
    await this.#update();
    return this.#timeline.at(timeMs);
  }

  /** Returns the first and the last moment whose revision the store still has. */
  async bounds(): Promise<{ earliest: WriteMoment; latest: WriteMoment } | undefined> {
    await this.#update();
    const { first: earliest, last: latest } = this.#timeline;
    return earliest && latest && { earliest, latest };
  }

  /**
   * Returns the oldest revision to keep, or 0 for all.
   * @param durationMs the time for which old revisions are kept
   * @param maxBytes the maximum size of the old object versions
   */
  async oldestNeeded(durationMs: number, maxBytes: number): Promise<number> {
    await this.#update();
    const byTime = this.#timeline.at(this.#now() - durationMs)?.revision ?? 0;
    return Math.max(byTime, this.#timeline.beforeLast(maxBytes)?.revision ?? 0);
  }

  /** Returns the revision that was the newest one `recentMs` ago, or 0 if the store is not that old. */
  async oldestRecent(): Promise<number> {
    if (this.#recentMs === Infinity) return 0;
    if (!this.#hasReadRecords) await this.record();
    const sinceMs = this.#now() - this.#recentMs;
    const pending = this.#pending.findLast(({ timeMs }) => timeMs <= sinceMs);
    return Math.max(pending?.revision ?? 0, this.#recent.at(sinceMs)?.revision ?? 0);
  }

  /** Updates the timeline, so that it contains every write that was acknowledged before the call. */
  async #update(): Promise<void> {
    await this.#hub.sync();
    await this.record();
    await this.#dropCompacted();
  }

  async #recordOrRead(): Promise<void> {
    try {
      await this.#record();
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'no-space') throw error;
      // A full external etcd accepts no record. The moments stay pending, and its history can still be read.
    }
    this.#hasReadRecords = true;
  }

  async #record(): Promise<void> {
    // A transaction is a write to the log even if it fails or changes nothing, so the records are read first.
    await this.#readRecords((await this.#storage.get(key)).kv);
    for (let attempt = 1; attempt <= maxAttempts; attempt++) {
      const moments = this.#unrecorded();
      if (moments.length === 0) return;
      const { succeeded, revision, results } = await this.#storage.txn({
        compares: [{ key: key, target: 'modRevision', op: '=', value: this.#recordRevision }],
        success: [{ type: 'put', key: key, value: encodeWriteMoments(moments) }],
        failure: [{ type: 'get', key: key }],
        ignoreQuota: true,
      });
      if (succeeded) {
        this.#add(moments, revision);
        return;
      }
      await this.#readRecords(results[0]?.kvs[0]);
    }
    throw new StorageError(
      'unavailable',
      'the write times could not be stored because other apiservers changed them at the same time',
    );
  }

  /** Returns copies of the pending moments, because new writes can change the last one while it is being stored. */
  #unrecorded(): WriteMoment[] {
    return this.#pending.map(({ timeMs, revision, supersededBytes }) => ({ timeMs, revision, supersededBytes }));
  }

  #add(moments: readonly WriteMoment[], recordRevision: number): void {
    for (const moment of moments) this.#timeline.add(moment);
    this.#timeline.keepLast(maxTimeline);
    if (this.#recentMs !== Infinity) this.#addRecent(moments);
    this.#recordRevision = recordRevision;
    const covered = moments.at(-1)?.revision ?? 0;
    // A moment of a cache fill is only needed if its revision is newer than the record. Otherwise, the record contains
    // the times of all writes up to it.
    this.#pending = this.#pending.filter(({ revision, isFill }) => revision > (isFill ? recordRevision : covered));
  }

  #addRecent(moments: readonly WriteMoment[]): void {
    for (const moment of moments) this.#recent.add(moment);
    this.#recent.dropBefore(this.#recent.at(this.#now() - this.#recentMs)?.revision ?? 0);
    this.#recent.keepLast(maxTimeline);
  }

  /** Reads the records of other apiservers, from `newest` back to the last known one. */
  async #readRecords(newest: KeyValue | undefined): Promise<void> {
    const records: { moments: WriteMoment[]; revision: number }[] = [];
    let count = 0;
    for (let record = newest; record !== undefined && record.modRevision > this.#recordRevision; ) {
      const moments = decodeWriteMoments(record.value);
      records.push({ moments, revision: record.modRevision });
      count += moments.length;
      const isLast = record.version === 1 || count >= maxTimeline;
      record = isLast ? undefined : await this.#recordBefore(record.modRevision);
      if (isTimeSliceOver()) await nextTimeSlice();
    }
    for (const { moments, revision } of records.reverse()) this.#add(moments, revision);
  }

  async #recordBefore(revision: number): Promise<KeyValue | undefined> {
    try {
      return (await this.#storage.get(key, { revision: revision - 1, consistency: 'serializable' })).kv;
    } catch (error) {
      if (isCompacted(error)) return undefined;
      throw error;
    }
  }

  /** Removes the moments whose revisions were compacted, also by other apiservers. */
  async #dropCompacted(): Promise<void> {
    const { first } = this.#timeline;
    if (first === undefined || (await this.#isReadable(first.revision))) return;
    const revisions = this.#timeline.revisions();
    let low = 1;
    let high = revisions.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (await this.#isReadable(revisions[middle]!)) high = middle;
      else low = middle + 1;
    }
    this.#timeline.dropBefore(revisions[low] ?? Infinity);
  }

  async #isReadable(revision: number): Promise<boolean> {
    try {
      await this.#storage.get(key, { revision, consistency: 'serializable' });
      return true;
    } catch (error) {
      if (isCompacted(error)) return false;
      throw error;
    }
  }
}

function isCompacted(error: unknown): boolean {
  return error instanceof StorageError && error.code === 'compacted';
}
