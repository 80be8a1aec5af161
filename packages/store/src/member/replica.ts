import {
  decodeConfigurationChange,
  type Clock,
  type Committed,
  type SnapshotMetadata,
  type StateMachine,
} from '@wherry/raft';
import type { Disk, DiskOperation, DataDirectory } from '@wherry/raft/disk';
import { applyConfiguration } from '../core/cluster.ts';
import { applyCommand } from '../core/apply.ts';
import { decodeBatch } from '../core/batch-codec.ts';
import { type CommandResult, type AppliedCommand, type KeyRef, toCommandResult } from '../core/command.ts';
import type { KeyVersion } from '../core/key-index.ts';
import { admitBatch, wasApplied } from '../core/sessions.ts';
import { setAppliedEntry, trimCompactedVersions, type State } from '../core/state.ts';
import type { DiskJournal } from '../disk/journal.ts';
import { loadState, type LoadedState } from '../disk/load.ts';
import { importSnapshot, exportSnapshot } from '../disk/snapshot.ts';
import { toKeyValue, ValueReader } from '../disk/values.ts';
import { WriteBehindDisk } from '../disk/write-behind-disk.ts';
import type { KeyValue, WatchEvent } from '../interface/storage.ts';
import { StateReader } from './read.ts';
import { deletedKeyValue, Watchers } from './watch.ts';
import type { WatchLimits } from '../interface/watch-delivery.ts';

export interface ReplicaLimits extends WatchLimits {
  /** The size of the cache of recent values. */
  cacheBytes: number;
  /**
   * The time that applied changes wait before they are written to disk. On a slow disk they wait longer. After a crash,
   * changes that were not written are applied again from the log.
   */
  flushAfterMs: number;
  /** Prefixes of keys that are updated all the time as a sign of life. Their updates wait for up to a minute. */
  renewalPrefixes: readonly string[];
  /** The size of the waiting changes above which they are written to disk immediately. */
  flushBytes: number;
}

export interface ReplicaConfig {
  dataDirectory: DataDirectory;
  loaded: LoadedState;
  clock: Clock;
  limits: ReplicaLimits;
  /** The number that identifies the proposals of this member in this run. */
  origin: number;
  /** Called when a batch of this member was applied. */
  onAnswered(sequence: number, answers: CommandResult[]): void;
  /** Called when a snapshot replaced the state. The results of the batches that it contains are lost. */
  onInstalled(wasApplied: (sequence: number) => boolean): void;
  /** Called when members, their addresses or alarms have changed. */
  onClusterChanged(): void;
  /** Called when a lease was granted or revoked. */
  onLeasesChanged(): void;
  /** Called when the content of this member differs from the leader's. */
  onDiverged(): void;
  /** Called when the disk of the state failed. */
  onFailure(error: unknown): void;
}

/** The size of unflushed changes above which applying waits for the disk. */
const maxUnflushedBytes = 64 << 20;
const trimPerFlush = 2000;
/** Changes wait this many times as long as the last flush took. That leaves a slow disk to the log, for which clients wait. */
const slowFlushFactor = 20;
const maxSlowFlushDelayMs = 10_000;
/** The time that renewals wait, and entries that change no key. */
const flushAtRestMs = 60_000;

/**
 * The state machine of a raft member. Committed entries are already durable in the log, so it applies them in memory,
 * sends their events to the watchers and returns the results immediately. The applied changes are written to disk
 * later, in batches with the index of the last entry.
 */
export class Replica implements StateMachine {
  readonly metadata: SnapshotMetadata;
  readonly reader: StateReader;
  readonly watchers: Watchers;
  readonly #config: ReplicaConfig;
  #state: State;
  #journal: DiskJournal;
  #disk: WriteBehindDisk;
  #values: ValueReader;
  /** A complete snapshot from the leader that is not installed yet. */
  #received: { metadata: SnapshotMetadata; disk: Disk; loaded: LoadedState } | undefined;
  /** The last operation on the disk of the state. The next one waits for it, so that only one runs at a time. */
  #diskWork: Promise<unknown> = Promise.resolve();
  #flushTimer: { cancel(): void } | undefined;
  #atRestTimer: { cancel(): void } | undefined;
  #flushQueued = false;
  #lastFlushTookMs = 0;
  /** The last log entry that is part of the state on disk. */
  #flushed: SnapshotMetadata;
  #failure: unknown;
  #closed = false;

  constructor(config: ReplicaConfig) {
    this.#config = config;
    const { loaded, dataDirectory, limits } = config;
    this.#state = loaded.state;
    this.#journal = loaded.journal;
    this.#disk = new WriteBehindDisk(dataDirectory.state);
    this.#values = new ValueReader(this.#disk, limits.cacheBytes);
    this.metadata = snapshotMetadataOf(loaded.state);
    this.#flushed = this.metadata;
    this.reader = new StateReader(this, config.clock);
    this.watchers = new Watchers(this, config.clock, limits);
    this.reader.onRangeDone = () => this.#flushToTrim();
    this.#flushToTrim();
  }

