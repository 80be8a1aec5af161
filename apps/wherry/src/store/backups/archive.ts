import { createHash } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { basename } from 'node:path';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline as pipe } from 'node:stream/promises';
import type { VolumeRecord } from '@wherry/api';
import { CliError } from '@wherry/command-line';
import { extract, pack } from 'tar-stream';
import { manifestEntry, isBackupFile } from './backup-head.ts';

/*
 * A backup is a tar archive of regular files, in this order:
 *
 *   wherry-backup.json  the BackupManifest
 *   config/PATH         the configuration folder of the host: keys, certificates, kubeconfigs and settings
 *   files/PATH          files outside that folder that flags of the daemons name, by their absolute paths
 *   store.snapshot      the store, as "wherry etcd snapshot save" writes it
 *   volumes/NAME/NUMBER the parts of a tar archive of each volume. They have one checksum, under the name volumes/NAME
 *   SHA256SUMS          the checksums of all other entries, as sha256sum prints them
 *
 * A file with volumes has version 2, and all others have version 1. A file of volumes alone has no config/, files/ and
 * store.snapshot.
 *
 * Readers ignore unknown entries and fields. A change that an older program would misread needs a new version.
 */
const newestVersion = 2;
export const snapshotEntry = 'store.snapshot';
const checksumsEntry = 'SHA256SUMS';
const partBytes = 8 * 1024 * 1024;
const maxTextBytes = 4 * 1024 * 1024;

export interface BackupManifest {
  version: number;
  createdAt: string;
  wherryVersion: string;
  /** The command that set up the host. Older backups of `up` have only config/settings.json, and no config/host.json. */
  setup: 'init' | 'up';
  nodeName: string;
  /** The folders of the host, to which paths in the settings and kubeconfigs may refer. */
  folders: { config: string; state: string };
  /** The revision of the store, if the file contains it. */
  revision?: number;
  /** In a file without the store, a hash of the cluster's authority. It tells the files of different clusters apart. */
  authority?: string | undefined;
  volumes?: VolumeRecord[];
  /** The volumes that could not be saved. */
  omitted?: OmittedVolume[];
}

export interface OmittedVolume extends VolumeRecord {
  /** The rest of a sentence whose subject is the volume. */
  problem: string;
}

export interface BackupEntry {
  name: string;
  /** The size of a volume is not known in advance, so it is stored in parts. */
  size?: number;
  content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
}

export function volumeEntry({ path }: VolumeRecord): string {
  return `volumes/${basename(path)}`;
}

/** Returns the bytes of a backup. All entries get the mode 600, so that they stay private when tar extracts them. */
export function packBackup(manifest: BackupManifest, entries: readonly BackupEntry[]): AsyncIterable<Uint8Array> {
  const archive = pack();
  const header = { mode: 0o600, mtime: new Date(manifest.createdAt) };
  const fill = async (): Promise<void> => {
    let checksums = '';
    for (const { name, size, content } of [
      textEntry(manifestEntry, `${JSON.stringify(manifest, null, 2)}\n`),
      ...entries,
    ]) {
      const hash = createHash('sha256');
      const hashing = async function* (): AsyncGenerator<Uint8Array> {
        for await (const chunk of content) {
          hash.update(chunk);
          yield chunk;
        }
      };
      const parts = size === undefined ? inParts(name, hashing()) : [{ name, size, content: hashing() }];
      for await (const { content: bytes, ...part } of parts) await pipe(bytes, archive.entry({ ...header, ...part }));
      checksums += `${hash.digest('hex')}  ${name}\n`;
    }
    archive.entry({ ...header, name: checksumsEntry }, checksums);
    archive.finalize();
  };
  fill().catch((error: unknown) => archive.destroy(error as Error));
  return archive as AsyncIterable<Uint8Array>;
}

/**
 * Verifies a whole backup, and returns its manifest.
 * @throws {CliError} if it is damaged or has a newer version
 */
export async function verifyBackup(path: string): Promise<BackupManifest> {
  let manifest: BackupManifest | undefined;
  let expected: string | undefined;
  let found = '';
  try {
    for await (const { name, content } of readEntries(path)) {
      const isText = name === manifestEntry || name === checksumsEntry;
      const { checksum, text } = await digest(content, isText);
      if (name === manifestEntry) manifest = parseManifest(path, text);
      if (name === checksumsEntry) expected = text;
      else found += `${checksum}  ${name}\n`;
    }
    if (manifest === undefined || expected === undefined) throw new Error('it is incomplete');
    if (found !== expected) throw new Error('a checksum is wrong');
    return manifest;
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(`the backup ${path} is damaged: ${(error as Error).message}`);
  }
}

