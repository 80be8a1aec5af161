/** An ordered key-value store on disk. The implementations are LevelDB, and MemoryDisk for tests. */
export interface Disk extends DiskReader {
  /** Returns the value of a key, or undefined if the key is missing. Throws DiskError if the disk fails. */
  getSync(key: string): Buffer | undefined;
  /**
   * Writes all operations atomically. With `sync`, the promise resolves when they would survive a power failure. Calls
   * must not overlap. After a rejection the content of the disk is unknown, and nothing more may be written.
   */
  batch(operations: DiskOperation[], options: { sync: boolean }): Promise<void>;
  /** Returns a consistent view of the current content, which later writes do not change. */
  snapshot(): DiskReader & { close(): Promise<void> };
  /** Removes deleted and replaced records from the files. */
  defragment(): Promise<void>;
  close(): Promise<void>;
}

/** Receives the duration of each synced write, for metrics. */
export interface DiskObserver {
  /** Called after each synced write to raft's log, with its duration. */
  logSynced(seconds: number): void;
  /** Called after each synced write to the applied state, with its duration. */
  stateSynced(seconds: number): void;
}

export interface DiskReader {
  /** Returns all records in the order of their keys, in pages. */
  pages(): AsyncIterable<[key: string, value: Buffer][]>;
}

export type DiskOperation = { type: 'put'; key: string; value: Buffer } | { type: 'del'; key: string };

/**
 * The data directory of one member. Only one process can have it open. In other processes, opening fails with DiskError
 * `unavailable`.
 */
export interface DataDirectory {
  /** The folder, unless the data is in memory. */
  readonly path?: string;
  /** Raft's log and hard state. Every batch is synced to disk before this member acknowledges it to other members. */
  readonly log: Disk;
  /** The applied state. It may be older than the log, but never newer. */
  readonly state: Disk;
  /** Creates an empty disk for an incoming snapshot. Removes the disk of an earlier snapshot that was not installed. */
  newState(): Promise<Disk>;
  /**
   * Atomically replaces `state` with the disk from newState(). The old disk is closed and removed. Data that was
   * written without a sync may still be lost in a power failure.
   */
  replaceState(disk: Disk): Promise<void>;
  /**
   * Returns the position up to which writes were acknowledged. It is stored in a separate file without a sync. LevelDB
   * treats a lost end of its own log as an unfinished write and does not report it, so this file is needed to detect
   * the loss.
   */
  readAcknowledged(): Buffer | undefined;
  writeAcknowledged(acknowledged: Buffer): void;
  close(): Promise<void>;
}

export class DiskError extends Error {
  /**
   * `corrupt`: the data is damaged. `cluster`: the data belongs to another member. `unavailable`: all other failures.
   */
  readonly code: 'corrupt' | 'unavailable' | 'cluster';
  constructor(code: DiskError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'DiskError';
    this.code = code;
  }
}

export const corruptStoreRemedy =
  'It was not opened. If the other control planes have a majority, replace this member with "wherry recover --from=ADDRESS" (docs/high-availability.md). Otherwise restore a backup with "wherry restore --in-place FILE", which keeps the damaged store';

/** Creates the error for damaged data. `what` describes the damage, and `remedy` how to repair it. */
export function corruptDiskError(what: string, remedy: string = corruptStoreRemedy): DiskError {
  return new DiskError('corrupt', `the store is corrupt: ${what}. ${remedy}`);
}
