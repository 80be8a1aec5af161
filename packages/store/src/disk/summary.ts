import type { Session } from '../core/sessions.ts';
import type { MembershipState, State } from '../core/state.ts';
import { StorageError } from '../interface/storage.ts';
import { diskFormatVersion, decodeWithChecksum } from './record.ts';

/**
 * The record with the expected content of the disk, and with all parts of the state that are neither changes nor
 * leases. It is written in every batch, so that the changes on disk always match the applied index. Together with the
 * chain of change records, it reveals every missing, altered or surplus record when the store is opened.
 */
export interface DiskSummary extends MembershipState {
  format: number;
  /** The index of the last log entry that was applied. */
  index: number;
  term: number;
  timeMs: number;
  revision: number;
  compactedRevision: number;
  /**
   * All changes from this revision on are on disk. Older changes are on disk only if they were still visible at this
   * revision.
   */
  trimmedTo: number;
  lastLeaseId: number;
  sessions: Session[];
  /** The checksum of the last change record that was written. */
  chain: number;
  /** The number of change records on disk. */
  records: number;
  /** The total size of the change records. */
  bytes: number;
  /** The sum of the checksums of the change records, modulo 2^32. */
  sum: number;
  leases: number;
  leaseSum: number;
}

export function emptySummary(): DiskSummary {
  return {
    format: diskFormatVersion,
    index: 0,
    term: 0,
    timeMs: 0,
    clusterId: 0,
    configuration: { voters: [], learners: [] },
    members: [],
    removed: [],
    alarms: [],
    revision: 1,
    compactedRevision: 0,
    trimmedTo: 1,
    lastLeaseId: 0,
    sessions: [],
    chain: 0,
    records: 0,
    bytes: 0,
    sum: 0,
    leases: 0,
    leaseSum: 0,
  };
}

/** Copies the state into the summary. The counts and sums are updated by DiskJournal. */
export function updateSummary(summary: DiskSummary, state: State): void {
  summary.format = diskFormatVersion;
  summary.index = state.appliedIndex;
  summary.term = state.appliedTerm;
  summary.timeMs = state.timeMs;
  summary.clusterId = state.clusterId;
  summary.configuration = state.configuration;
  summary.members = state.members;
  summary.removed = state.removed;
  summary.alarms = state.alarms;
  summary.revision = state.revision;
  summary.compactedRevision = state.compactedRevision;
  summary.lastLeaseId = state.lastLeaseId;
  summary.sessions = state.sessions;
}

/** Copies the summary into the state when the store is opened. */
export function restoreFromSummary(summary: DiskSummary, state: State): void {
  state.appliedIndex = summary.index;
  state.appliedTerm = summary.term;
  state.timeMs = summary.timeMs;
  state.clusterId = summary.clusterId;
  state.configuration = summary.configuration;
  state.members = summary.members;
  state.removed = summary.removed;
  state.alarms = summary.alarms;
  state.revision = summary.revision;
  state.compactedRevision = summary.compactedRevision;
  state.lastLeaseId = summary.lastLeaseId;
  state.sessions = summary.sessions.map((session) => ({ ...session, applied: [...session.applied] }));
}

/**
 * Reads a summary of this or an older format. Throws StorageError `corrupt`, or `unavailable` if the format is newer.
 */
export function readSummary(bytes: Uint8Array): DiskSummary {
  const content = decodeWithChecksum(bytes, 'the summary record') as unknown as DiskSummary;
  if (content.format > diskFormatVersion) {
    throw new StorageError(
      'unavailable',
      `the store was written in disk format ${content.format}, but this program supports only formats up to ${diskFormatVersion}: ` +
        'use a newer version of Wherry, or restore a backup from this version',
    );
  }
  if (content.format !== 1) return content;
  // Format 1 had no raft log. Its number of commands serves as the applied index of the new log.
  return { ...emptySummary(), ...content, term: content.index > 0 ? 1 : 0 };
}

/** Returns the checksum at the start of a JSON record. */
export function jsonRecordChecksum(bytes: Buffer): number {
  return Number.parseInt(bytes.toString('latin1', 0, 8), 16);
}
