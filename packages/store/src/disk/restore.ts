import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Disk, type DiskOperation, openDataDirectory } from '@wherry/raft/disk';
import { applyCommand } from '../core/apply.ts';
import { clusterIdOf, memberIdOf } from '../core/cluster.ts';
import { type KeyVersion, newestLiveVersion } from '../core/key-index.ts';
import { trimCompactedVersions } from '../core/state.ts';
import { containsStore } from '../first-start.ts';
import type { Member } from '../interface/etcd-store.ts';
import { asStorageError } from '../interface/storage-error.ts';
import { StorageError } from '../interface/storage.ts';
import type { LoadedState } from './load.ts';
import { summaryKey } from './record.ts';
import { restoreBackup, snapshotStatus, type SnapshotStatus } from './snapshot.ts';
import { readSummary } from './summary.ts';
import { ValueReader } from './values.ts';

export interface RestoreOptions {
  /** The data directory to create. It must be absent or empty. */
  path: string;
  /**
   * The peer URLs of all members of the new cluster by name. Must be the same for all members. Absent for a store with
   * one member.
   */
  initialCluster?: Record<string, string[]>;
  initialClusterToken?: string;
  /**
   * The number of revisions to skip. The history of the backup is then compacted, so a client that has seen later
   * revisions than the backup cannot resume its watch, and lists again. All keys get new revisions.
   */
  skipRevisions?: number;
  /** The ids of members that the old cluster got after the backup. They count as removed, like those in the backup. */
  formerMembers?: readonly number[] | undefined;
}

/** The key that is written at the first revision after skipped ones. Its value is the revision of the backup. */
const restoredKey = 'restored_rev_key';

const keysPerBatch = 100;
const singleMember = { default: ['http://localhost:2380'] };

/**
 * Creates the data directory of a member of a new cluster from a backup. The id of the cluster is made from its members
 * and the backup, so that members restored from the same backup form one cluster and none can join the old one.
 * `backup` is read twice, first to verify it. If the restore fails, it removes what it has created and rejects with
 * StorageError.
 */
export async function restoreStore(
  backup: () => AsyncIterable<Uint8Array>,
  {
    path,
    initialCluster = singleMember,
    initialClusterToken = 'wherry',
    skipRevisions = 0,
    formerMembers,
  }: RestoreOptions,
): Promise<SnapshotStatus> {
  const hasFolder = existsSync(path);
  if (hasFolder && readdirSync(path).length > 0) {
    throw new StorageError(
      'unavailable',
      `the data directory ${path} is not empty: choose another one, or move it away`,
    );
  }
  const status = await snapshotStatus(backup());
  const token = `${initialClusterToken} restored ${status.hash} ${status.revision}`;
  const members = Object.entries(initialCluster).map(([name, peerUrls]): Member => {
    return { id: memberIdOf(peerUrls, token), name, peerUrls, clientUrls: [], isLearner: false };
  });
  const ids = members.map(({ id }) => id);
  try {
    const dataDirectory = await openDataDirectory(path);
    try {
      const cluster = { clusterId: clusterIdOf(ids, token), members, formerMembers };
      const loaded = await restoreBackup(backup(), dataDirectory.state, cluster);
      if (skipRevisions > 0) await raiseRevision(loaded, dataDirectory.state, skipRevisions);
    } finally {
      await dataDirectory.close();
    }
    // Opening moves LevelDB's log to a table. The loss of a table is detected, but a lost log would look like a new store.
    await (await openDataDirectory(path)).close();
  } catch (error) {
    // An empty folder may be a mount point, or have an owner of its own, so it stays.
    const created = hasFolder ? readdirSync(path).map((name) => join(path, name)) : [path];
    for (const each of created) rmSync(each, { recursive: true, force: true });
    throw asStorageError(error);
  }
  return status;
}

/**
 * Returns the members that a data directory knows, without loading its data. Rejects with StorageError, for example
 * while a member has the directory open.
 */
export async function readStoredMembers(path: string): Promise<Member[]> {
  if (!containsStore(path)) return [];
  try {
    const dataDirectory = await openDataDirectory(path);
    try {
      const summary = dataDirectory.state.getSync(summaryKey);
      return summary === undefined ? [] : readSummary(summary).members;
    } finally {
      await dataDirectory.close();
    }
  } catch (error) {
    throw asStorageError(error);
  }
}

/**
 * Skips revisions, and writes all keys again. A client such as the kubelet ignores an object that has a lower revision
 * than the one that it knows, so it would never correct a restored status.
 */
async function raiseRevision({ state, journal }: LoadedState, disk: Disk, count: number): Promise<void> {
  const values = new ValueReader(disk, 0);
  const context = { timeMs: state.timeMs, readValue: (version: KeyVersion) => values.read(version) };
  const operations: DiskOperation[] = [];
  const put = (key: string, value: Uint8Array, lease: number): void => {
    const request = { compares: [], success: [{ type: 'put', key, value, lease } as const], failure: [] };
    journal.write(applyCommand(state, { type: 'txn', request }, context), operations);
  };
  const live = [...state.index.all()]
    .filter((history) => history.key !== restoredKey && newestLiveVersion(history) !== undefined)
    .sort((a, b) => a.newest.mod - b.newest.mod || a.newest.sub - b.newest.sub);
  const before = state.revision;
  // The disk format allows a gap only below the trimmed revision, and needs a record at the last revision.
  state.revision += count;
  put(restoredKey, Buffer.from(String(before)), 0);
  for (const { key, newest } of live) {
    put(key, values.read(newest), newest.lease);
    if (operations.length >= keysPerBatch) await disk.batch(operations.splice(0), { sync: true });
  }
  state.compactedRevision = state.revision;
  const { removed, doneTo } = trimCompactedVersions(state, state.revision, Number.POSITIVE_INFINITY);
  for (const version of removed) journal.deleteVersion(version, operations);
  journal.summary.trimmedTo = doneTo;
  await disk.batch([...operations, journal.writeSummary(state)], { sync: true });
}
