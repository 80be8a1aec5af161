import { type FileHandle, open, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { temporaryPath } from '@wherry/basics';
import { buildInfo, describeBuild } from '@wherry/build-info';
import { snapshotStatus } from '@wherry/store/backup';
import { readHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readUpSettings } from '../../host/single-host.ts';
import { backupVersion, type BackupManifest, packBackup, snapshotEntry } from './archive.ts';
import { readHostFiles } from './host-files.ts';

export interface BackupSource {
  /** The snapshot of the store. */
  store: AsyncIterable<Uint8Array>;
  /** A path on the disk that holds the snapshot meanwhile. */
  near: string;
  now: Date;
  warn(message: string): void;
}

/** Yields a backup with the store, the keys and the settings of this control plane. */
export async function* makeBackup(paths: ClusterPaths, source: BackupSource): AsyncGenerator<Uint8Array> {
  const host = readHost(paths);
  const { entries, skipped } = readHostFiles(paths, host ?? readUpSettings(paths));
  // A tar archive needs the size of an entry before its content.
  await using snapshot = await openUnnamedFile(source.near);
  for await (const chunk of source.store) await snapshot.writeFile(chunk);
  const read = () => snapshot.createReadStream({ start: 0, autoClose: false });
  const manifest: BackupManifest = {
    version: backupVersion,
    createdAt: source.now.toISOString(),
    wherryVersion: describeBuild(await buildInfo()),
    setup: host === undefined ? 'up' : 'init',
    nodeName: host?.nodeName ?? hostname().toLowerCase(),
    folders: { config: paths.config, state: paths.state },
    revision: (await snapshotStatus(read())).revision,
  };
  const store = { name: snapshotEntry, size: (await snapshot.stat()).size, content: read() };
  yield* packBackup(manifest, [...entries, store]);
  for (const reason of skipped) source.warn(`the backup does not contain ${reason}`);
}

/** Opens a new file on the disk of `path`. It has no name, so nothing remains if the command is interrupted. */
async function openUnnamedFile(path: string): Promise<FileHandle> {
  const temporary = temporaryPath(path);
  const file = await open(temporary, 'wx+', 0o600);
  await rm(temporary);
  return file;
}
