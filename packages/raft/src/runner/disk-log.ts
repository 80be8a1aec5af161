import type { Entry, HardState, LogReader, NodeId, Ready, SnapshotMetadata } from '../core/types.ts';
import { corruptDiskError, type DataDirectory, type Disk, DiskError, type DiskOperation } from '../disk/disk.ts';
import { type LoadedLog, loadLog } from './disk-log-load.ts';
import {
  decodeEntry,
  encodeEntry,
  entryKey,
  logFormat,
  type LogMetadata,
  metadataKey,
  recordSize,
} from './disk-log-record.ts';
import { encodeWithChecksum, recordChecksum } from '../disk/checksum.ts';

/** The maximum total size of the newest entries, which are kept in memory as well as on disk. */
const recentEntriesBytes = 4 << 20;

/**
 * Raft's log on disk. append() and compact() become visible to readers when they are on disk, and only one of them may
 * run at a time. After a failed write the log must not be used any more.
 */
export class DiskLog implements LogReader {
  readonly #dataDirectory: DataDirectory;
  readonly #disk: Disk;
  readonly #recentEntries: RecentEntries;
  #meta: LogMetadata;
  /** The first index of each term, ascending. The first item covers the entry at compacted.index. */
  readonly #terms: { term: number; from: number }[];
  /** The size of each entry from compacted.index + 1 on. */
  readonly #sizes: number[];
  #bytes: number;
  #appendedBytes = 0;

  private constructor(dataDirectory: DataDirectory, loaded: LoadedLog, tail: RecentEntries) {
    this.#dataDirectory = dataDirectory;
    this.#disk = dataDirectory.log;
    this.#meta = loaded.meta;
    this.#terms = loaded.terms;
    this.#sizes = loaded.sizes;
    this.#bytes = loaded.sizes.reduce((sum, size) => sum + size, 0);
    this.#recentEntries = tail;
  }

  /**
   * Reads and verifies the log. `machine` is the log position of the saved state. If the log ends before this position,
   * it is replaced by an empty log after the state. That happens for a new log, and if a snapshot was installed just
   * before a crash. Throws DiskError without changing anything: `corrupt` with the damage and the remedy, or
   * `unavailable` for a newer format.
   */
  static async open(dataDirectory: DataDirectory, machine: SnapshotMetadata): Promise<DiskLog> {
    const tail = new RecentEntries(recentEntriesBytes);
    const loaded = await loadLog(dataDirectory, machine, (entry) => tail.push(entry));
    const log = new DiskLog(dataDirectory, loaded, tail);
    if (loaded.mustRestart) await log.append({ snapshot: machine, entries: [], hardState: log.hardState });
    return log;
  }

