import { MemoryDisk, type Disk, type DiskOperation } from '@wherry/raft/disk';
import { applyCommand } from '../core/apply.ts';
import type { AppliedCommand, Batch, Command } from '../core/command.ts';
import { hashState } from '../core/hash.ts';
import type { KeyVersion } from '../core/key-index.ts';
import { admitBatch } from '../core/sessions.ts';
import { setAppliedEntry, trimCompactedVersions, type State } from '../core/state.ts';
import { loadState, type LoadedState } from '../disk/load.ts';
import { VersionValues } from './version-values.ts';

export interface LogEntry {
  timeMs: number;
  batch: Batch;
}

/** Runs the core like a member does, with a disk that is written only by flush(). */
export class TestCore {
  readonly disk: Disk;
  readonly #loaded: LoadedState;
  readonly #values = new VersionValues();
  #operations: DiskOperation[] = [];

  private constructor(disk: Disk, loaded: LoadedState) {
    this.disk = disk;
    this.#loaded = loaded;
  }

  static async open(disk: Disk = new MemoryDisk()): Promise<TestCore> {
    return new TestCore(disk, await loadState(disk));
  }

  get state(): State {
    return this.#loaded.state;
  }

  get chain(): number {
    return this.#loaded.journal.summary.chain;
  }

  /** Applies a log entry under the next index. Returns undefined if its batch was applied before. */
  applyEntry({ timeMs, batch }: LogEntry): AppliedCommand[] | undefined {
    setAppliedEntry(this.state, { index: this.state.appliedIndex + 1, term: 1, timeMs });
    return admitBatch(this.state, batch) ? batch.commands.map((command) => this.#apply(command, timeMs)) : undefined;
  }

  /** Applies a command in a log entry of its own. */
  apply(command: Command, timeMs = this.state.timeMs): AppliedCommand {
    setAppliedEntry(this.state, { index: this.state.appliedIndex + 1, term: 1, timeMs });
    return this.#apply(command, timeMs);
  }

  async flush(): Promise<void> {
    const operations = this.#operations;
    this.#operations = [];
    await this.disk.batch([...operations, this.#loaded.journal.writeSummary(this.state)], { sync: true });
  }

  trim(limit: number): void {
    const { journal } = this.#loaded;
    if (journal.summary.trimmedTo >= this.state.compactedRevision) return;
    const { removed, doneTo } = trimCompactedVersions(this.state, this.state.compactedRevision, limit);
    for (const version of removed) journal.deleteVersion(version, this.#operations);
    journal.summary.trimmedTo = doneTo;
  }

  readonly valueOf = (version: KeyVersion): Uint8Array => {
    const value = this.#values.get(version);
    if (value === undefined) throw new Error(`the value of ${version.mod}.${version.sub} was not kept`);
    return value;
  };

  /** Copies the values of another core for the versions that both have. Values are only in memory. */
  adoptValues(other: TestCore): void {
    for (const history of this.state.index.all()) {
      for (const version of this.state.superseded.versionsOf(history)) {
        const value = other.#values.get(version);
        if (value !== undefined) this.#values.set(version, value);
      }
    }
  }

  async hash(revision = 0): Promise<number> {
    const { hash } = await hashState(this.state, revision, { turn: async () => undefined });
    return hash;
  }

  #apply(command: Command, timeMs: number): AppliedCommand {
    const applied = applyCommand(this.state, command, { timeMs, readValue: this.valueOf });
    this.#loaded.journal.write(applied, this.#operations);
    for (const { version, value } of applied.changes) this.#values.set(version, value);
    return applied;
  }
}

/** Returns everything that members must agree on, in a fixed order. */
export function comparableState(state: State): object {
  const { revision, compactedRevision, appliedIndex, appliedTerm, timeMs, lastLeaseId, sessions } = state;
  const { clusterId, configuration, members, removed, alarms } = state;
  const keys: object[] = [];
  state.index.scan('', (history) => {
    const versions = state.superseded
      .versionsOf(history)
      .filter(
        ({ mod, version }, i, all) =>
          mod > compactedRevision ||
          (version !== 0 && (all[i + 1]?.mod ?? Number.POSITIVE_INFINITY) > compactedRevision),
      );
    if (versions.length > 0) keys.push({ key: history.key, versions });
    return true;
  });
  const leases = [...state.leases.values()]
    .sort((a, b) => a.id - b.id)
    .map(({ keys: attached, ...lease }) => ({ ...lease, keys: [...attached].sort() }));
  return {
    revision,
    compactedRevision,
    appliedIndex,
    appliedTerm,
    timeMs,
    lastLeaseId,
    sessions,
    keys,
    leases,
    clusterId,
    configuration,
    members,
    removed,
    alarms,
  };
}
