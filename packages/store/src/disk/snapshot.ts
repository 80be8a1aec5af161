import type { Disk, DiskOperation } from '@wherry/raft/disk';
import type { Member } from '../interface/etcd-store.ts';
import { StorageError } from '../interface/storage.ts';
import { loadState, type LoadedState } from './load.ts';
import { recordKey, recordValue, summaryKey } from './record.ts';
import { damagedSnapshotError, readSnapshotBlocks, exportSnapshot } from './snapshot-format.ts';
import { readSummary, type DiskSummary } from './summary.ts';

export { exportSnapshot };

/** The maximum number of records that are written to disk in one batch. */
const batchRecords = 1000;
/** The maximum size of the records that are written to disk in one batch. */
const batchBytes = 1 << 20;

/**
 * Writes a received snapshot to an empty disk in synced batches. The summary is written last, so that an incomplete
 * snapshot cannot be opened. Verifies the snapshot as a whole; loadState() verifies its records. If `clusterId` is
 * given, rejects a snapshot of another cluster with `cluster`.
 */
export async function importSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  disk: Disk,
  expected: { clusterId?: number } = {},
): Promise<void> {
  let operations: DiskOperation[] = [];
  let bytes = 0;
  let last: DiskOperation | undefined;
  for await (const records of readSnapshotBlocks(chunks)) {
    for (const [key, value] of records) {
      if (key === summaryKey) {
        checkCluster(readSummary(value), expected.clusterId);
        // The summary is copied and kept, because it must not be written before the end of the snapshot is verified.
        last = { type: 'put', key, value: Buffer.from(value) };
        continue;
      }
      operations.push({ type: 'put', key, value });
      bytes += value.length;
      if (operations.length < batchRecords && bytes < batchBytes) continue;
      await disk.batch(operations, { sync: true });
      operations = [];
      bytes = 0;
    }
  }
  if (last === undefined) throw damagedSnapshotError('it has no summary');
  await disk.batch([...operations, last], { sync: true });
}

export interface SnapshotStatus {
  /** The checksum of the whole snapshot. */
  hash: number;
  revision: number;
  compactedRevision: number;
  /** The number of stored versions of all keys. */
  totalKeys: number;
  /** The size of all records. */
  totalSizeBytes: number;
  clusterId: number;
  /** The version of the disk format. */
  format: number;
  appliedIndex: number;
  members: Member[];
}

/** Verifies a whole snapshot and describes its content. */
export async function snapshotStatus(chunks: AsyncIterable<Uint8Array>): Promise<SnapshotStatus> {
  const blocks = readSnapshotBlocks(chunks);
  let summary: DiskSummary | undefined;
  for (;;) {
    const next = await blocks.next();
    if (next.done === true) {
      if (summary === undefined) throw damagedSnapshotError('it has no summary');
      return statusOf(summary, next.value);
    }
    const found = next.value.find(([key]) => key === summaryKey);
    if (found !== undefined) summary = readSummary(found[1]);
  }
}

/** Returns the oldest value of a key in a snapshot. The rest of the snapshot is not read. */
export async function readOldestValue(chunks: AsyncIterable<Uint8Array>, key: string): Promise<Buffer | undefined> {
  const iterator = chunks[Symbol.asyncIterator]();
  try {
    for await (const records of readSnapshotBlocks({ [Symbol.asyncIterator]: () => iterator }))
      for (const [name, bytes] of records)
        if (name.startsWith('r') && recordKey(bytes) === key) return recordValue(bytes);
    return undefined;
  } finally {
    await iterator.return?.();
  }
}

/** Yields all stored versions of the keys with one of the prefixes, oldest first. A deletion has an empty value. */
export async function* readVersions(
  chunks: AsyncIterable<Uint8Array>,
  prefixes: readonly string[],
): AsyncGenerator<{ key: string; value: Buffer }> {
  for await (const records of readSnapshotBlocks(chunks))
    for (const [name, bytes] of records) {
      if (!name.startsWith('r')) continue;
      const key = recordKey(bytes);
      if (prefixes.some((prefix) => key.startsWith(prefix))) yield { key, value: recordValue(bytes) };
    }
}

function statusOf(summary: DiskSummary, end: { checksum: number; bytes: number }): SnapshotStatus {
  const { revision, compactedRevision, records, clusterId, format, index, members } = summary;
  return {
    hash: end.checksum,
    revision,
    compactedRevision,
    totalKeys: records,
    totalSizeBytes: end.bytes,
    clusterId,
    format,
    appliedIndex: index,
    members,
  };
}

/**
 * Writes the state of a new cluster to an empty disk, with the data and the revisions of a backup. All members must be
 * restored from the same backup, for the same cluster. Leases keep their remaining time; the alarms and
 * sessions of the old cluster are dropped. Its members count as removed, so they stop when they reach a new one.
 */
export async function restoreBackup(
  chunks: AsyncIterable<Uint8Array>,
  disk: Disk,
  cluster: { clusterId: number; members: Member[]; formerMembers?: readonly number[] | undefined },
): Promise<LoadedState> {
  await importSnapshot(chunks, disk);
  const loaded = await loadState(disk);
  const { state, journal } = loaded;
  const members = [...cluster.members].sort((a, b) => a.id - b.id);
  const ids = (isLearner: boolean): number[] =>
    members.filter((each) => each.isLearner === isLearner).map(({ id }) => id);
  const former = new Set([...state.removed, ...state.members.map(({ id }) => id), ...(cluster.formerMembers ?? [])]);
  state.clusterId = cluster.clusterId;
  state.members = members;
  state.configuration = { voters: ids(false), learners: ids(true) };
  state.removed = [...former].filter((old) => !members.some(({ id }) => id === old)).sort((a, b) => a - b);
  state.alarms = [];
  state.sessions = [];
  await disk.batch([journal.writeSummary(state)], { sync: true });
  return loaded;
}

function checkCluster({ clusterId }: DiskSummary, expected: number | undefined): void {
  if (expected === undefined || clusterId === expected) return;
  const hex = (id: number): string => id.toString(16);
  throw new StorageError(
    'cluster',
    `the snapshot belongs to cluster ${hex(clusterId)}, but this is cluster ${hex(expected)}`,
  );
}
