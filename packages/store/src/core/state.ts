import type { Configuration } from '@wherry/raft';
import type { Alarm, KeyRange, Member } from '../interface/etcd-store.ts';
import type { LeaseRecord } from './command.ts';
import { KeyIndex, type KeyVersion } from './key-index.ts';
import type { Session } from './sessions.ts';
import { noPosition, SupersededVersions } from './superseded-versions.ts';
import { isBeforeEnd } from '../interface/byte-string.ts';

export interface LeaseState extends LeaseRecord {
  /** The keys whose newest version has this lease. */
  keys: Set<string>;
}

/** The part of the state that describes the cluster: its id, its members and their alarms. */
export interface MembershipState {
  /** The id of the cluster, or 0 until the member belongs to one. */
  clusterId: number;
  configuration: Configuration;
  /** All members of the cluster, sorted by id. */
  members: Member[];
  /** The ids of removed members, sorted. No id is ever used again. */
  removed: number[];
  /** The raised alarms, sorted by member and then by type. */
  alarms: Alarm[];
}

/**
 * The applied state. It changes only when commands are applied, when it is loaded, and when compacted versions are
 * trimmed.
 */
export interface State extends MembershipState {
  /** The revision of the last transaction that changed something. 1 if there was none, as in etcd. */
  revision: number;
  /** Reads at an earlier revision are rejected. It is 0 before the first compaction. */
  compactedRevision: number;
  /** The index of the last log entry that was applied. */
  appliedIndex: number;
  appliedTerm: number;
  timeMs: number;
  lastLeaseId: number;
  index: KeyIndex;
  leases: Map<number, LeaseState>;
  /** The sessions of all proposers, least recently used first. */
  sessions: Session[];
  chainHistory: ChainHistory;
  superseded: SupersededVersions;
}

export function createState(): State {
  return {
    revision: 1,
    compactedRevision: 0,
    appliedIndex: 0,
    appliedTerm: 0,
    timeMs: 0,
    lastLeaseId: 0,
    index: new KeyIndex(),
    leases: new Map(),
    clusterId: 0,
    configuration: { voters: [], learners: [] },
    members: [],
    removed: [],
    alarms: [],
    sessions: [],
    chainHistory: new ChainHistory(),
    superseded: new SupersededVersions(),
  };
}

/** Records the log entry that is about to be applied. */
export function setAppliedEntry(state: State, entry: { index: number; term: number; timeMs: number }): void {
  state.appliedIndex = entry.index;
  state.appliedTerm = entry.term;
  state.timeMs = entry.timeMs;
}

/** An expiry time that marks a lease as ended while some of its keys are still to be deleted. */
export const endedLeaseExpiry = 0;

export function liveLease(state: State, id: number): LeaseState | undefined {
  const lease = state.leases.get(id);
  return lease?.expiresAtMs === endedLeaseExpiry ? undefined : lease;
}

/** Appends a version to the history of its key, and updates the superseded versions and the keys of leases. */
export function addVersion(state: State, key: string, version: KeyVersion): void {
  let history = state.index.get(key);
  if (history === undefined) {
    history = { key, newest: version, lastSuperseded: noPosition };
    state.index.insert(history);
  } else {
    const before = history.newest;
    // A tombstone is in `superseded` already.
    if (before.version !== 0) {
      state.superseded.push(history, version.mod);
      if (before.lease !== 0) state.leases.get(before.lease)?.keys.delete(key);
    }
    history.newest = version;
  }
  if (version.version === 0) state.superseded.push(history, version.mod);
  else if (version.lease !== 0) state.leases.get(version.lease)?.keys.add(key);
}

/**
 * Removes about `limit` versions that are invisible at revision `horizon` and later, whole revisions at a time. Returns
 * the removed versions, and the revision up to which no removable version is left.
 */
export function trimCompactedVersions(
  state: State,
  horizon: number,
  limit: number,
): { removed: KeyVersion[]; doneTo: number } {
  const removed: KeyVersion[] = [];
  const { superseded, index } = state;
  let lastAt = 0;
  while (superseded.size > 0 && superseded.firstRemovableFrom <= horizon) {
    const at = superseded.firstRemovableFrom;
    // A tombstone becomes removable one revision later than the versions that the same revision superseded.
    if (removed.length >= limit && at > lastAt) return { removed, doneTo: at - 1 };
    lastAt = Math.max(lastAt, at);
    const { version, goneKey } = superseded.shift();
    removed.push(version);
    if (goneKey !== undefined) index.remove(goneKey);
  }
  return { removed, doneTo: horizon };
}

/** The number of revisions for which a ChainHistory keeps the checksum. It must be a power of two. */
const rememberedRevisions = 16_384;

/**
 * The values of the chain at the latest revisions. The chain is a rolling checksum of all changes up to a revision. It
 * depends only on the changes and their order, so it is equal on all members with the same content.
 */
export class ChainHistory {
  readonly #ring = new Uint32Array(rememberedRevisions);
  /** The first revision whose chain is known. No chain is known if it is greater than `last`. */
  #first = 1;
  #last = 0;

  /**
   * Adds the chain of a revision. Revisions must be added in ascending order. If revisions are missing in between, the
   * chains of all revisions before the gap are forgotten.
   */
  add(revision: number, chain: number): void {
    if (revision !== this.#last + 1 && revision !== this.#last) this.#first = revision;
    this.#last = revision;
    this.#ring[revision & (rememberedRevisions - 1)] = chain;
  }

  /** Returns the chain of a revision, or undefined if the revision is too old or was not added. */
  at(revision: number): number | undefined {
    const known = revision >= this.#first && revision <= this.#last && revision > this.#last - rememberedRevisions;
    return known ? this.#ring[revision & (rememberedRevisions - 1)] : undefined;
  }
}

/** Visits the keys of the range that exist at `revision`, in order, until `visit` returns false. */
export function visitLiveKeys(
  state: State,
  { key, rangeEnd }: KeyRange,
  revision: number,
  visit: (key: string, version: KeyVersion) => boolean,
): void {
  if (rangeEnd === undefined || rangeEnd === '') {
    const history = state.index.get(key);
    const version = history === undefined ? undefined : state.superseded.versionAt(history, revision);
    if (version !== undefined) visit(key, version);
    return;
  }
  state.index.scan(key, (history) => {
    if (!isBeforeEnd(history.key, rangeEnd)) return false;
    const version = state.superseded.versionAt(history, revision);
    return version === undefined ? true : visit(history.key, version);
  });
}

export function liveKeys(state: State, range: KeyRange): string[] {
  const keys: string[] = [];
  visitLiveKeys(state, range, Number.POSITIVE_INFINITY, (key) => {
    keys.push(key);
    return true;
  });
  return keys;
}

/** Counts the existing keys in the range, and stops at `most`. */
export function countLiveKeys(state: State, range: KeyRange, most: number): number {
  let count = 0;
  visitLiveKeys(state, range, Number.POSITIVE_INFINITY, () => ++count < most);
  return count;
}
