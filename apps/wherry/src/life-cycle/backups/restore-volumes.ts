import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { VolumeRecord } from '@wherry/api';
import { flushFolder, runProgram, shellWord } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { isMountedAnywhere, leavingFreeSpace } from '@wherry/host';
import { unpackVolume } from '@wherry/host/volume-tar';
import { missingDataProblem } from '../../checks/cluster/check-backups.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import {
  describeVolume,
  isClaimDirectory,
  recordFolder,
  recordRestoredVolume,
} from '../../host/files/local-volumes.ts';
import { isExportedVolume } from '../../host/files/exported-volumes.ts';
import { isLink, mountPoints, realPathOf } from '../../host/files/mounts.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { type BackupManifest, readEntries, verifyBackup, volumeEntry } from '../../store/backups/archive.ts';
import { lockBackups } from '../../store/backups/schedule.ts';
import { placeVolumes, type Target } from './place-volumes.ts';

const diskTimeoutMs = 3_600_000;

/**
 * Restores the volumes in a backup to their directories. With `claim`, the data goes to the current volume of that
 * claim, which may have been created again. Nothing is changed until the file and all directories are checked.
 * A volume that fails afterwards does not stop the others.
 */
export async function restoreVolumes(
  paths: ClusterPaths,
  file: string,
  { claim, overwrite }: { claim?: string | undefined; overwrite: boolean },
): Promise<void> {
  if (!existsSync(file)) throw new CliError(`there is no file ${file}`);
  const manifest = await verifyBackup(file);
  warnOfOmitted(manifest);
  if (manifest.volumes === undefined) throw new CliError(`${file} contains no volumes`);
  const problem = missingDataProblem(paths);
  if (problem !== undefined) new Progress().warn(`${problem} and run this command again, unless the disk is new`);
  failOnProblems(await unpackAll(paths, file, await placeVolumes(paths, manifest, claim), overwrite));
}

/**
 * Restores the volumes of a verified backup on a host without a cluster, which may have newer data from before a reset.
 * @returns a message for each volume that has failed
 */
export async function restoreMissingVolumes(
  paths: ClusterPaths,
  file: string,
  volumes: readonly VolumeRecord[],
): Promise<string[]> {
  const targets: Target[] = [];
  for (const volume of volumes) {
    if (hasData(volume.path)) new Progress().warn(`${describeVolume(volume)} has data, and stays as it is`);
    else targets.push({ ...volume, entry: volumeEntry(volume) });
  }
  return targets.length === 0 ? [] : await unpackAll(paths, file, targets, false);
}

export function warnOfOmitted({ omitted = [] }: BackupManifest): void {
  for (const volume of omitted)
    new Progress().warn(`this backup lacks ${describeVolume(volume)}; restore it from an earlier one`);
}

/** Returns a message for each volume that has failed. */
async function unpackAll(paths: ClusterPaths, file: string, targets: Target[], overwrite: boolean): Promise<string[]> {
  using _lock = await lockBackups(paths);
  failOnProblems(targets.flatMap((target) => targetProblems(target, overwrite)));
  const failures: string[] = [];
  const waiting = new Map(targets.map((target) => [target.entry, target]));
  while (waiting.size > 0) {
    const countBefore = waiting.size;
    for await (const { name, content } of readEntries(file)) {
      const target = waiting.get(name);
      if (target === undefined) continue;
      waiting.delete(name);
      // With its record, a volume that fails counts as missing, so scheduled backups keep its last copy.
      recordRestoredVolume(paths, { path: target.path, claim: target.claim }, targets.indexOf(target));
      try {
        await new Progress().step(describeVolume(target), () => replaceDirectory(paths, target, content, overwrite));
      } catch (error) {
        failures.push(
          `${describeVolume(target)} was not restored: ${(error as Error).message}${retryAdvice(paths, file, target, overwrite)}`,
        );
        // The reader cannot go on from the middle of an entry, so the file is opened again.
        break;
      }
    }
    if (waiting.size === countBefore) return [...failures, `${file} lacks ${[...waiting.keys()].join(', ')}`];
  }
  return failures;
}

function retryAdvice(paths: ClusterPaths, file: string, { claim }: Target, overwrite: boolean): string {
  if (claim === '') return '';
  const args = `restore --claim=${shellWord(claim)}${overwrite ? ' --overwrite' : ''} ${shellWord(file)}`;
  return `. To try it again, run: ${commandFor(paths, args)}`;
}

function targetProblems(target: Target, overwrite: boolean): string[] {
  if (!isClaimDirectory(target.path)) return [`${JSON.stringify(target.path)} is not the directory of a volume`];
  // Root on any node can create a link in the export.
  if (isExportedVolume(target.path) && isLink(target.path)) return [`${target.path} is a link; remove it first`];
  const path = realPathOf(target.path);
  const name = describeVolume(target);
  if (path === undefined) return [];
  if (mountPoints().some((mount) => `${mount}/`.startsWith(`${path}/`)))
    return [`a file system is mounted in ${name}; unmount it first`];
  if (isMountedAnywhere(path)) return [`${name} is in use; stop its pods first`];
  return hasData(path) && !overwrite ? [`${name} has data; use --overwrite to replace it`] : [];
}

/** The data appears at once and completely, because a pod that waits for the directory starts as soon as it exists. */
async function replaceDirectory(
  paths: ClusterPaths,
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
    const warn = (problem: string) => new Progress().warn(`files in ${describeVolume(target)} ${problem}`);
    await unpackVolume(data, leavingFreeSpace(dirname(path), archive), warn);
    await runProgram('sync', ['--file-system', staging], { timeoutMs: diskTimeoutMs });
    // A pod may have started in the meantime.
    failOnProblems(targetProblems(target, overwrite));
    const kept = hasData(path) ? `${path}.before-restore-${Date.now()}` : undefined;
    if (kept !== undefined) {
      recordFolder(paths, { path: kept, claim: target.claim });
      renameSync(path, kept);
    }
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
