import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import type { VolumeRecord } from '@wherry/api';
import { temporaryPath } from '@wherry/basics';
import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { CliError } from '@wherry/command-line';
import { leavingFreeSpace } from '@wherry/host';
import { packVolume } from '@wherry/host/volume-tar';
import { snapshotStatus, startsLikeSnapshot } from '@wherry/store/backup';
import { filesInFlags } from '../../config/extra-args.ts';
import type { Host } from '../../config/host.ts';
import { extraArgsOf } from '../../config/settings.ts';
import { setupOf } from '../../config/setup.ts';
import { upSettingsFile, encodeUpSettings } from '../../config/stored-host.ts';
import { describeVolume } from '../../host/files/local-volumes.ts';
import { mountPoints, realPathOf } from '../../host/files/mounts.ts';
import { readHost, readJoinedHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import {
  type BackupManifest,
  type OmittedVolume,
  packBackup,
  snapshotEntry,
  volumeEntry,
  type BackupEntry,
} from './archive.ts';
import { startsLikeBackup } from './backup-head.ts';

const maxFileBytes = 4 * 1024 * 1024;
/** Links to folders are followed, so the depth needs a limit. */
const maxDepth = 4;

/** The hooks of pods in one attempt to write a backup. `before` and `after` throw if a volume cannot be trusted. */
export interface HookAttempt {
  /** All volumes, in the order in which they must be read. */
  readonly order: readonly VolumeRecord[];
  hasHooks(volume: VolumeRecord): boolean;
  before(volume: VolumeRecord): Promise<void>;
  after(volume: VolumeRecord): Promise<void>;
}

export interface VolumeSelection {
  volumes?: VolumeRecord[];
  omitted?: OmittedVolume[];
  /** Receives the number of bytes that have been read of each volume, by its path. */
  readBytes?: Map<string, number>;
  hooks?: HookAttempt;
}

export interface VolumeSource extends VolumeSelection {
  now: Date;
  warn(message: string): void;
}

export interface BackupSource extends VolumeSource {
  /** The snapshot of the store. */
  store: AsyncIterable<Uint8Array>;
  /** A path on the disk that holds the snapshot meanwhile. */
  near: string;
}

/** Yields a backup with the store, the keys and the settings of this control plane, and with the given volumes. */
export async function* makeBackup(paths: ClusterPaths, source: BackupSource): AsyncGenerator<Uint8Array> {
  const { entries, skipped } = readHostFiles(paths, readHost(paths));
  // A tar archive needs the size of an entry before its content.
  await using snapshot = await openUnnamedFile(source.near);
  for await (const chunk of leavingFreeSpace(dirname(source.near), source.store)) await snapshot.writeFile(chunk);
  const read = () => snapshot.createReadStream({ start: 0, autoClose: false });
  const manifest = { ...(await manifestOf(paths, source)), revision: (await snapshotStatus(read())).revision };
  const store = { name: snapshotEntry, size: (await snapshot.stat()).size, content: read() };
  yield* packBackup(manifest, [...entries, store, ...volumeEntries(source)]);
  for (const reason of skipped) source.warn(`the backup does not contain ${reason}`);
}

/** Yields a backup with volumes alone. */
export async function* makeVolumeBackup(paths: ClusterPaths, source: VolumeSource): AsyncGenerator<Uint8Array> {
  const certificate = readFileIfExists(join(paths.pki, 'ca.crt'));
  const authority = certificate && hash('sha256', certificate);
  yield* packBackup({ ...(await manifestOf(paths, source)), authority }, volumeEntries(source));
}

async function manifestOf(
  paths: ClusterPaths,
  { volumes = [], omitted = [], now }: VolumeSource,
): Promise<BackupManifest> {
  const host = readJoinedHost(paths);
  return {
    ...(volumes.length === 0 ? { version: 1 } : { version: 2, volumes }),
    ...(omitted.length === 0 ? {} : { omitted }),
    createdAt: now.toISOString(),
    wherryVersion: describeBuild(await buildInfo()),
    setup: host === undefined ? 'up' : 'init',
    nodeName: host?.nodeName ?? hostname().toLowerCase(),
    folders: { config: paths.config, state: paths.state },
  };
}

function volumeEntries(source: VolumeSource): BackupEntry[] {
  const volumes = source.hooks?.order ?? source.volumes ?? [];
  return volumes.map((volume) => ({ name: volumeEntry(volume), content: readVolume(volume, source) }));
}

async function* readVolume(volume: VolumeRecord, source: VolumeSource): AsyncGenerator<Uint8Array> {
  const name = describeVolume(volume);
  const folder = `${realPathOf(volume.path)}/`;
  if (mountPoints().some((mount) => mount.startsWith(folder)))
    source.warn(`the backup does not contain other file systems that are mounted in ${name}`);
  const warn = (problem: string): void => {
    // A database goes on writing its own files after a hook has made a dump.
    const isExpected = problem.startsWith('changed during') && source.hooks?.hasHooks(volume);
    if (!isExpected) source.warn(`files in ${name} ${problem}`);
  };
  await source.hooks?.before(volume);
  let bytes = 0;
  for await (const chunk of packVolume(volume.path, warn)) {
    bytes += chunk.length;
    source.readBytes?.set(volume.path, bytes);
    yield chunk;
  }
  await source.hooks?.after(volume);
}

/** Opens a new file on the disk of `path`. It has no name, so nothing remains if the command is interrupted. */
async function openUnnamedFile(path: string): Promise<FileHandle> {
  const temporary = temporaryPath(path);
  const file = await open(temporary, 'wx+', 0o600);
  await rm(temporary);
  return file;
}

export interface HostFiles {
  entries: BackupEntry[];
  /** The paths in the configuration folder that the backup does not contain, each with the reason. */
  skipped: string[];
}

/**
 * Reads the configuration folder of a host, and the files that the flags of its daemons name.
 * @throws {CliError} if a file that a flag names cannot be read
 */
function readHostFiles(paths: ClusterPaths, host: Host | undefined): HostFiles {
  const files: HostFiles = { entries: [], skipped: [] };
  addFolder(files, paths, paths.config, 0);
  if (host === undefined) return files;
  if (setupOf(host).command === 'up') {
    // Without this entry, version 0.3.0 would restore the cluster with the default settings.
    const settings = entryOf(`config/${upSettingsFile}`, Buffer.from(JSON.stringify(encodeUpSettings(host))));
    files.entries = [...files.entries.filter(({ name }) => name !== settings.name), settings];
  }
  const names = new Set(files.entries.map(({ name }) => name));
  for (const flag of filesInFlags(Object.values(extraArgsOf(host)).flat())) {
    const path = resolve(flag.path);
    const name = path.startsWith(`${paths.config}/`) ? configEntryName(paths, path) : `files${path}`;
    if (names.has(name)) continue;
    names.add(name);
    try {
      files.entries.push(entryOf(name, readFileSync(path)));
    } catch (error) {
      throw new CliError(`the file of --${flag.name} cannot be read: ${(error as Error).message}`);
    }
  }
  return files;
}

function addFolder(files: HostFiles, paths: ClusterPaths, folder: string, depth: number): void {
  for (const name of readdirSync(folder).sort()) {
    const path = join(folder, name);
    // With --home, these folders are inside the configuration folder.
    if ([paths.state, paths.run, paths.log].includes(path)) continue;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) {
      if (depth < maxDepth) addFolder(files, paths, path, depth + 1);
      else files.skipped.push(`${path}: it is nested too deeply`);
    } else if (!stats?.isFile()) files.skipped.push(`${path}: it is not a regular file`);
    else if (stats.size > maxFileBytes) files.skipped.push(`${path}: it is too large for a configuration file`);
    else {
      const bytes = readFileSync(path);
      // An earlier backup may contain values that have been deleted or encrypted since.
      if (startsLikeBackup(bytes) || startsLikeSnapshot(bytes)) files.skipped.push(`${path}: it is a backup`);
      else files.entries.push(entryOf(configEntryName(paths, path), bytes));
    }
  }
}

function configEntryName(paths: ClusterPaths, path: string): string {
  return `config/${relative(paths.config, path)}`;
}

function entryOf(name: string, bytes: Buffer): BackupEntry {
  return { name, size: bytes.length, content: [bytes] };
}
