import { statSync } from 'node:fs';
import { join } from 'node:path';
import { parseDuration, readBackupRecord, shellWord } from '@wherry/basics';
import { goneDirectoryProblem } from '@wherry/store/backup-directory';
import { backupErrorFileName } from '@wherry/store/backup-files';
import type { DaemonState, DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { listLocalVolumes } from '../../host/files/local-volumes.ts';
import { apiserverDataFolder } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import { findCompleteHost } from '../../host/single-host.ts';
import {
  type BackupSchedule,
  findScheduledBackups,
  isBackupRunning,
  scheduleOf,
} from '../../store/backups/schedule.ts';
import { hasStateFolder } from '../files/damaged-records.ts';

/** Time for which a backup may be late, for example because the store is large. */
const graceMs = 600_000;

export interface BackupHealth {
  member: string;
  directory: string;
  /** Whether the backups are complete files of `wherry backup`. */
  hasKeys: boolean;
  count: number;
  /** Time of the latest backup. */
  latest?: Date | undefined;
  sizeBytes?: number | undefined;
  problem?: string | undefined;
  /** The next step, unless the problem names it. */
  remedy?: string | undefined;
  /** A warning that does not count as a problem. */
  note?: string | undefined;
}

type Schedule = Omit<BackupSchedule, 'retention'> & Pick<BackupHealth, 'hasKeys'> & Pick<DaemonState, 'startedAt'>;

/** Checks the scheduled backups of this host. The list is empty if none are configured. */
export async function checkBackups(
  paths: ClusterPaths,
  services: Pick<DaemonManager, 'list'>,
  now: Date,
): Promise<BackupHealth[]> {
  const daemons = await services.list();
  const host = findCompleteHost(paths);
  const complete = host && scheduleOf(paths, host);
  const schedules = daemons.flatMap((daemon) => scheduleInFlags(paths, daemon) ?? []);
  if (complete !== undefined) schedules.unshift({ ...complete, hasKeys: true, startedAt: daemons[0]?.startedAt });
  const results = await Promise.all(schedules.map((schedule) => checkSchedule(paths, schedule, now)));
  const remedy = complete ? '' : ` To add them, run: ${commandFor(paths, 'settings set backup.keys=true')}`;
  const noteFor = ({ directory }: BackupHealth): string =>
    `The backups in ${shellWord(directory)} have no keys, so they cannot replace a lost host.${remedy}`;
  return results.map((result) => (result.hasKeys ? result : { ...result, note: noteFor(result) }));
}

/** Without its data disk, a host seems to have no volumes, and empty backups would replace those that have them. */
export function missingDataProblem(paths: ClusterPaths): string | undefined {
  if (hasStateFolder(paths) || findCompleteHost(paths) === undefined || listLocalVolumes(paths).length > 0)
    return undefined;
  return `${paths.state} lacks the files of this host. Mount its disk`;
}

function scheduleInFlags(paths: ClusterPaths, { name: daemon, command, startedAt }: DaemonState): Schedule | undefined {
  const flag = (name: string): string | undefined =>
    command.findLast((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
  const intervalMs = parseDuration(flag('backup-interval') ?? '0') ?? 0;
  const member = flag('etcd-name');
  const directory = flag('backup-dir');
  if (intervalMs === 0 || member === undefined || directory === undefined) return undefined;
  const dataDirectory = apiserverDataFolder(paths, { name: daemon });
  return { member, directory, dataDirectory, intervalMs, startedAt, hasKeys: false };
}

function lastError(paths: ClusterPaths, { hasKeys, directory, member }: Schedule): string | undefined {
  if (!hasKeys) return readFileIfExists(join(directory, backupErrorFileName(member)))?.trim();
  const failure = readBackupRecord(paths.kubeletRoot)?.failure;
  return failure && `${new Date(failure.atMs).toISOString()} ${failure.message}`;
}

async function checkSchedule(paths: ClusterPaths, schedule: Schedule, now: Date): Promise<BackupHealth> {
  const { member, directory, intervalMs, startedAt, hasKeys } = schedule;
  const backups = await findScheduledBackups(directory, member, hasKeys);
  const [latest] = backups;
  const warnings = hasKeys ? readBackupRecord(paths.kubeletRoot)?.warnings : undefined;
  const times = { latestMs: latest?.atMs, startedMs: startedAt?.getTime(), intervalMs, nowMs: now.getTime() };
  const late = isBackupRunning(paths) ? undefined : lateBackupProblem(times);
  return {
    member,
    directory,
    hasKeys,
    count: backups.length,
    ...(latest === undefined
      ? {}
      : { latest: new Date(latest.atMs), sizeBytes: statSync(join(directory, latest.name)).size }),
    ...explain(paths, schedule, late),
    note: warnings?.length ? `Warnings of the latest backup: ${warnings.join('. ')}` : undefined,
  };
}

function explain(paths: ClusterPaths, schedule: Schedule, late?: string): Pick<BackupHealth, 'problem' | 'remedy'> {
  const missingDisk = missingDataProblem(paths) ?? goneDirectoryProblem(schedule);
  if (missingDisk !== undefined) return { problem: missingDisk };
  const error = lastError(paths, schedule);
  const problem = error === undefined ? late : `the last backup failed: ${error}`;
  if (problem === undefined) return { problem };
  if (!schedule.hasKeys)
    return {
      problem,
      remedy: 'remove the cause that the log of the apiserver names; it tries again within five minutes',
    };
  const again = `run "${commandFor(paths, 'backup --scheduled')}"`;
  return {
    problem,
    remedy: error === undefined ? `${again}, which makes one or names the cause` : `remove that cause, and ${again}`,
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
