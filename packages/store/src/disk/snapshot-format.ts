import { createHash, type Hash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { DiskReader } from '@wherry/raft/disk';
import { StorageError } from '../interface/storage.ts';

/*
 * The format of snapshots and backup files: all records of the state's disk, in the order of their keys. Numbers are
 * little-endian.
 *
 *   16 bytes "wherry-snapshot\n", u32 format, then blocks:
 *   u8 kind, u32 length, u32 checksum of the payload, payload
 *
 *   kind 1: records, each u16 key length, u32 value length, key (one byte per character), value
 *   kind 2: the end, as JSON: number of records, their size, and the checksum of everything before this block
 *
 * A backup file from the etcd API continues with zeros up to a multiple of 512 bytes, and the SHA-256 of everything
 * before. Chunk boundaries have no meaning. A change that an older program would misread needs a new format.
 */
const snapshotMagic = Buffer.from('wherry-snapshot\n');
const snapshotFormat = 1;
const preambleBytes = snapshotMagic.length + 4;
const blockHeaderBytes = 9;
const recordHeaderBytes = 6;
const kindRecords = 1;
const kindEnd = 2;
const chunkBytes = 256 << 10;
const sha256Bytes = 32;
const maxTailBytes = 511 + sha256Bytes;
/** The maximum size of a block, far above the size of any value. A longer block is treated as damage. */
const maxBlockBytes = 256 << 20;

export type DiskRecord = [key: string, value: Buffer];

interface SnapshotEnd {
  records: number;
  bytes: number;
  checksum: number;
}

/** Whether the first bytes of a file are those of a snapshot. */
export function startsLikeSnapshot(head: Buffer): boolean {
  return head.subarray(0, snapshotMagic.length).equals(snapshotMagic);
}

/** Yields a snapshot in chunks of at most 256 KiB, which the consumer may keep. */
export async function* exportSnapshot(reader: DiskReader): AsyncGenerator<Uint8Array, void> {
  const end: SnapshotEnd = { records: 0, bytes: 0, checksum: 0 };
  const withChecksum = function* (bytes: Buffer): Generator<Uint8Array> {
    end.checksum = crc32(bytes, end.checksum);
    yield* chunksOf(bytes);
  };
  yield* withChecksum(preamble());
  let waiting: DiskRecord[] = [];
  let waitingBytes = blockHeaderBytes;
  for await (const page of reader.pages()) {
    for (const record of page) {
      const bytes = recordBytes(record);
      if (waiting.length > 0 && waitingBytes + bytes > chunkBytes) {
        yield* withChecksum(encodeRecords(waiting, waitingBytes));
        waiting = [];
        waitingBytes = blockHeaderBytes;
      }
      waiting.push(record);
      waitingBytes += bytes;
      end.records++;
      end.bytes += record[1].length;
    }
  }
  if (waiting.length > 0) yield* withChecksum(encodeRecords(waiting, waitingBytes));
  yield block(kindEnd, Buffer.from(JSON.stringify(end)));
}

/**
 * Yields the records of a snapshot block by block. Each block is verified before its records are returned. After the
 * last block, the number of records and the checksum of the whole snapshot are verified. Throws StorageError `corrupt`,
 * or `unavailable` if the format is newer.
 */
export async function* readSnapshotBlocks(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<DiskRecord[], SnapshotEnd> {
  const source = new ChunkReader(chunks);
  const found: SnapshotEnd = { records: 0, bytes: 0, checksum: 0 };
  const start = await source.take(preambleBytes, 'its first bytes');
  checkPreamble(start);
  found.checksum = crc32(start);
  for (;;) {
    const where = `after ${found.records} records`;
    const header = await source.take(blockHeaderBytes, where);
    const kind = header.readUInt8(0);
    const length = header.readUInt32LE(1);
    if ((kind !== kindRecords && kind !== kindEnd) || length > maxBlockBytes) {
      throw damagedSnapshotError(`the data ${where} is not a block`);
    }
    const payload = await source.take(length, where);
    if (crc32(payload) !== header.readUInt32LE(5))
      throw damagedSnapshotError(`the checksum of the block ${where} does not match`);
    if (kind === kindEnd) {
      checkEnd(JSON.parse(payload.toString()) as SnapshotEnd, found);
      checkBackupTrailer(await source.rest(maxTailBytes), source.digest());
      return found;
    }
    found.checksum = crc32(payload, crc32(header, found.checksum));
    const records = decodeRecords(payload, where);
    found.records += records.length;
    for (const [, value] of records) found.bytes += value.length;
    yield records;
  }
}

export function damagedSnapshotError(what: string): StorageError {
  return new StorageError(
    'corrupt',
    `the snapshot is damaged: ${what}. Nothing was restored from it; use another snapshot`,
  );
}

function preamble(): Buffer {
  const bytes = Buffer.alloc(preambleBytes);
  snapshotMagic.copy(bytes);
  bytes.writeUInt32LE(snapshotFormat, snapshotMagic.length);
  return bytes;
}

function checkPreamble(bytes: Buffer): void {
  if (!bytes.subarray(0, snapshotMagic.length).equals(snapshotMagic)) {
    throw new StorageError('corrupt', 'this is not a snapshot of a wherry store: its first bytes are different');
  }
  const format = bytes.readUInt32LE(snapshotMagic.length);
  if (format > snapshotFormat) {
    throw new StorageError(
      'unavailable',
      `the snapshot has format ${format}, but this program supports only formats up to ${snapshotFormat}: use a newer version of Wherry`,
    );
  }
}

function checkEnd(expected: SnapshotEnd, found: SnapshotEnd): void {
  if (expected.records !== found.records || expected.bytes !== found.bytes) {
    throw damagedSnapshotError(
      `${expected.records} records of ${expected.bytes} bytes were written and ${found.records} of ${found.bytes} bytes found`,
    );
  }
  if (expected.checksum !== found.checksum) throw damagedSnapshotError('its checksum does not match');
}

/** Verifies the padding and the checksum that follow the snapshot in a backup file. Both may be absent. */
function checkBackupTrailer(tail: Buffer, hash: Hash): void {
  if (tail.length === 0) return;
  const padding = tail.subarray(0, Math.max(0, tail.length - sha256Bytes));
  if (tail.length < sha256Bytes || padding.some((byte) => byte !== 0))
    throw damagedSnapshotError('it continues after its end');
  if (!hash.update(padding).digest().equals(tail.subarray(padding.length))) {
    throw damagedSnapshotError('the checksum of the file does not match');
  }
}

function recordBytes([key, value]: DiskRecord): number {
  return recordHeaderBytes + key.length + value.length;
}

function encodeRecords(records: DiskRecord[], bytes: number): Buffer {
  const payload = Buffer.allocUnsafe(bytes - blockHeaderBytes);
  let at = 0;
  for (const [key, value] of records) {
    payload.writeUInt16LE(key.length, at);
    payload.writeUInt32LE(value.length, at + 2);
    at += recordHeaderBytes;
    at += payload.write(key, at, key.length, 'latin1');
    payload.set(value, at);
    at += value.length;
  }
  return block(kindRecords, payload);
}

function decodeRecords(payload: Buffer, where: string): DiskRecord[] {
  const records: DiskRecord[] = [];
  let at = 0;
  while (at < payload.length) {
    if (at + recordHeaderBytes > payload.length)
      throw damagedSnapshotError(`the block ${where} ends in the middle of a record`);
    const keyEnd = at + recordHeaderBytes + payload.readUInt16LE(at);
    const valueEnd = keyEnd + payload.readUInt32LE(at + 2);
    if (valueEnd > payload.length) throw damagedSnapshotError(`the block ${where} ends in the middle of a record`);
    records.push([payload.toString('latin1', at + recordHeaderBytes, keyEnd), payload.subarray(keyEnd, valueEnd)]);
    at = valueEnd;
  }
  return records;
}

function block(kind: number, payload: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(blockHeaderBytes + payload.length);
  bytes.writeUInt8(kind, 0);
  bytes.writeUInt32LE(payload.length, 1);
  bytes.writeUInt32LE(crc32(payload), 5);
  bytes.set(payload, blockHeaderBytes);
  return bytes;
}

function* chunksOf(bytes: Buffer): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
}

/** Reads a given number of bytes from chunks of any size. */
class ChunkReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  readonly #hash = createHash('sha256');
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  async take(count: number, where: string): Promise<Buffer> {
    while (this.#bytes < count) {
      if (!(await this.#readChunk())) throw damagedSnapshotError(`it ends too early, ${where}`);
    }
    const all = this.#parts.length === 1 ? asBuffer(this.#parts[0] as Uint8Array) : Buffer.concat(this.#parts);
    this.#parts = all.length === count ? [] : [all.subarray(count)];
    this.#bytes = all.length - count;
    const taken = all.subarray(0, count);
    this.#hash.update(taken);
    return taken;
  }

  /** The hash of all bytes that were read. */
  digest(): Hash {
    return this.#hash;
  }

  /** Reads the remaining bytes. Throws if there are more than `most`. */
  async rest(most: number): Promise<Buffer> {
    while (this.#bytes <= most) {
      if (!(await this.#readChunk())) return Buffer.concat(this.#parts);
    }
    throw damagedSnapshotError('it continues after its end');
  }

  async #readChunk(): Promise<boolean> {
    const next = await this.#chunks.next();
    if (next.done === true) return false;
    this.#parts.push(next.value);
    this.#bytes += next.value.length;
    return true;
  }
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