  get state(): State {
    return this.#state;
  }

  get values(): ValueReader {
    return this.#values;
  }

  /** The number and the size of the change records on disk. */
  get size(): { records: number; bytes: number } {
    const { records, bytes } = this.#journal.summary;
    return { records, bytes };
  }

  /** The checksum of all changes up to the current revision. */
  get chain(): number {
    return this.#journal.summary.chain;
  }

  apply(committed: Committed[]): void | Promise<void> {
    this.#throwIfFailed();
    const events: WatchEvent[] = [];
    const answered: AnsweredBatch[] = [];
    for (const one of committed) this.#applyEntry(one, events, answered);
    // Watchers are informed before the writes are answered, so that a client finds its write in every cache that keeps
    // up.
    if (events.length > 0) this.watchers.publish(this.#state.revision, events);
    for (const [sequence, answers] of answered) this.#config.onAnswered(sequence, answers);
    this.#scheduleFlush(events);
    this.#flushToTrim();
    if (this.#disk.bytes > maxUnflushedBytes) return this.flush().then(() => undefined);
  }

  async flush(): Promise<number> {
    await this.#runDiskWork(() => this.#flush());
    return this.#flushed.index;
  }

  async snapshot(): Promise<{ metadata: SnapshotMetadata; chunks: AsyncIterable<Uint8Array>; close(): Promise<void> }> {
    const { metadata, reader } = await this.#runDiskWork(async () => {
      await this.#flush();
      // All writes to the disk are queued, so its content is still that of the flush, even if more entries were
      // applied.
      return { metadata: this.#flushed, reader: this.#disk.disk.snapshot() };
    });
    return { metadata, chunks: exportSnapshot(reader), close: () => reader.close() };
  }

  async receive(metadata: SnapshotMetadata, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    await this.#discardReceived();
    const disk = await this.#config.dataDirectory.newState();
    try {
      await importSnapshot(chunks, disk, { clusterId: this.#state.clusterId });
      this.#received = { metadata, disk, loaded: await loadState(disk) };
    } catch (error) {
      await disk.close();
      throw error;
    }
  }

  async install(metadata: SnapshotMetadata): Promise<void> {
    const received = this.#received;
    if (received === undefined || received.metadata.index !== metadata.index)
      throw new Error('no such snapshot was received');
    this.#received = undefined;
    await this.#runDiskWork(async () => {
      await this.#config.dataDirectory.replaceState(received.disk);
      this.#state = received.loaded.state;
      this.#journal = received.loaded.journal;
      this.#disk = new WriteBehindDisk(received.disk);
      this.#values = new ValueReader(this.#disk, this.#config.limits.cacheBytes);
      this.#flushed = snapshotMetadataOf(this.#state);
    });
    this.#config.onInstalled((sequence) => wasApplied(this.#state, this.#config.origin, sequence));
    this.#config.onClusterChanged();
    this.watchers.resume();
  }

  /**
   * Resolves when all versions below the compacted revision are deleted from disk, except those that a running range
   * read needs.
   */
  async waitUntilTrimmed(): Promise<void> {
    while (this.#mayTrim()) await this.flush();
  }

  /** Deletes the compacted versions, and frees unused space on disk. */
  async defragment(): Promise<void> {
    const { clock } = this.#config;
    const { compactedRevision } = this.#state;
    // A running range read keeps the versions that it needs. Later reads cannot start below the compacted revision.
    while (this.reader.oldestNeeded() < compactedRevision) await clock.turn();
    await this.waitUntilTrimmed();
    await this.flush();
    await this.#disk.disk.defragment();
  }

  /** Writes all applied changes to disk. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelTimers();
    // Changes that do not reach the disk are still in the log.
    if (this.#failure === undefined) await this.flush().catch(() => undefined);
    await this.#discardReceived();
  }

  #applyEntry({ entry, configuration }: Committed, events: WatchEvent[], answered: AnsweredBatch[]): void {
    const state = this.#state;
    setAppliedEntry(state, entry);
    if (entry.type === 'config') {
      applyConfiguration(state, decodeConfigurationChange(entry.data), configuration);
      this.#clusterChanged();
      return;
    }
    // The first entry of a leader's term is empty.
    if (entry.data.length === 0) return;
    const batch = decodeBatch(entry.data);
    if (!admitBatch(state, batch)) return;
    const own = batch.origin === this.#config.origin;
    const answers: CommandResult[] = [];
    for (const command of batch.commands) {
      const applied = applyCommand(state, command, { timeMs: entry.timeMs, readValue: this.#readValue });
      this.#write(applied);
      this.#addEvents(applied, events);
      if (own) answers.push(toCommandResult(applied.response, this.#resolve));
      if (applied.diverged) this.#config.onDiverged();
      if (command.type === 'memberAttributes' || command.type === 'alarm') this.#clusterChanged();
      if (command.type === 'leaseGrant' || command.type === 'leaseRevoke') this.#config.onLeasesChanged();
    }
    if (own) answered.push([batch.sequence, answers]);
  }

  readonly #readValue = (version: KeyVersion): Uint8Array => this.#values.read(version);

  readonly #resolve = ({ key, version }: KeyRef): KeyValue => this.#values.keyValue(key, version);

  #write(applied: AppliedCommand): void {
    const operations: DiskOperation[] = [];
    this.#journal.write(applied, operations);
    this.#disk.add(operations);
    for (const { version, value } of applied.changes) if (version.version !== 0) this.#values.cache(version, value);
  }

  #addEvents({ changes }: AppliedCommand, events: WatchEvent[]): void {
    for (const { key, version, previous: before, value } of changes) {
      const previous = before && this.#values.keyValue(key, before);
      if (version.version === 0) events.push({ type: 'delete', kv: deletedKeyValue(key, version), previous });
      else events.push({ type: 'put', kv: toKeyValue(key, version, value), previous });
    }
  }

  /** The next start reads the members from the state on disk, before it applies the log. So their changes do not wait. */
  #clusterChanged(): void {
    this.#queueFlush();
    this.#config.onClusterChanged();
  }

  #scheduleFlush(events: readonly WatchEvent[]): void {
    const { clock, limits } = this.#config;
    const isRenewal = ({ type, kv, previous }: WatchEvent): boolean =>
      type === 'put' && previous !== undefined && limits.renewalPrefixes.some((prefix) => kv.key.startsWith(prefix));
    if (this.#disk.bytes > limits.flushBytes) this.#queueFlush();
    else if (events.every(isRenewal)) this.#atRestTimer ??= clock.after(flushAtRestMs, () => this.#flushAtRest());
    else this.#flushTimer ??= clock.after(this.#flushDelayMs(), () => this.#queueFlush());
  }

  #flushDelayMs(): number {
    const forSlowDiskMs = Math.min(this.#lastFlushTookMs * slowFlushFactor, maxSlowFlushDelayMs);
    return Math.max(this.#config.limits.flushAfterMs, forSlowDiskMs);
  }

  #cancelTimers(): void {
    this.#flushTimer?.cancel();
    this.#flushTimer = undefined;
    this.#atRestTimer?.cancel();
    this.#atRestTimer = undefined;
  }

  /** A store at rest has too few writes to gain from its cache. */
  #flushAtRest(): void {
    this.#values.clearCache();
    this.#queueFlush();
  }

