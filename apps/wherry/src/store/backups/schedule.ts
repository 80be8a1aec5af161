import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseDuration, shellWord } from '@wherry/basics';
import { backupRecordName, readBackupRecord } from '@wherry/host';
import { type BackupDirectory, directoryRecordName, goneDirectoryProblem } from '@wherry/store/backup-directory';
import { findBackupsOfMember } from '@wherry/store/backup-files';
import { isRotating } from '../../certs/rotation/stages.ts';
import { type HostBackup, makesArchives } from '../../config/backup-settings.ts';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { healthProblem } from '../../daemons/managers/health.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { findLockHolder, isFileLocked, lockFile, type LockHolder } from '../../host/files/host-lock.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { isBackupFile } from './backup-head.ts';

const defaultRetention = 5;
const retryMs = 60_000;
const slowRetryMs = 900_000;

/** The backups that `wherry maintain` makes. */
export interface BackupSchedule extends HostBackup, BackupDirectory {
  member: string;
  directory: string;
  intervalMs: number;
  retention: number;
}

/**
 * Returns the schedule of a host, if it has one. `maintain` runs as root without limits, so the cluster's settings give
 * only the interval and the retention: never the content, the directory or the command.
 */
export function scheduleOf(
  paths: ClusterPaths,
  { role, nodeName, cluster, hostBackup }: Host,
): BackupSchedule | undefined {
  const { interval = '', retention = defaultRetention } = cluster.backup ?? {};
  const intervalMs = parseDuration(interval);
  if (intervalMs === undefined) return undefined;
  if (role === 'worker' && !hostBackup?.volumes) return undefined;
  return {
    ...hostBackup,
    member: nodeName,
    ...backupDirectoryOf(paths, { hostBackup }),
    intervalMs,
    retention,
  };
}

export function backupDirectoryOf(paths: ClusterPaths, { hostBackup }: Pick<Host, 'hostBackup'>): BackupDirectory {
  return { directory: hostBackup?.directory ?? join(paths.state, 'backups'), dataDirectory: paths.kubeletRoot };
}

/** Returns a warning if the cluster's settings name a directory, and the owner has chosen none on this control plane. */
export function unusedDirectoryWarning(paths: ClusterPaths, host: Host): string | undefined {
  const proposed = host.cluster.backup?.directory;
  if (proposed === undefined || host.role === 'worker' || host.hostBackup?.directory !== undefined) return undefined;
  const { directory } = backupDirectoryOf(paths, host);
  if (resolve(proposed) === directory) return undefined;
  const command = commandFor(paths, `settings set ${shellWord(`backup.directory=${proposed}`)}`);
  return `This host writes its backups to ${shellWord(directory)}, but the cluster's settings name another directory. If you chose that one, run: ${command}`;
}

/** Whether a backup may take hours. */
export function isSlow({ volumes, command }: HostBackup): boolean {
  return volumes === true || command !== undefined;
}

/** Keeps scheduled backups and restores of volumes from running at the same time. */
export function lockBackups(paths: ClusterPaths): Promise<Disposable> {
  return lockFile(lockPath(paths), 'the backups or volumes of this host');
}

/** Returns the file that exists while the cluster has not received the report of a backup of volumes. */
export function unreportedBackupsPath(paths: ClusterPaths): string {
  return join(paths.kubeletRoot, 'unreported-backups.json');
}

export function hasUnreportedBackups(paths: ClusterPaths): boolean {
  return existsSync(unreportedBackupsPath(paths));
}

/** Returns a time before which no backup is due, unless the schedule or one of `backupInputs` changes. */
export async function nextBackupMs(paths: ClusterPaths, host: Host, now: Date): Promise<number> {
  const schedule = scheduleOf(paths, host);
  if (schedule === undefined) return Infinity;
  if (isBackupRunning(paths) || goneDirectoryProblem(schedule) !== undefined) return now.getTime();
  return (await planBackup(paths, schedule, now.getTime())).atMs;
}

export function backupInputs(paths: ClusterPaths, host: Host): string[] {
  const schedule = scheduleOf(paths, host);
  if (schedule === undefined) return [];
  const records = [backupRecordName, directoryRecordName].map((name) => join(paths.kubeletRoot, name));
  return [schedule.directory, paths.pki, ...records];
}

