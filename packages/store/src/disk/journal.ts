import { type DiskOperation, recordChecksum } from '@wherry/raft/disk';
import type { ChainHistory, State } from '../core/state.ts';
import type { AppliedCommand, KeyChange, LeaseRecord } from '../core/command.ts';
import type { KeyVersion } from '../core/key-index.ts';
import { changeKey, encodeChange, leaseKey, encodeWithChecksum, summaryKey, recordValue } from './record.ts';
import { emptySummary, jsonRecordChecksum, updateSummary, type DiskSummary } from './summary.ts';

/**
 * Converts the effects of commands to the operations of a disk batch, and updates the summary record. A batch contains
 * the effects of one or more commands, in their order, and then the summary.
 */
export class DiskJournal {
  readonly summary: DiskSummary;
  readonly #chainHistory: ChainHistory;
  readonly #leaseChecksums: Map<number, number>;

  constructor(
    chainHistory: ChainHistory,
    summary: DiskSummary = emptySummary(),
    leaseChecksums: Map<number, number> = new Map(),
  ) {
    this.#chainHistory = chainHistory;
    this.summary = summary;
    this.#leaseChecksums = leaseChecksums;
  }

  /**
   * Adds the effect of a command to `operations`. Must be called after every command, before the next one is applied.
   * Replaces the value of each change by the copy in its record, which no caller can modify.
   */
  write(applied: AppliedCommand, operations: DiskOperation[]): void {
    const { changes } = applied;
    for (const change of changes) this.#writeChange(change, changes.length, operations);
    for (const lease of applied.leasesPut) this.#writeLease(lease, operations);
    for (const id of applied.leasesDeleted) {
      this.#dropLease(id);
      operations.push({ type: 'del', key: leaseKey(id) });
    }
    const last = changes.at(-1);
    if (last !== undefined) this.#chainHistory.add(last.version.mod, this.summary.chain);
  }

  /** Deletes the record of a version that is no longer needed. */
  deleteVersion(version: KeyVersion, operations: DiskOperation[]): void {
    this.summary.records--;
    this.summary.bytes -= version.bytes;
    this.summary.sum = (this.summary.sum - version.checksum) >>> 0;
    operations.push({ type: 'del', key: changeKey(version.mod, version.sub) });
  }

  /**
   * Returns the operation that ends a batch. It writes the summary of the current state, so every change of that state
   * must be in this batch or already on disk.
   */
  writeSummary(state: State): DiskOperation {
    updateSummary(this.summary, state);
    return { type: 'put', key: summaryKey, value: encodeWithChecksum(this.summary) };
  }

  #writeChange(change: KeyChange, count: number, operations: DiskOperation[]): void {
    const { summary } = this;
    const bytes = encodeChange(change, count, summary.chain);
    change.value = recordValue(bytes);
    summary.chain = recordChecksum(bytes);
    change.version.bytes = bytes.length;
    change.version.checksum = summary.chain | 0;
    summary.records++;
    summary.bytes += bytes.length;
    summary.sum = (summary.sum + summary.chain) >>> 0;
    operations.push({ type: 'put', key: changeKey(change.version.mod, change.version.sub), value: bytes });
  }

  #writeLease(lease: LeaseRecord, operations: DiskOperation[]): void {
    this.#dropLease(lease.id);
    const value = encodeWithChecksum(lease);
    const checksum = jsonRecordChecksum(value);
    this.#leaseChecksums.set(lease.id, checksum);
    this.summary.leases++;
    this.summary.leaseSum = (this.summary.leaseSum + checksum) >>> 0;
    operations.push({ type: 'put', key: leaseKey(lease.id), value });
  }

  #dropLease(id: number): void {
    const checksum = this.#leaseChecksums.get(id);
    if (checksum === undefined) return;
    this.#leaseChecksums.delete(id);
    this.summary.leases--;
    this.summary.leaseSum = (this.summary.leaseSum - checksum) >>> 0;
  }
}