  #queueFlush(): void {
    if (this.#flushQueued || this.#failure !== undefined) return;
    this.#flushQueued = true;
    // The error of the flush is reported by #fail().
    this.flush().catch(() => undefined);
  }

  async #flush(): Promise<void> {
    this.#flushQueued = false;
    this.#cancelTimers();
    this.#throwIfFailed();
    const trimmed = this.#trim();
    const { appliedIndex } = this.#state;
    if (appliedIndex === this.#flushed.index && !trimmed) return;
    const metadata = snapshotMetadataOf(this.#state);
    const startMs = this.#config.clock.nowMs();
    try {
      await this.#disk.flush(this.#journal.writeSummary(this.#state));
    } catch (error) {
      this.#fail(error);
      throw error;
    }
    this.#lastFlushTookMs = this.#config.clock.nowMs() - startMs;
    this.#flushed = metadata;
    this.#flushToTrim();
  }

  /** Deletes a limited number of versions that no read can see. Returns false if there was nothing to do. */
  #trim(): boolean {
    if (!this.#mayTrim()) return false;
    const operations: DiskOperation[] = [];
    const { removed, doneTo } = trimCompactedVersions(this.#state, this.#oldestVisibleRevision(), trimPerFlush);
    for (const version of removed) this.#journal.deleteVersion(version, operations);
    this.#journal.summary.trimmedTo = doneTo;
    this.#disk.add(operations);
    return true;
  }

  #flushToTrim(): void {
    if (this.#mayTrim()) this.#queueFlush();
  }

  #mayTrim(): boolean {
    return (
      !this.#closed && this.#failure === undefined && this.#journal.summary.trimmedTo < this.#oldestVisibleRevision()
    );
  }

  /** The oldest revision that can still be read. Versions that were superseded before it can be removed. */
  #oldestVisibleRevision(): number {
    return Math.min(this.#state.compactedRevision, this.reader.oldestNeeded());
  }

  #runDiskWork<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#diskWork.then(work);
    // The caller of #runDiskWork() handles the error.
    this.#diskWork = done.catch(() => undefined);
    return done;
  }

  async #discardReceived(): Promise<void> {
    const received = this.#received;
    this.#received = undefined;
    await received?.disk.close();
  }

  #fail(error: unknown): void {
    this.#failure = error;
    this.#config.onFailure(error);
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }
}

type AnsweredBatch = [sequence: number, answers: CommandResult[]];

export function snapshotMetadataOf({ appliedIndex, appliedTerm, timeMs, configuration }: State): SnapshotMetadata {
  return { index: appliedIndex, term: appliedTerm, timeMs, configuration };
}
