import {
  checksumBytes,
  corruptStoreRemedy,
  decodeWithChecksum as decode,
  isRecordIntact,
  recordChecksum,
  writeRecordChecksum,
} from '@wherry/raft/disk';
import type { KeyChange } from '../core/command.ts';
import { asStorageError } from '../interface/storage-error.ts';
import { StorageError } from '../interface/storage.ts';

export { encodeWithChecksum } from '@wherry/raft/disk';

/**
 * The disk format. It has three kinds of records, in this order of keys:
 *
 *   r<revision><sub>  one change of one key in binary form (see below). The numbers are in base 36 with a fixed width, so
 *                     keys sort by number
 *   s<id>             one lease, as JSON with a checksum
 *   z                 the summary of all other data (summary.ts), as JSON with a checksum. Written in every batch
 *
 * The summary has the last key, so that new LevelDB tables span only from their first change record to the end and do
 * not overlap all older tables. A change that an older program would misread needs a new `diskFormatVersion`.
 *
 * A change record contains only data that is equal on all members: revision, key, value, versions, lease, and the
 * checksum of the previous change. Members can therefore compare their last checksum, the chain. It does not depend on
 * which old records a member still has, on the size of its batches, or on its clock.
 */
export const diskFormatVersion = 2;

export const summaryKey = 'z';

/*
 * A change record, little-endian. `chain` is the checksum of the previous change record, so that no record can be
 * altered, swapped or omitted without notice.
 *
 *   0 f64 revision          16 f64 version (0: delete)   32 u32 sub     40 u32 chain        48 key, value,
 *   8 f64 createRevision    24 f64 lease                 36 u32 count   44 u32 key length   u32 checksum of all bytes before
 */
const headerBytes = 48;

/** The fields of a change record, without the value. */
export interface ChangeRecord {
  checksum: number;
  chain: number;
  revision: number;
  createRevision: number;
  version: number;
  lease: number;
  sub: number;
  /** The number of changes in the revision of this record. */
  count: number;
  key: string;
}

export function changeKey(revision: number, sub: number): string {
  return `r${revision.toString(36).padStart(11, '0')}${sub.toString(36).padStart(4, '0')}`;
}

export function leaseKey(id: number): string {
  return `s${id.toString(36).padStart(11, '0')}`;
}

export function encodeChange(change: KeyChange, count: number, chain: number): Buffer {
  const { key, version, value } = change;
  const keyBytes = key.length;
  const end = headerBytes + keyBytes + value.length;
  const bytes = Buffer.allocUnsafe(end + checksumBytes);
  bytes.writeDoubleLE(version.mod, 0);
  bytes.writeDoubleLE(version.create, 8);
  bytes.writeDoubleLE(version.version, 16);
  bytes.writeDoubleLE(version.lease, 24);
  bytes.writeUInt32LE(version.sub, 32);
  bytes.writeUInt32LE(count, 36);
  bytes.writeUInt32LE(chain, 40);
  bytes.writeUInt32LE(keyBytes, 44);
  bytes.write(key, headerBytes, keyBytes, 'latin1');
  bytes.set(value, headerBytes + keyBytes);
  writeRecordChecksum(bytes);
  return bytes;
}

/** Decodes a change record. Throws StorageError `corrupt` if it is damaged or belongs to another revision or sub. */
export function decodeChange(bytes: Buffer, revision: number, sub: number): ChangeRecord {
  checkChange(bytes, revision, sub);
  return {
    checksum: recordChecksum(bytes),
    chain: bytes.readUInt32LE(40),
    revision,
    createRevision: bytes.readDoubleLE(8),
    version: bytes.readDoubleLE(16),
    lease: bytes.readDoubleLE(24),
    sub,
    count: bytes.readUInt32LE(36),
    key: recordKey(bytes),
  };
}

export function recordKey(bytes: Buffer): string {
  return bytes.toString('latin1', headerBytes, headerBytes + bytes.readUInt32LE(44));
}

/** Returns the value of a record that decodeChange or checkChange has verified. */
export function recordValue(bytes: Buffer): Buffer {
  return bytes.subarray(headerBytes + bytes.readUInt32LE(44), bytes.length - checksumBytes);
}

export function checkChange(bytes: Buffer, revision: number, sub: number): void {
  if (!isRecordIntact(bytes, headerBytes)) {
    throw corruptStoreError(`the record of revision ${revision} (change ${sub}) is damaged`);
  }
  if (bytes.readDoubleLE(0) !== revision || bytes.readUInt32LE(32) !== sub) {
    throw corruptStoreError(`the record of revision ${revision} (change ${sub}) contains the data of another one`);
  }
}

/** Decodes JSON with a checksum. Throws StorageError in place of raft's DiskError. */
export function decodeWithChecksum(bytes: Uint8Array, name: string, remedy?: string): Record<string, unknown> {
  try {
    return decode(bytes, name, remedy);
  } catch (error) {
    throw asStorageError(error);
  }
}

/** Creates the error for damaged data. `what` describes the damage, and `remedy` how to repair it. */
export function corruptStoreError(what: string, remedy: string = corruptStoreRemedy): StorageError {
  return new StorageError('corrupt', `the store is corrupt: ${what}. ${remedy}`);
}
