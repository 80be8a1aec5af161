import { crc32 } from 'node:zlib';
import type { Clock } from '@wherry/raft';
import { StorageError } from '../interface/storage.ts';
import type { KeyHistory, KeyVersion } from './key-index.ts';
import { compactedResponse, futureRevisionResponse } from './command.ts';
import type { State } from './state.ts';

/** The number of keys that are hashed without a pause, which takes a few milliseconds. */
const keysPerTurn = 5000;
const bytesPerVersion = 20;

export interface StateHash {
  hash: number;
  revision: number;
  compactedRevision: number;
}

/**
 * Returns the checksum of all versions in (compacted, revision], and of those visible at the compacted revision, in the
 * order of keys. It is equal on all members, no matter how many compacted versions they still have. It is calculated
 * from the checksums of the records. Each of these covers the key, the value, the versions and all earlier changes. If
 * `revision` is 0, the newest revision is used.
 *
 * Other work runs after every few thousand keys, and a compaction in the meantime restarts the calculation. Rejects
 * with StorageError `compacted` or `future-revision`.
 */
export async function hashState(state: State, revision: number, clock: Pick<Clock, 'turn'>): Promise<StateHash> {
  const upTo = revision === 0 ? state.revision : revision;
  if (upTo > state.revision) throw responseToStorageError(futureRevisionResponse);
  for (;;) {
    const compacted = state.compactedRevision;
    if (upTo < compacted) throw responseToStorageError(compactedResponse);
    let hash = 0;
    let from: string | undefined = '';
    while (from !== undefined && state.compactedRevision === compacted) {
      const stretch: KeyHistory[] = [];
      from = collectKeys(state, from, stretch);
      for (const history of stretch) hash = hashKey(hash, state, history, upTo);
      if (from !== undefined) await clock.turn();
    }
    if (from === undefined) return { hash, revision: upTo, compactedRevision: compacted };
  }
}

/** Collects the next keys and returns the first key after them. */
function collectKeys(state: State, from: string, stretch: KeyHistory[]): string | undefined {
  let next: string | undefined;
  state.index.scan(from, (history) => {
    if (stretch.length < keysPerTurn) {
      stretch.push(history);
      return true;
    }
    next = history.key;
    return false;
  });
  return next;
}

function hashKey(hash: number, state: State, history: KeyHistory, upTo: number): number {
  const { superseded, compactedRevision: compacted } = state;
  const visible = superseded.versionAt(history, compacted);
  const counted = superseded.versionsOf(history).filter(({ mod }) => mod > compacted && mod <= upTo);
  if (visible !== undefined) counted.unshift(visible);
  return counted.length === 0 ? hash : crc32(bytesOf(counted), hash);
}

function bytesOf(versions: KeyVersion[]): Buffer {
  const bytes = Buffer.allocUnsafe(versions.length * bytesPerVersion);
  let at = 0;
  for (const { mod, sub, version, checksum } of versions) {
    bytes.writeDoubleLE(mod, at);
    bytes.writeUInt32LE(sub, at + 8);
    // The low 32 bits of the version are enough, because the record's checksum covers the whole number.
    bytes.writeUInt32LE(version >>> 0, at + 12);
    bytes.writeInt32LE(checksum, at + 16);
    at += bytesPerVersion;
  }
  return bytes;
}

function responseToStorageError(response: typeof futureRevisionResponse): StorageError {
  if (response.type !== 'error') throw new Error('not a refusal');
  return new StorageError(response.code, response.message);
}
