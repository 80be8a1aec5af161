import type { DiskLog } from './disk-log.ts';
import type { RaftStatus } from '../core/types.ts';
import type { StateMachine } from './types.ts';

export interface CompactionLimits {
  /** The log is compacted when it has more applied entries than this, or when it exceeds `maxBytes`. */
  maxEntries: number;
  /** The log is compacted when the total size of its entries exceeds this limit. */
  maxBytes: number;
  /**
   * The maximum number of entries that a compaction keeps. The newest ones are kept, so that members that are slightly
   * behind do not need a snapshot.
   */
  keptEntries: number;
  /** The maximum total size of the entries that a compaction keeps. */
  keptBytes: number;
}

const defaults: CompactionLimits = {
  maxEntries: 10_000,
  maxBytes: 32 << 20,
  keptEntries: 5000,
  keptBytes: 8 << 20,
};
/**
 * Active members that are behind, and snapshots in transit, may delay compaction until the log is this many times
 * larger than its limits.
 */
const maxDelayFactor = 4;

/** Decides when the log is compacted, and up to which index. */
export class LogCompactor {
  readonly #log: DiskLog;
  #flushed = 0;
  #requested = 0;
  #flushing: Promise<number> | undefined;
  /**
   * The last index and the size of all appended entries at the last attempt to compact the log. If only little could be
   * removed, the next attempt waits until the log has grown.
   */
  #lastAttempt = { index: 0, bytes: 0 };
  readonly #limits: CompactionLimits;

  constructor(log: DiskLog, limits: Partial<CompactionLimits> = {}) {
    this.#log = log;
    this.#limits = { ...defaults, ...limits };
  }

  /** Requests the removal of all entries up to `index`, however short the log is. The state on disk must have them. */
  request(index: number): void {
    this.#requested = Math.max(this.#requested, index);
  }

  shouldFlush(applied: number): boolean {
    const { lastIndex, appendedBytes, compacted, bytes } = this.#log;
    const { maxEntries, maxBytes } = this.#limits;
    if (this.#flushing !== undefined) return false;
    const { index, bytes: before } = this.#lastAttempt;
    if (lastIndex - index < maxEntries / 10 && appendedBytes - before < maxBytes / 10) return false;
    return applied - compacted.index > maxEntries || bytes > maxBytes;
  }

  async flush(machine: StateMachine): Promise<void> {
    this.#lastAttempt = { index: this.#log.lastIndex, bytes: this.#log.appendedBytes };
    this.#flushing = machine.flush();
    try {
      this.#flushed = await this.#flushing;
    } finally {
      this.#flushing = undefined;
    }
  }

  /**
   * Resolves when no flush is running. It never rejects, because the caller of flush() handles the error of a failed
   * flush.
   */
  async idle(): Promise<void> {
    await this.#flushing?.catch(() => undefined);
  }

  /**
   * Returns the index up to which entries can be removed, or undefined if compaction is not due. `needs` contains the
   * indexes after which all entries are still required. `leader` is the status of this member if it is the leader.
   */
  indexToCompact(needs: readonly number[], leader: RaftStatus | undefined): number | undefined {
    const flushed = this.#flushed;
    const { compacted, bytes } = this.#log;
    const { maxEntries, maxBytes, keptEntries, keptBytes } = this.#limits;
    if (this.#requested > compacted.index) return this.#requested;
    if (flushed - compacted.index <= keptEntries && bytes <= maxBytes) return undefined;
    this.#flushed = 0;
    const held = [...needs];
    for (const { match, active } of leader?.progress ?? []) if (active && match > 0) held.push(match);
    const wanted = Math.min(flushed, this.#log.firstIndexToKeep(keptEntries, keptBytes) - 1);
    const forced = this.#log.firstIndexToKeep(maxDelayFactor * maxEntries, maxDelayFactor * maxBytes) - 1;
    const index = Math.min(flushed, Math.max(forced, Math.min(wanted, ...held)));
    return index > compacted.index ? index : undefined;
  }
}
