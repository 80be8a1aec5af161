import { StorageError, type Storage, type StorageErrorCode } from '@wherry/store';

/**
 * The key of upstream's algorithm for several apiservers: in each interval, only the apiserver that finds the key
 * unchanged compacts the store.
 */
const key = 'compact_rev_key';

/**
 * Creates a task that compacts the store, to be run once in each interval. Only one of several apiservers compacts.
 * Revisions of the last interval are kept, so the first run deletes nothing.
 * @param oldestNeeded returns the oldest revision that must stay readable
 */
export function createCompactor(storage: Storage, oldestNeeded: () => Promise<number>): () => Promise<void> {
  let version = 0;
  let before = 0;
  /** Returns the revision to compact, or 0 if another apiserver does it. */
  const chooseTarget = async (newest: number): Promise<number> => {
    const target = Math.min(newest, await oldestNeeded());
    const { succeeded, results } = await storage.txn({
      compares: [{ key: key, target: 'version', op: '=', value: version }],
      success: [{ type: 'put', key: key, value: Buffer.from(String(target)) }],
      failure: [{ type: 'get', key: key }],
    });
    version = succeeded ? version + 1 : (results[0]?.kvs[0]?.version ?? 0);
    return succeeded ? target : 0;
  };
  return async () => {
    const intervalAgo = before;
    before = await storage.currentRevision();
    // A full store rejects this write, but compaction must run anyway to free space.
    const target = await chooseTarget(intervalAgo).catch(unless('no-space', intervalAgo));
    await compactTo(storage, target);
  };
}

/** Compacts the store, unless `revision` is 0 or is compacted already. */
export async function compactTo(storage: Storage, revision: number): Promise<void> {
  if (revision > 0) await storage.compact(revision).catch(unless('compacted', undefined));
}

/** Returns an error handler that replaces errors with this code by a value, and throws all others. */
function unless<T>(code: StorageErrorCode, value: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof StorageError && error.code === code) return value;
    throw error;
  };
}
