import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { VolumeRecord } from '@wherry/api';
import { flushFolder, leavingFreeSpace, runProgram } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import {
  describeVolume,
  isClaimDirectory,
  isMountedAnywhere,
  listLocalVolumes,
  recordRestoredVolume,
} from '../../host/files/local-volumes.ts';
import { mountPoints, realPathOf } from '../../host/files/mounts.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { readEntries, verifyBackup, volumeEntry } from '../../store/backups/archive.ts';
import { lockBackups } from '../../store/backups/schedule.ts';
import { unpackVolume } from '../../store/backups/volume-tar.ts';
import { ofClaim } from './choose-volumes.ts';

const diskTimeoutMs = 3_600_000;

/** A directory of this host, and the entry of the backup that it gets. */
interface Target extends VolumeRecord {
  entry: string;
}

/**
 * Restores the volumes in a backup to their directories. With `claim`, the data goes to the current volume of that
 * claim, which may have been created again. Nothing is changed until the file and all directories are checked.
 */
export async function restoreVolumes(
  paths: ClusterPaths,
  file: string,
  { claim, overwrite }: { claim?: string | undefined; overwrite: boolean },
): Promise<void> {
  if (!existsSync(file)) throw new CliError(`there is no file ${file}`);
  const { volumes } = await verifyBackup(file);
  if (volumes === undefined) throw new CliError(`${file} contains no volumes`);
  const current = listLocalVolumes(paths).findLast((volume) => volume.claim === claim);
  const targets = ofClaim(volumes, claim, file).map((volume) => ({
    ...(current ?? volume),
    entry: volumeEntry(volume),
  }));
  await unpackAll(paths, file, targets, overwrite);
}

/** Restores the volumes of a verified backup on a host without a cluster, which may have newer data from before a reset. */
export async function restoreMissingVolumes(
  paths: ClusterPaths,
  file: string,
  volumes: readonly VolumeRecord[],
): Promise<void> {
  const targets: Target[] = [];
  for (const volume of volumes) {
    if (hasData(volume.path)) new Progress().warn(`${describeVolume(volume)} has data, and stays as it is`);
    else targets.push({ ...volume, entry: volumeEntry(volume) });
  }
  if (targets.length > 0) await unpackAll(paths, file, targets, false);
}

async function unpackAll(paths: ClusterPaths, file: string, targets: Target[], overwrite: boolean): Promise<void> {
  using _lock = await lockBackups(paths);
  failOnProblems(targets.flatMap((target) => targetProblems(target, overwrite)));
  for await (const { name, content } of readEntries(file)) {
    const target = targets.find(({ entry }) => entry === name);
    if (target === undefined) continue;
    await new Progress().step(describeVolume(target), () => replaceDirectory(target, content, overwrite));
    recordRestoredVolume(paths, { path: target.path, claim: target.claim }, targets.indexOf(target));
  }
}

function targetProblems(target: Target, overwrite: boolean): string[] {
  if (!isClaimDirectory(target.path)) return [`${JSON.stringify(target.path)} is not the directory of a volume`];
  const [path, name] = [realPathOf(target.path), describeVolume(target)];
  if (path === undefined) return [];
  if (mountPoints().some((mount) => `${mount}/`.startsWith(`${path}/`)))
    return [`a file system is mounted in ${name}; unmount it first`];
  if (isMountedAnywhere(path)) return [`${name} is in use; stop its pods first`];
  return hasData(path) && !overwrite ? [`${name} has data; use --overwrite to replace it`] : [];
}

/** The data appears at once and completely, because a pod that waits for the directory starts as soon as it exists. */
async function replaceDirectory(
  target: Target,
  archive: AsyncIterable<Uint8Array>,
  overwrite: boolean,
): Promise<string | void> {
  const path = realPathOf(target.path) ?? target.path;
  // The name is fixed, so that the next attempt removes the files of an interrupted one.
  const staging = `${path}.restoring`;
  const data = join(staging, 'data');
  const removeStaging = () =>
    runProgram('rm', ['-rf', '--one-file-system', '--', staging], { timeoutMs: diskTimeoutMs });
  await removeStaging();
  // The folder of the volumes is private, but the one around it is not.
  mkdirSync(dirname(dirname(path)), { recursive: true });
  mkdirSync(data, { recursive: true, mode: 0o700 });
  try {
    await unpackVolume(data, leavingFreeSpace(dirname(path), archive));
    await runProgram('sync', ['--file-system', staging], { timeoutMs: diskTimeoutMs });
    // A pod may have started in the meantime.
    failOnProblems(targetProblems(target, overwrite));
    const kept = hasData(path) ? `${path}.before-restore-${Date.now()}` : undefined;
    if (kept !== undefined) renameSync(path, kept);
    renameSync(data, path);
    await flushFolder(dirname(path));
    return kept && `the old data is kept at ${kept}`;
  } finally {
    await removeStaging();
  }
}

function hasData(path: string): boolean {
  return existsSync(path) && readdirSync(path).length > 0;
}
