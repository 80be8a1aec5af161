import { unpooled } from '@wherry/basics';
import type { KeyVersion } from '../core/key-index.ts';
import { asStorageError } from '../interface/storage-error.ts';
import type { KeyValue } from '../interface/storage.ts';
import { changeKey, checkChange, corruptStoreError, recordValue } from './record.ts';
import type { WriteBehindDisk } from './write-behind-disk.ts';

/**
 * Reads the values of key versions. Recent values come from a cache of limited size, others are read from disk and
 * verified.
 */
export class ValueReader {
  readonly #disk: Pick<WriteBehindDisk, 'getSync'>;
  readonly #maxBytes: number;
  /**
   * Values by revision, added in ascending order. Only the first change of a revision is cached; most revisions have
   * only one.
   */
  readonly #recent = new Map<number, Uint8Array>();
  #recentBytes = 0;
  /** The oldest revision that the cache may contain. */
  #oldest = 0;

  constructor(disk: Pick<WriteBehindDisk, 'getSync'>, maxBytes: number) {
    this.#disk = disk;
    this.#maxBytes = maxBytes;
  }

  cache(version: KeyVersion, value: Uint8Array): void {
    if (version.sub !== 0 || value.length > this.#maxBytes >> 4) return;
    if (this.#recent.size === 0) this.#oldest = version.mod;
    this.#recent.set(version.mod, unpooled(value));
    this.#recentBytes += value.length;
    while (this.#recentBytes > this.#maxBytes) {
      this.#recentBytes -= this.#recent.get(this.#oldest)?.length ?? 0;
      this.#recent.delete(this.#oldest++);
    }
  }

  clearCache(): void {
    this.#recent.clear();
    this.#recentBytes = 0;
  }

  read(version: KeyVersion): Uint8Array {
    const recent = version.sub === 0 ? this.#recent.get(version.mod) : undefined;
    if (recent !== undefined) return recent;
    const bytes = this.recordAt(version.mod, version.sub);
    checkChange(bytes, version.mod, version.sub);
    return recordValue(bytes);
  }

  /** Returns the record of a change without verifying it. Throws `corrupt` if the record is missing. */
  recordAt(revision: number, sub: number): Buffer {
    const bytes = this.#get(changeKey(revision, sub));
    if (bytes === undefined) throw corruptStoreError(`the record of revision ${revision} (change ${sub}) is missing`);
    return bytes;
  }

  /** Reads a record from disk. This can fail, for instance if a snapshot replaced the disk and closed it. */
  #get(key: string): Buffer | undefined {
    try {
      return this.#disk.getSync(key);
    } catch (error) {
      throw asStorageError(error);
    }
  }

  keyValue(key: string, version: KeyVersion): KeyValue {
    return toKeyValue(key, version, this.read(version));
  }
}

export function toKeyValue(key: string, version: KeyVersion, value: Uint8Array): KeyValue {
  return {
    key,
    value,
    createRevision: version.create,
    modRevision: version.mod,
    version: version.version,
    lease: version.lease,
  };
}
