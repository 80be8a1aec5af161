import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parseDuration } from '@wherry/basics';
import { backupErrorFileName, findBackupsOfMember } from '@wherry/store/backup-files';
import type { DaemonState, DaemonManager } from '../daemon-managers/daemon-manager.ts';
import { readFileIfExists } from '../host/proc.ts';

/** Time for which a backup may be late, for example because the store is large. */
const graceMs = 600_000;

export interface BackupHealth {
  member: string;
  directory: string;
  count: number;
  /** Time of the latest backup. */
  latest?: Date | undefined;
  sizeBytes?: number | undefined;
  problem?: string | undefined;
}

/** Checks the scheduled backups of this host's apiservers. The list is empty if none are configured. */
export async function checkBackups(services: Pick<DaemonManager, 'list'>, now: Date): Promise<BackupHealth[]> {
  return (await services.list()).flatMap((service) => checkMember(service, now) ?? []);
}

function checkMember({ command, startedAt }: DaemonState, now: Date): BackupHealth | undefined {
  const flag = (name: string): string | undefined =>
    command.findLast((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
  const intervalMs = parseDuration(flag('backup-interval') ?? '0') ?? 0;
  const [member, directory] = [flag('etcd-name'), flag('backup-dir')];
  if (intervalMs === 0 || member === undefined || directory === undefined) return undefined;
  const backups = findBackupsOfMember(member, namesIn(directory));
  const [latest] = backups;
  const error = readFileIfExists(join(directory, backupErrorFileName(member)))?.trim();
  const times = { latestMs: latest?.atMs, startedMs: startedAt?.getTime(), intervalMs, nowMs: now.getTime() };
  return {
    member,
    directory,
    count: backups.length,
    ...(latest === undefined
      ? {}
      : { latest: new Date(latest.atMs), sizeBytes: statSync(join(directory, latest.name)).size }),
    problem: error === undefined ? lateBackupProblem(times) : `the last backup failed: ${error}`,
  };
}

/** Returns an error if a backup is overdue. The time in which the apiserver was stopped does not count. */
export function lateBackupProblem(times: {
  latestMs: number | undefined;
  startedMs: number | undefined;
  intervalMs: number;
  nowMs: number;
}): string | undefined {
  const { latestMs, startedMs, intervalMs, nowMs } = times;
  const sinceMs = Math.max(latestMs ?? 0, startedMs ?? nowMs);
  if (nowMs - sinceMs <= intervalMs + graceMs) return undefined;
  return `no backup since ${new Date(sinceMs).toISOString()}, but one is due every ${Math.round(intervalMs / 60_000)} minutes`;
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
