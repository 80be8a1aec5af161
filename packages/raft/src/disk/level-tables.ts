import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readVarint, type Cursor } from '@wherry/basics';
import { crc32c } from './checksum.ts';

/**
 * Returns the name of a damaged table file of the LevelDB at `path`, or undefined. LevelDB does not verify the
 * checksums of tables when it opens them, and a flipped bit can abort the whole process with an assertion. So the
 * tables are verified before LevelDB opens them. The format is described in LevelDB's doc/table_format.md.
 */
export async function findDamagedTable(path: string): Promise<string | undefined> {
  const damaged: string[] = [];
  for (const name of await readdir(path)) {
    if (!/\.(ldb|sst)$/.test(name)) continue;
    // The files are read one by one to save memory. Each has at most 8 MiB.
    const table = await readFile(join(path, name)).catch(ignoreMissingFile);
    if (table !== undefined && !isTableIntact(table)) damaged.push(name);
  }
  if (damaged.length === 0) return undefined;
  // A table that was being written when the process ended is incomplete and not in use. LevelDB removes it.
  const live = (await readManifest(path))?.live;
  return damaged.find((name) => live === undefined || live.has(Number.parseInt(name, 10)));
}

/**
 * Ignores a missing file. Another process that has the database open may have deleted it, and LevelDB will then report
 * that process.
 */
function ignoreMissingFile(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}

const footerBytes = 48;
const tableMagic = Buffer.from('57fb808b247547db', 'hex');
/** The bytes after each block: one for the compression type and four for the checksum. */
const trailerBytes = 5;

interface BlockHandle {
  offset: number;
  size: number;
}

function isTableIntact(table: Buffer): boolean {
  const footer = table.length - footerBytes;
  if (footer < 0 || !table.subarray(-tableMagic.length).equals(tableMagic)) return false;
  const handles = readHandles(table, footer, table.length, 2);
  return (
    handles !== undefined &&
    handles.every((handle) => isBlockIntact(table, handle) && areIndexedBlocksIntact(table, handle))
  );
}

function isBlockIntact(table: Buffer, { offset, size }: BlockHandle): boolean {
  const end = offset + size + 1;
  if (end + 4 > table.length - footerBytes) return false;
  const crc = crc32c(table, offset, end);
  const masked = (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;
  return table.readUInt32LE(end) === masked;
}

/**
 * Checks all blocks to which the entries of an index block point. The checksum of the index block has been verified.
 */
function areIndexedBlocksIntact(table: Buffer, { offset, size }: BlockHandle): boolean {
  const end = offset + size;
  // The records of a compressed block cannot be read here. LevelDB is opened without compression, so there are none.
  if (table[end] !== 0) return true;
  const cursor = { position: offset, end: end - 4 - 4 * table.readUInt32LE(end - 4) };
  while (cursor.position < cursor.end) {
    // The first length is that of the prefix that the key shares with the previous one.
    const [, keyBytes = 0, valueBytes = 0] = Array.from({ length: 3 }, () => readInteger(table, cursor));
    const valueStart = cursor.position + keyBytes;
    cursor.position = valueStart + valueBytes;
    const listed = readHandles(table, valueStart, cursor.position, 1);
    if (listed === undefined || !listed.every((handle) => isBlockIntact(table, handle))) return false;
  }
  return true;
}

function readHandles(table: Buffer, from: number, to: number, count: number): BlockHandle[] | undefined {
  const handles: BlockHandle[] = [];
  const cursor = { position: from, end: to };
  for (let i = 0; i < count; i++) {
    const offset = readInteger(table, cursor);
    const size = readInteger(table, cursor);
    if (!(offset + size + trailerBytes <= table.length)) return undefined;
    handles.push({ offset, size });
  }
  return handles;
}

const blockBytes = 32 << 10;
const headerBytes = 7;

interface Manifest {
  /** The numbers of the tables in use. */
  live: Set<number>;
  /** The number of the oldest log that is not in a table yet. */
  logNumber?: number;
}

/** Returns the manifest, or undefined if it is unreadable. The format is described in LevelDB's doc/log_format.md. */
export async function readManifest(path: string): Promise<Manifest | undefined> {
  try {
    const current = (await readFile(join(path, 'CURRENT'), 'utf8')).trim();
    const manifest: Manifest = { live: new Set() };
    for (const edit of readManifestRecords(await readFile(join(path, current)))) applyVersionEdit(edit, manifest);
    return manifest;
  } catch {
    // `findLostFile` reports the problem.
    return undefined;
  }
}

function* readManifestRecords(file: Buffer): Iterable<Buffer> {
  let parts: Buffer[] = [];
  for (let at = 0; at + headerBytes <= file.length; ) {
    const leftInBlock = blockBytes - (at % blockBytes);
    if (leftInBlock < headerBytes) {
      at += leftInBlock;
      continue;
    }
    const length = file.readUInt16LE(at + 4);
    const type = file[at + 6] as number;
    // As in LevelDB, an unfinished record at the end does not count.
    if (at + headerBytes + length > file.length) return;
    parts.push(file.subarray(at + headerBytes, at + headerBytes + length));
    at += headerBytes + length;
    // A record consists of one full fragment (type 1), or of a first (2), any number of middle (3) and a last one (4).
    if (type === 1 || type === 4) {
      yield Buffer.concat(parts);
      parts = [];
    }
  }
}

function applyVersionEdit(edit: Buffer, manifest: Manifest): void {
  const { live } = manifest;
  const cursor = { position: 0, end: edit.length };
  const integer = (): number => readInteger(edit, cursor);
  const skipText = (): void => {
    const length = integer();
    cursor.position += length;
  };
  while (cursor.position < cursor.end) {
    const tag = integer();
    if (tag === 1) skipText();
    else if (tag === 2) manifest.logNumber = integer();
    else if (tag === 3 || tag === 4 || tag === 9) integer();
    else if (tag === 5) {
      integer();
      skipText();
    } else if (tag === 6) {
      integer();
      live.delete(integer());
    } else if (tag === 7) {
      integer();
      const number = integer();
      integer();
      skipText();
      skipText();
      live.add(number);
    } else throw new Error(`unknown tag ${tag} in a version edit`);
  }
}

/** Reads a varint. The result is NaN if the varint is incomplete. */
function readInteger(bytes: Buffer, cursor: Cursor): number {
  return Number(readVarint(bytes, cursor));
}
