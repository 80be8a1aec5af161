import type { Entry, HardState } from '../core/types.ts';
import { checksumBytes, isRecordIntact, writeRecordChecksum } from '../disk/checksum.ts';
import { corruptDiskError } from '../disk/disk.ts';

/**
 * The format of the log on disk. It has two kinds of records:
 *
 *   e<index>  one entry in binary form (see below). The index is in base 36 with a fixed width, so keys sort by number
 *   m         all other data (LogMetadata), as JSON with a checksum. Written in every batch
 *
 * A change that an older program would misread needs a new `logFormat`.
 */
export const logFormat = 1;

export const metadataKey = 'm';

/**
 * The index of an entry, and the checksum of its record. The record of the next entry contains the same checksum, so
 * that a missing or replaced record is detected.
 */
interface ChainLink {
  index: number;
  checksum: number;
}

export interface LogMetadata extends HardState {
  format: number;
  /** The id of the member that the log belongs to. Absent until DiskLog.claim() sets it. */
  member?: number;
  /**
   * The number of batches that have been written to the log. It reveals the loss of any batch, even of one without
   * entries that contains only a vote.
   */
  sequence: number;
  compacted: ChainLink & { term: number; timeMs: number };
  last: ChainLink;
}

/*
 * The record of an entry, little-endian. `chain` is the checksum of the previous record, so that no record can be
 * altered, swapped or omitted without notice. It is 0 for the first entry after a snapshot.
 *
 *   0 u32 chain   4 f64 index   12 f64 term   20 f64 timeMs   28 u8 type   29 data   u32 checksum of all bytes before
 */
const headerBytes = 29;
const types: readonly Entry['type'][] = ['normal', 'config'];

/** The approximate size of an entry on disk. */
export function recordSize(entry: Entry): number {
  return entry.data.length + headerBytes + checksumBytes;
}

export function entryKey(index: number): string {
  return `e${index.toString(36).padStart(11, '0')}`;
}

export function encodeEntry(entry: Entry, chain: number): Buffer {
  const end = headerBytes + entry.data.length;
  const bytes = Buffer.allocUnsafe(end + checksumBytes);
  bytes.writeUInt32LE(chain, 0);
  bytes.writeDoubleLE(entry.index, 4);
  bytes.writeDoubleLE(entry.term, 12);
  bytes.writeDoubleLE(entry.timeMs, 20);
  bytes.writeUInt8(types.indexOf(entry.type), 28);
  bytes.set(entry.data, headerBytes);
  writeRecordChecksum(bytes);
  return bytes;
}

/**
 * Decodes the record of the entry with this key. Throws DiskError `corrupt` if the record is damaged or belongs to
 * another entry.
 */
export function decodeEntry(bytes: Buffer, key: string): Entry {
  if (!isRecordIntact(bytes, headerBytes)) {
    throw corruptDiskError(`the log entry ${indexOf(key)} is damaged`);
  }
  const index = bytes.readDoubleLE(4);
  if (entryKey(index) !== key) {
    throw corruptDiskError(`the log entry ${indexOf(key)} contains the data of another one`);
  }
  return {
    index,
    term: bytes.readDoubleLE(12),
    timeMs: bytes.readDoubleLE(20),
    type: types[bytes.readUInt8(28)] ?? 'normal',
    data: bytes.subarray(headerBytes, bytes.length - checksumBytes),
  };
}

export function previousRecordChecksum(bytes: Buffer): number {
  return bytes.readUInt32LE(0);
}

function indexOf(key: string): number {
  return Number.parseInt(key.slice(1), 36);
}
