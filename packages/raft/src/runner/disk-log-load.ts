import { shellWord } from '@wherry/basics';
import type { Entry, SnapshotMetadata } from '../core/types.ts';
import { corruptDiskError, type DataDirectory, type Disk, DiskError } from '../disk/disk.ts';
import {
  previousRecordChecksum,
  decodeEntry,
  type LogMetadata,
  logFormat,
  metadataKey,
  recordSize,
} from './disk-log-record.ts';
import { decodeWithChecksum, recordChecksum } from '../disk/checksum.ts';

export interface LoadedLog {
  meta: LogMetadata;
  /** The first index of each term, ascending. */
  terms: { term: number; from: number }[];
  /** The size of each entry in bytes, in the order of the log. */
  sizes: number[];
  /**
   * True if the log does not contain the last entry of the saved state. It must then be replaced by an empty log that
   * starts after the state and has the hard state in `meta`.
   */
  mustRestart: boolean;
}

interface AcknowledgedPosition {
  index: number;
  /**
   * The number of batches that were acknowledged. Absent if the last write came from an old version of Wherry, which
   * had no raft log.
   */
  sequence?: number;
}

/**
 * Reads and verifies the whole log, and calls `visit` with every entry in order. `machine` is the log position of the
 * saved state.
 */
export async function loadLog(
  dataDirectory: DataDirectory,
  machine: SnapshotMetadata,
  visit: (entry: Entry) => void,
): Promise<LoadedLog> {
  const acknowledged = readAcknowledgedPosition(dataDirectory);
  const meta = await readMeta(dataDirectory.log, acknowledged, machine);
  const loading = new LogLoader(meta);
  for await (const page of dataDirectory.log.pages()) {
    for (const [key, value] of page) {
      if (key !== metadataKey) visit(loading.add(key, value));
    }
  }
  loading.finish();
  const { terms, sizes } = loading;
  return { ...compareWithState(loading, machine), terms, sizes };
}

function readAcknowledgedPosition(dataDirectory: DataDirectory): AcknowledgedPosition {
  const bytes = dataDirectory.readAcknowledged();
  if (bytes === undefined) return { index: 0 };
  const path = shellWord(`${dataDirectory.path ?? '.'}/acknowledged`);
  const remedy = `It was not opened. That file holds no data, and only detects lost entries at the end of the log; to start without this check, run: rm ${path}`;
  return decodeWithChecksum(bytes, 'the file "acknowledged"', remedy) as unknown as AcknowledgedPosition;
}

async function readMeta(
  disk: Disk,
  acknowledged: AcknowledgedPosition,
  machine: SnapshotMetadata,
): Promise<LogMetadata> {
  const bytes = disk.getSync(metadataKey);
  if (bytes === undefined) {
    for await (const page of disk.pages()) {
      if (page.length > 0) throw corruptDiskError('the log has entries, but its metadata record is missing');
    }
    if (acknowledged.sequence !== undefined || acknowledged.index > machine.index)
      throw lostEntriesError(acknowledged, 'is empty');
    const nothing = { index: 0, checksum: 0 };
    const compacted = { ...nothing, term: 0, timeMs: 0 };
    return { format: logFormat, sequence: 0, term: 0, vote: 0, commit: 0, compacted, last: nothing };
  }
  const meta = decodeWithChecksum(bytes, 'the metadata record of the log') as unknown as LogMetadata;
  if (meta.format > logFormat) {
    throw new DiskError(
      'unavailable',
      `the log has the newer format version ${meta.format}, but this program supports only versions up to ${logFormat}; use a newer version of Wherry`,
    );
  }
  const reached =
    acknowledged.sequence === undefined
      ? Math.max(meta.last.index, machine.index) >= acknowledged.index
      : meta.sequence >= acknowledged.sequence;
  if (!reached) throw lostEntriesError(acknowledged, `ends at ${meta.last.index} (batch ${meta.sequence})`);
  return meta;
}

function lostEntriesError(acknowledged: AcknowledgedPosition, found: string): DiskError {
  const batch = acknowledged.sequence === undefined ? '' : ` (batch ${acknowledged.sequence})`;
  return corruptDiskError(
    `the log was acknowledged up to entry ${acknowledged.index}${batch}, but on disk it ${found}: a file log/*.log is missing or incomplete`,
  );
}

/** Verifies the records of the log one by one. They must be added in the order of their keys. */
class LogLoader {
  readonly meta: LogMetadata;
  readonly terms: { term: number; from: number }[] = [];
  readonly sizes: number[] = [];
  #index: number;
  #term: number;
  #checksum: number;

  constructor(meta: LogMetadata) {
    this.meta = meta;
    ({ index: this.#index, term: this.#term, checksum: this.#checksum } = meta.compacted);
  }

  add(key: string, bytes: Buffer): Entry {
    if (!key.startsWith('e')) throw corruptDiskError(`there is an unexpected record, ${JSON.stringify(key)}`);
    const entry = decodeEntry(bytes, key);
    const { index, term } = entry;
    if (index > this.meta.last.index)
      throw corruptDiskError(`the log ends at ${this.meta.last.index}, but there is an entry ${index}`);
    if (index <= this.meta.compacted.index)
      throw corruptDiskError(`the log begins after ${this.meta.compacted.index}, but there is an entry ${index}`);
    if (index !== this.#index + 1) throw corruptDiskError(`the log entry ${this.#index + 1} is missing`);
    if (previousRecordChecksum(bytes) !== this.#checksum || term < this.#term) {
      throw corruptDiskError(`the log entry ${index} does not match the previous one`);
    }
    if (term !== this.#term || this.terms.length === 0) this.terms.push({ term, from: index });
    this.sizes.push(recordSize(entry));
    this.#index = index;
    this.#term = term;
    this.#checksum = recordChecksum(bytes);
    return entry;
  }

  finish(): void {
    const { last, term, commit } = this.meta;
    if (this.#index !== last.index) throw corruptDiskError(`the log ends at ${this.#index} instead of ${last.index}`);
    if (this.#checksum !== last.checksum) {
      throw corruptDiskError(`the last log entry, ${last.index}, has a wrong checksum`);
    }
    if (this.#term > term || commit > last.index) throw corruptDiskError('the hard state is older than the log');
  }

  term(index: number): number {
    return this.terms.findLast(({ from }) => from <= index)?.term ?? this.meta.compacted.term;
  }
}

function compareWithState(loading: LogLoader, machine: SnapshotMetadata): { meta: LogMetadata; mustRestart: boolean } {
  const { meta } = loading;
  const { compacted, last } = meta;
  if (
    machine.index < compacted.index ||
    (machine.index === compacted.index && machine.term !== compacted.term && meta.sequence > 0)
  ) {
    throw corruptDiskError(
      `the log begins after entry ${compacted.index}, but the state ends at entry ${machine.index}: a file *.log of the state is missing or incomplete`,
    );
  }
  // A received snapshot is installed before the log is replaced. After a crash between the two, the log may be shorter
  // than the state, or contain different entries.
  const mustRestart = meta.sequence === 0 || machine.index > last.index || machine.term !== loading.term(machine.index);
  const term = Math.max(meta.term, machine.term);
  const vote = term === meta.term ? meta.vote : 0;
  return { meta: { ...meta, term, vote, commit: Math.max(meta.commit, machine.index) }, mustRestart };
}