export function isBackupRunning(paths: ClusterPaths): boolean {
  return isFileLocked(lockPath(paths));
}

/** Returns the process that makes a scheduled backup or restores volumes. */
export function findRunningBackup(paths: ClusterPaths): LockHolder | undefined {
  return findLockHolder(lockPath(paths));
}

export async function isBackupDue(paths: ClusterPaths, host: Host, now: Date): Promise<boolean> {
  return (await findDueBackup(paths, host, now)) !== undefined;
}

/**
 * Returns the schedule if a backup is due and can be made. If only the command after the latest one has failed or was
 * interrupted, `existing` is that backup: new ones would soon replace all older ones.
 */
export async function findDueBackup(
  paths: ClusterPaths,
  host: Host,
  now: Date,
): Promise<{ schedule: BackupSchedule; existing?: string } | undefined> {
  const schedule = scheduleOf(paths, host);
  if (schedule === undefined || isBackupRunning(paths)) return undefined;
  const nowMs = now.getTime();
  const { failure } = readBackupRecord(paths.kubeletRoot) ?? {};
  const pauseMs = isSlow(schedule) ? Math.min(slowRetryMs, schedule.intervalMs) : retryMs;
  if (Math.abs(nowMs - (failure?.atMs ?? 0)) < pauseMs) return undefined;
  // The attempt fails, and so the metric reports the directory.
  if (goneDirectoryProblem(schedule) !== undefined) return { schedule };
  const { atMs, existing } = await planBackup(paths, schedule, nowMs);
  if (atMs > nowMs) return undefined;
  if (existing !== undefined) return { schedule, existing };
  if (host.role === 'worker') return { schedule };
  for (const { url } of controlPlanesOf(host))
    if ((await healthProblem({ url, path: '/readyz' })) === undefined) return { schedule };
  return undefined;
}

/** Returns the scheduled backups of a member in one of the two formats, the newest first. */
export async function findScheduledBackups(
  directory: string,
  member: string,
  areArchives: boolean,
): Promise<{ name: string; atMs: number }[]> {
  const found = [];
  // A disk that has died answers with an error. The next backup reports that.
  const names = unlessFailing(['ENOENT', 'ENOTDIR', 'EIO', 'ESTALE', 'ENODEV', 'ENOTCONN', 'EHOSTDOWN'], () =>
    readdirSync(directory),
  );
  for (const backup of findBackupsOfMember(member, names ?? []))
    if ((await isBackupFile(join(directory, backup.name))) === areArchives) found.push(backup);
  return found;
}

async function planBackup(
  paths: ClusterPaths,
  schedule: BackupSchedule,
  nowMs: number,
): Promise<{ atMs: number; existing?: string }> {
  const { directory, member, intervalMs, command } = schedule;
  const { failure, succeededAtMs = 0, movedBackupMs } = readBackupRecord(paths.kubeletRoot) ?? {};
  // Backups that are older than the authority on this host may belong to an earlier cluster, or have its old keys. A
  // rotation changes the file several times, and only the last change counts.
  const setUpMs = isRotating(paths) ? 0 : changedMs(join(paths.pki, 'ca.crt'));
  const backups = await findScheduledBackups(directory, member, makesArchives(schedule));
  // File names have whole seconds. Times in the future come from a wrong clock, and are ignored.
  const isAfterSetUp = (atMs: number): boolean => atMs + 1_000 > setUpMs || setUpMs > nowMs;
  const moved = movedBackupMs === undefined ? [] : [{ name: undefined, atMs: movedBackupMs }];
  const made = [...backups, ...moved].sort((a, b) => b.atMs - a.atMs);
  const latest = made.find(({ atMs }) => atMs <= nowMs && isAfterSetUp(atMs));
  if (latest === undefined || latest.atMs + intervalMs <= nowMs) return { atMs: nowMs };
  const regular = { atMs: latest.atMs + intervalMs };
  // One volume must not make the host save and copy all others over and over.
  if (failure?.isPartial && failure.atMs >= latest.atMs) return regular;
  if (command !== undefined && latest.name !== undefined && succeededAtMs < latest.atMs)
    return { atMs: nowMs, existing: join(directory, latest.name) };
  return failure === undefined ? regular : { atMs: nowMs };
}

function lockPath(paths: ClusterPaths): string {
  return join(paths.run, 'backup.lock');
}

function changedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
