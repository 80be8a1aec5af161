import type { KeyHistory, KeyVersion } from './key-index.ts';

/** The position of a version that does not exist. */
export const noPosition = -1;

const columns = { mod: 0, sub: 1, create: 2, version: 3, lease: 4, bytes: 5, checksum: 6, removableFrom: 7, before: 8 };
type Column = keyof typeof columns;
const rowLength = Object.keys(columns).length;
const rowsPerBlock = 512;

interface Block {
  readonly histories: KeyHistory[];
  readonly rows: Float64Array;
}

/**
 * A queue of all versions that compaction can remove, in the order in which they become removable: tombstones, and
 * versions that have a successor. Each has a fixed position, and refers to the version of its key before it.
 *
 * The versions are rows of numbers. As objects, they would take a fifth of the time of each full garbage collection in a
 * large cluster.
 */
export class SupersededVersions {
  readonly #blocks = new Map<number, Block>();
  #first = 0;
  #end = 0;
  /** Versions whose record was not written yet when they were added, by their position. */
  readonly #unwritten = new Map<number, KeyVersion>();
  #revision = 0;

  get size(): number {
    return this.#end - this.#first;
  }

  /** The lowest compacted revision at which the first version can be removed. The queue must not be empty. */
  get firstRemovableFrom(): number {
    return this.#cell(this.#first, 'removableFrom');
  }

  /**
   * Adds the newest version of a key.
   * @param revision the revision of its successor, or its own if it is a tombstone
   */
  push(history: KeyHistory, revision: number): void {
    if (revision > this.#revision) this.#copyWritten();
    this.#revision = revision;
    const position = this.#end++;
    if (position % rowsPerBlock === 0) {
      this.#blocks.set(position / rowsPerBlock, { histories: [], rows: new Float64Array(rowsPerBlock * rowLength) });
    }
    const { newest } = history;
    const { histories, rows } = this.#blockOf(position);
    histories.push(history);
    // A superseded version is visible until the next one; a tombstone is not needed after its own revision.
    rows[offsetOf(position) + columns.removableFrom] = Math.max(newest.mod + 1, revision);
    rows[offsetOf(position) + columns.before] = history.lastSuperseded;
    history.lastSuperseded = position;
    this.#write(position, newest);
    if (newest.mod === revision) this.#unwritten.set(position, newest);
  }

  /** Removes the first version. Also returns its key, if the key has no other version. */
  shift(): { version: KeyVersion; goneKey: string | undefined } {
    const position = this.#first++;
    const { key, newest, lastSuperseded } = this.#blockOf(position).histories[position % rowsPerBlock] as KeyHistory;
    const version = this.#read(position);
    this.#unwritten.delete(position);
    if (this.#first % rowsPerBlock === 0) this.#blocks.delete(this.#first / rowsPerBlock - 1);
    return { version, goneKey: newest.version === 0 && lastSuperseded === position ? key : undefined };
  }

  /** Returns the live version of the key as of `revision`, or undefined if the key did not exist then. */
  versionAt(history: KeyHistory, revision: number): KeyVersion | undefined {
    const { newest } = history;
    if (newest.mod <= revision) return newest.version === 0 ? undefined : newest;
    return this.#liveVersion(this.#positionAt(history, revision));
  }

  /** Returns the live version that the last change of the key in `revision` has replaced, if there is one. */
  versionBefore(history: KeyHistory, revision: number): KeyVersion | undefined {
    const { newest, lastSuperseded } = history;
    if (newest.mod === revision && newest.version !== 0) return this.#liveVersion(lastSuperseded);
    const position = this.#positionAt(history, revision);
    return position < this.#first ? undefined : this.#liveVersion(this.#cell(position, 'before'));
  }

  /** Returns all versions of the key, oldest first. */
  versionsOf({ newest, lastSuperseded }: KeyHistory): KeyVersion[] {
    const versions = newest.version === 0 ? [] : [newest];
    for (let position = lastSuperseded; position >= this.#first; position = this.#cell(position, 'before')) {
      versions.push(this.#read(position));
    }
    return versions.reverse();
  }

  /** Returns the position of the key's last version up to `revision`. It is before the queue if there is none. */
  #positionAt(history: KeyHistory, revision: number): number {
    let position = history.lastSuperseded;
    while (position >= this.#first) {
      const { rows } = this.#blockOf(position);
      if (rows[offsetOf(position) + columns.mod]! <= revision) break;
      position = rows[offsetOf(position) + columns.before]!;
    }
    return position;
  }

  #liveVersion(position: number): KeyVersion | undefined {
    return position < this.#first || this.#cell(position, 'version') === 0 ? undefined : this.#read(position);
  }

  /** The journal sets the size and the checksum of a version after its command, and before the next revision. */
  #copyWritten(): void {
    for (const [position, version] of this.#unwritten) {
      this.#write(position, version);
      this.#unwritten.delete(position);
    }
  }

  #write(position: number, { mod, sub, create, version, lease, bytes, checksum }: KeyVersion): void {
    this.#blockOf(position).rows.set([mod, sub, create, version, lease, bytes, checksum], offsetOf(position));
  }

  #read(position: number): KeyVersion {
    const unwritten = this.#unwritten.get(position);
    if (unwritten !== undefined) return unwritten;
    return {
      mod: this.#cell(position, 'mod'),
      sub: this.#cell(position, 'sub'),
      create: this.#cell(position, 'create'),
      version: this.#cell(position, 'version'),
      lease: this.#cell(position, 'lease'),
      bytes: this.#cell(position, 'bytes'),
      checksum: this.#cell(position, 'checksum'),
    };
  }

  #cell(position: number, column: Column): number {
    // This gives V8 a small integer. After one float, it would allocate the number in that field of every KeyVersion.
    return Math.trunc(this.#blockOf(position).rows[offsetOf(position) + columns[column]]!);
  }

  #blockOf(position: number): Block {
    return this.#blocks.get(Math.floor(position / rowsPerBlock)) as Block;
  }
}

function offsetOf(position: number): number {
  return (position % rowsPerBlock) * rowLength;
}
