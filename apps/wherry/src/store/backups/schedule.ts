import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseDuration } from '@wherry/basics';
import { backupErrorFileName, delayUntilNextBackup, findBackupsOfMember } from '@wherry/store/backup-files';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { healthProblem } from '../../daemons/managers/health.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { isBackupFile } from './backup-head.ts';

const defaultRetention = 5;
const retryMs = 60_000;

/** The complete backups that `wherry maintain` makes. Those without keys are the work of the apiserver. */
export interface BackupSchedule {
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
  return { member: nodeName, directory: hostBackup.directory ?? join(paths.state, 'backups'), intervalMs, retention };
}

/** Whether a complete backup is due, and the apiserver is ready for it. */
export async function isBackupDue(paths: ClusterPaths, host: Host, now: Date): Promise<boolean> {
  const [schedule, [plane]] = [scheduleOf(paths, host), controlPlanesOf(host)];
  if (schedule === undefined || plane === undefined) return false;
  const { directory, member, intervalMs } = schedule;
  const nowMs = now.getTime();
  // Backups that are older than the authority on this host may belong to an earlier cluster.
  const setUpMs = changedMs(join(paths.pki, 'ca.crt'));
  const backups = (await findScheduledBackups(directory, member, true)).filter(
    ({ atMs }) => atMs + 1_000 > setUpMs || setUpMs > nowMs,
  );
  if (delayUntilNextBackup(backups, intervalMs, nowMs) > 0) return false;
  if (Math.abs(nowMs - changedMs(join(directory, backupErrorFileName(member)))) < retryMs) return false;
  return (await healthProblem({ url: plane.url, path: '/readyz' })) === undefined;
}

/** Returns the scheduled backups of a member with or without keys, the newest first. */
export async function findScheduledBackups(
  directory: string,
  member: string,
  hasKeys: boolean,
): Promise<{ name: string; atMs: number }[]> {
  const found = [];
  const isFolder = statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true;
  for (const backup of findBackupsOfMember(member, isFolder ? readdirSync(directory) : []))
    if ((await isBackupFile(join(directory, backup.name))) === hasKeys) found.push(backup);
  return found;
}

function changedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
