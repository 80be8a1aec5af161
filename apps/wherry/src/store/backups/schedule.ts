import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseDuration, readBackupRecord } from '@wherry/basics';
import { type BackupDirectory, goneDirectoryProblem } from '@wherry/store/backup-directory';
import { findBackupsOfMember } from '@wherry/store/backup-files';
import { isRotating } from '../../certs/rotation/stages.ts';
import type { HostBackup } from '../../config/backup-settings.ts';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { healthProblem } from '../../daemons/managers/health.ts';
import { unlessFailing } from '../../host/expected-errors.ts';
import { isFileLocked, lockFile } from '../../host/files/host-lock.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isBackupFile } from './backup-head.ts';

const defaultRetention = 5;
const retryMs = 60_000;
const slowRetryMs = 900_000;

/** The complete backups that `wherry maintain` makes. Those without keys are the work of the apiserver. */
export interface BackupSchedule extends HostBackup, BackupDirectory {
  member: string;
  directory: string;
  intervalMs: number;
  retention: number;
}

/** Returns the schedule of a host's complete backups, if it has one. The cluster's settings never choose the folder. */
export function scheduleOf(paths: ClusterPaths, { nodeName, cluster, hostBackup }: Host): BackupSchedule | undefined {
  const { interval = '', retention = defaultRetention } = cluster.backup ?? {};
  const intervalMs = parseDuration(interval);
  if (hostBackup === undefined || intervalMs === undefined) return undefined;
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

/** Whether a backup may take hours. */
export function isSlow({ volumes, command }: HostBackup): boolean {
  return volumes === true || command !== undefined;
}

/** Keeps scheduled backups and restores of volumes from running at the same time. */
export function lockBackups(paths: ClusterPaths): Promise<Disposable> {
  return lockFile(lockPath(paths), 'the backups or volumes of this host');
}

export function isBackupRunning(paths: ClusterPaths): boolean {
  return isFileLocked(lockPath(paths));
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
  const { directory, member, intervalMs, command } = schedule;
  const nowMs = now.getTime();
  const { failure, succeededAtMs = 0 } = readBackupRecord(paths.kubeletRoot) ?? {};
  const pauseMs = isSlow(schedule) ? Math.min(slowRetryMs, intervalMs) : retryMs;
  if (Math.abs(nowMs - (failure?.atMs ?? 0)) < pauseMs) return undefined;
  // The attempt fails, and so the metric reports the directory.
  if (goneDirectoryProblem(schedule) !== undefined) return { schedule };
  // Backups that are older than the authority on this host may belong to an earlier cluster, or have its old keys. A
  // rotation changes the file several times, and only the last change counts.
  const setUpMs = isRotating(paths) ? 0 : changedMs(join(paths.pki, 'ca.crt'));
  const latest = (await findScheduledBackups(directory, member, true)).find(
    ({ atMs }) => atMs <= nowMs && (atMs + 1_000 > setUpMs || setUpMs > nowMs),
  );
  if (latest !== undefined && latest.atMs + intervalMs > nowMs) {
    // One volume must not make the host save and copy all others over and over.
    if (failure?.isPartial && failure.atMs >= latest.atMs) return undefined;
    if (command !== undefined && succeededAtMs < latest.atMs)
      return { schedule, existing: join(directory, latest.name) };
    if (failure === undefined) return undefined;
  }
  const [plane] = controlPlanesOf(host);
  const problem = plane && (await healthProblem({ url: plane.url, path: '/readyz' }));
  return problem === undefined ? { schedule } : undefined;
}

/** Returns the scheduled backups of a member with or without keys, the newest first. */
export async function findScheduledBackups(
  directory: string,
  member: string,
  hasKeys: boolean,
): Promise<{ name: string; atMs: number }[]> {
  const found = [];
  // A disk that has died answers with an error. The next backup reports that.
  const names = unlessFailing(['ENOENT', 'ENOTDIR', 'EIO', 'ESTALE', 'ENODEV', 'ENOTCONN', 'EHOSTDOWN'], () =>
    readdirSync(directory),
  );
  for (const backup of findBackupsOfMember(member, names ?? []))
    if ((await isBackupFile(join(directory, backup.name))) === hasKeys) found.push(backup);
  return found;
}

function lockPath(paths: ClusterPaths): string {
  return join(paths.run, 'backup.lock');
}

function changedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
