import { type Entry, loadLog, systemClock } from '@wherry/raft';
import { type DataDirectory, MemoryDataDirectory, openDataDirectory } from '@wherry/raft/disk';
import { loadState } from '../disk/load.ts';
import { exportSnapshot, importSnapshot } from '../disk/snapshot.ts';
import { containsStore } from '../first-start.ts';
import { asStorageError } from '../interface/storage-error.ts';
import { StorageError } from '../interface/storage.ts';
import { defaultLimits } from './options.ts';
import { Replica } from './replica.ts';

export interface StoppedMember {
  revision: number;
  /** Returns a snapshot in the format of backups. It can be called several times. */
  snapshot: () => AsyncIterable<Uint8Array>;
}

/**
 * Verifies the data directory of a member that does not run, and reads its newest data into memory. The data on disk
 * does not change. Rejects with StorageError.
 *
 * All entries of the log count, also those that the member does not know to be committed: the leader acknowledges a
 * write before its followers learn of the commit. The other entries have an unknown outcome for their clients.
 */
export async function readStoppedMember(path: string): Promise<StoppedMember> {
  if (!containsStore(path)) throw new StorageError('unavailable', `${path} contains no store`);
  try {
    const source = await openDataDirectory(path);
    try {
      return await copyAndApplyLog(source);
    } finally {
      await source.close();
    }
  } catch (error) {
    throw asStorageError(error);
  }
}

async function copyAndApplyLog(source: DataDirectory): Promise<StoppedMember> {
  const copy = new MemoryDataDirectory();
  await importSnapshot(exportSnapshot(source.state), copy.state);
  const replica = new Replica({
    dataDirectory: copy,
    loaded: await loadState(copy.state),
    clock: systemClock,
    limits: defaultLimits,
    origin: 0,
    onAnswered() {},
    onInstalled() {},
    onClusterChanged() {},
    onLeasesChanged() {},
    onDiverged() {},
    // `flush` rejects with the same error.
    onFailure() {},
  });
  const { index, configuration } = replica.metadata;
  const entries: Entry[] = [];
  const { mustRestart } = await loadLog(source, replica.metadata, (entry) => {
    if (entry.index > index) entries.push(entry);
  });
  // A restore replaces raft's configuration, so its changes need not be followed.
  if (!mustRestart) await replica.apply(entries.map((entry) => ({ entry, configuration })));
  await replica.flush();
  await replica.close();
  return { revision: replica.state.revision, snapshot: () => exportSnapshot(copy.state) };
}