/** Yields the snapshot of the store in a backup. */
export async function* readStoreSnapshot(path: string): AsyncGenerator<Uint8Array> {
  for await (const { name, content } of readEntries(path)) if (name === snapshotEntry) return yield* content;
  throw new CliError(`the backup ${path} has no ${snapshotEntry}`);
}

/** Returns the entries of a backup that are files of the host, by their names. */
export async function readBackupFiles(path: string): Promise<Map<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for await (const { name, content } of readEntries(path)) {
    if (/^(config|files)\//.test(name)) files.set(name, await buffer(content));
    else if (name.startsWith('volumes/')) break;
  }
  return files;
}

/** Returns the manifest of a backup, without verifying the file. */
export async function readManifest(path: string): Promise<BackupManifest | undefined> {
  for await (const { name, content } of readEntries(path))
    if (name === manifestEntry) return parseManifest(path, (await digest(content, true)).text);
  return undefined;
}

/** Yields the entries of a backup, with the parts of a volume as one. The caller reads all of a content, or none. */
export async function* readEntries(path: string): AsyncGenerator<{ name: string; content: AsyncIterable<Uint8Array> }> {
  const archive = extract();
  // An error of either stream destroys the archive, and its iterator throws it.
  pipeline(createReadStream(path), archive, () => undefined);
  const entries = archive[Symbol.asyncIterator]();
  try {
    let next = await entries.next();
    const nextName = () => (next.done ? undefined : next.value.header.name.replace(/^(volumes\/[^/]+)\/\d+$/, '$1'));
    const read = async function* (name: string): AsyncGenerator<Uint8Array> {
      for (; nextName() === name; next = await entries.next()) yield* next.value as AsyncIterable<Uint8Array>;
    };
    for (let name = nextName(); name !== undefined; name = nextName()) {
      yield { name, content: read(name) };
      for await (const _unread of read(name));
    }
  } finally {
    archive.destroy();
  }
}

async function* inParts(name: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Required<BackupEntry>> {
  let count = 0;
  const newPart = () => ({
    name: `${name}/${String(count++).padStart(8, '0')}`,
    size: 0,
    mtime: new Date(0),
    content: [] as Uint8Array[],
  });
  let part = newPart();
  for await (let rest of chunks) {
    while (rest.length > 0) {
      if (part.size === partBytes) {
        yield part;
        part = newPart();
      }
      // Parts have a fixed size and time, so that the same data gives the same bytes.
      const piece = rest.subarray(0, partBytes - part.size);
      part.content.push(piece);
      part.size += piece.length;
      rest = rest.subarray(piece.length);
    }
  }
  yield part;
}

async function digest(
  content: AsyncIterable<Uint8Array>,
  isText: boolean,
): Promise<{ checksum: string; text: string }> {
  const hash = createHash('sha256');
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of content) {
    hash.update(chunk);
    if (!isText) continue;
    bytes += chunk.length;
    if (bytes > maxTextBytes) throw new Error('its manifest or its list of checksums is too large');
    chunks.push(chunk);
  }
  return { checksum: hash.digest('hex'), text: Buffer.concat(chunks).toString() };
}

function parseManifest(path: string, text: string): BackupManifest {
  const manifest = JSON.parse(text) as BackupManifest;
  if (manifest.version > newestVersion)
    throw new CliError(
      `the backup ${path} has version ${manifest.version}, but this program reads only versions up to ${newestVersion}; use a newer version of Wherry`,
    );
  return manifest;
}

function textEntry(name: string, text: string): BackupEntry {
  const bytes = Buffer.from(text);
  return { name, size: bytes.length, content: [bytes] };
}

/** Returns a function that reads a snapshot. The file may also be one of "wherry backup", which is verified first. */
export async function openSnapshot(path: string): Promise<() => AsyncIterable<Uint8Array>> {
  // A pipe cannot be read twice, and only a snapshot can be verified in one pass.
  if (!statSync(path).isFile() || !(await isBackupFile(path))) return () => createReadStream(path);
  await verifyBackup(path);
  return () => readStoreSnapshot(path);
}