  /**
   * Assigns the log to this member. Throws DiskError `cluster` if it belongs to another member, because the log
   * contains the votes of its member.
   */
  async claim(member: NodeId): Promise<void> {
    if (this.#meta.member === member) return;
    if (this.#meta.member !== undefined) {
      const [own, other] = [member, this.#meta.member].map((id) => id.toString(16));
      throw new DiskError('cluster', `the data directory belongs to member ${other}, but this is member ${own}`);
    }
    await this.#write([], { ...this.#meta, member, sequence: this.#meta.sequence + 1 });
  }

  get compacted(): { index: number; term: number; timeMs: number } {
    return this.#meta.compacted;
  }

  get lastIndex(): number {
    return this.#meta.last.index;
  }

  get hardState(): HardState {
    const { term, vote, commit } = this.#meta;
    return { term, vote, commit };
  }

  /** The approximate size of all entries. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The approximate size of all entries that were appended since the log was opened, including removed ones. */
  get appendedBytes(): number {
    return this.#appendedBytes;
  }

  term(index: number): number {
    const { compacted, last } = this.#meta;
    if (index < compacted.index || index > last.index) throw outOfRange(index);
    if (index === compacted.index) return compacted.term;
    for (let i = this.#terms.length - 1; i >= 0; i--) {
      const run = this.#terms[i] as { term: number; from: number };
      if (run.from <= index) return run.term;
    }
    throw outOfRange(index);
  }

  entries(from: number, to: number, maxBytes: number): Entry[] {
    const { compacted, last } = this.#meta;
    if (from <= compacted.index || to > last.index + 1) throw outOfRange(from <= compacted.index ? from : to);
    const found: Entry[] = [];
    let bytes = 0;
    for (let index = from; index < to; index++) {
      bytes += this.#sizes[index - compacted.index - 1] as number;
      if (bytes > maxBytes && found.length > 0) break;
      found.push(this.#recentEntries.get(index) ?? this.#read(index));
    }
    return found;
  }

  /** Writes a snapshot position, entries and hard state to disk in one atomic batch. */
  async append({ snapshot, entries, hardState }: Pick<Ready, 'snapshot' | 'entries' | 'hardState'>): Promise<void> {
    const operations: DiskOperation[] = [];
    const before = this.#meta;
    const meta: LogMetadata = { ...before, ...hardState, format: logFormat, sequence: before.sequence + 1 };
    if (snapshot !== undefined) {
      const { index, term, timeMs } = snapshot;
      meta.compacted = { index, term, timeMs, checksum: 0 };
      meta.last = { index, checksum: 0 };
      removeEntries(operations, before.compacted.index + 1, before.last.index);
    }
    const first = entries[0];
    if (first !== undefined) {
      if (first.index <= meta.compacted.index || first.index > meta.last.index + 1) throw outOfRange(first.index);
      let checksum = first.index === meta.last.index + 1 ? meta.last.checksum : this.#checksum(first.index - 1);
      for (const entry of entries) {
        const value = encodeEntry(entry, checksum);
        checksum = recordChecksum(value);
        operations.push({ type: 'put', key: entryKey(entry.index), value });
      }
      const last = first.index + entries.length - 1;
      if (snapshot === undefined) removeEntries(operations, last + 1, before.last.index);
      meta.last = { index: last, checksum };
    }
    await this.#write(operations, meta);

    if (snapshot !== undefined) this.#clearTracked();
    if (first !== undefined) this.#trackAppended(first.index, entries);
  }

  /** Removes all entries up to and including `index`. */
  async compact(index: number): Promise<void> {
    const { compacted, last } = this.#meta;
    if (index <= compacted.index || index > last.index) throw outOfRange(index);
    const { term, timeMs } = this.#recentEntries.get(index) ?? this.#read(index);
    const operations: DiskOperation[] = [];
    removeEntries(operations, compacted.index + 1, index);
    const link = { index, term, timeMs, checksum: this.#checksum(index) };
    await this.#write(operations, { ...this.#meta, compacted: link, sequence: this.#meta.sequence + 1 });

    for (const size of this.#sizes.splice(0, index - compacted.index)) this.#bytes -= size;
    this.#recentEntries.removeTo(index);
    const runs = this.#terms.findLastIndex(({ from }) => from <= index);
    if (runs > 0) this.#terms.splice(0, runs);
  }

  /** Frees the memory of all entries up to and including `index`. They can still be read from the disk. */
  evictTo(index: number): void {
    this.#recentEntries.removeTo(index);
  }

  /** Returns the first index to keep so that at most `maxEntries` and `maxBytes` remain. */
  firstIndexToKeep(maxEntries: number, maxBytes: number): number {
    let bytes = 0;
    let index = this.lastIndex;
    const { index: compacted } = this.#meta.compacted;
    while (index > compacted && this.lastIndex - index < maxEntries) {
      bytes += this.#sizes[index - compacted - 1] as number;
      if (bytes > maxBytes) break;
      index--;
    }
    return index + 1;
  }

  async #write(operations: DiskOperation[], meta: LogMetadata): Promise<void> {
    operations.push({ type: 'put', key: metadataKey, value: encodeWithChecksum(meta) });
    await this.#disk.batch(operations, { sync: true });
    this.#meta = meta;
    this.#dataDirectory.writeAcknowledged(encodeWithChecksum({ index: meta.last.index, sequence: meta.sequence }));
  }

  #clearTracked(): void {
    this.#terms.length = 0;
    this.#sizes.length = 0;
    this.#bytes = 0;
    this.#recentEntries.clear();
  }

  #trackAppended(first: number, entries: readonly Entry[]): void {
    const kept = first - this.#meta.compacted.index - 1;
    for (const size of this.#sizes.splice(kept)) this.#bytes -= size;
    this.#recentEntries.removeFrom(first);
    while ((this.#terms.at(-1)?.from ?? 0) >= first) this.#terms.pop();
    for (const entry of entries) {
      const size = recordSize(entry);
      this.#sizes.push(size);
      this.#bytes += size;
      this.#appendedBytes += size;
      this.#recentEntries.push(entry);
      if (entry.term !== this.#terms.at(-1)?.term) this.#terms.push({ term: entry.term, from: entry.index });
    }
  }

  #read(index: number): Entry {
    const entry = decodeEntry(this.#record(index), entryKey(index));
    if (entry.term !== this.term(index)) {
      throw corruptDiskError(`the log entry ${index} is outdated`);
    }
    return entry;
  }

  #record(index: number): Buffer {
    const bytes = this.#disk.getSync(entryKey(index));
    if (bytes === undefined) throw corruptDiskError(`the log entry ${index} is missing`);
    return bytes;
  }

  #checksum(index: number): number {
    const { compacted, last } = this.#meta;
    if (index === compacted.index) return compacted.checksum;
    return index === last.index ? last.checksum : recordChecksum(this.#record(index));
  }
}

function removeEntries(operations: DiskOperation[], from: number, to: number): void {
  for (let index = from; index <= to; index++) operations.push({ type: 'del', key: entryKey(index) });
}

function outOfRange(index: number): RangeError {
  return new RangeError(`the log has no entry ${index}`);
}

/** The newest entries in memory, without gaps and up to a maximum size. */
export class RecentEntries {
  readonly #maxBytes: number;
  #entries: Entry[] = [];
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get(index: number): Entry | undefined {
    return this.#entries[index - (this.#entries[0]?.index ?? 0)];
  }

  push(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += recordSize(entry);
    if (this.#bytes <= this.#maxBytes) return;
    // A quarter of the entries is removed at once, so that the array is moved less often.
    let count = 0;
    while (this.#bytes > this.#maxBytes * 0.75) this.#bytes -= recordSize(this.#entries[count++] as Entry);
    this.#entries.splice(0, count);
  }

  removeTo(index: number): void {
    const first = this.#entries[0]?.index ?? 0;
    if (index >= first) this.#subtractSizes(this.#entries.splice(0, index - first + 1));
  }

  removeFrom(index: number): void {
    const first = this.#entries[0]?.index ?? 0;
    this.#subtractSizes(this.#entries.splice(Math.max(0, index - first)));
  }

  clear(): void {
    this.#entries = [];
    this.#bytes = 0;
  }

  #subtractSizes(entries: readonly Entry[]): void {
    for (const entry of entries) this.#bytes -= recordSize(entry);
  }
}
