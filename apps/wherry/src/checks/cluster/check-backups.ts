import { statSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '@wherry/basics';
import { readBackupRecord } from '@wherry/host';
import { goneDirectoryProblem } from '@wherry/store/backup-directory';
import { makesArchives } from '../../config/backup-settings.ts';
import type { Host } from '../../config/host.ts';
import type { DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import type { LockHolder } from '../../host/files/host-lock.ts';
import { listLocalVolumes } from '../../host/files/local-volumes.ts';
import { findCompleteHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import {
  type BackupSchedule,
  findRunningBackup,
  findScheduledBackups,
  scheduleOf,
  unusedDirectoryWarning,
} from '../../store/backups/schedule.ts';
import { hasStateFolder } from '../files/damaged-records.ts';

/** Time for which a backup may be late, for example because the store is large. */
const graceMs = 600_000;
/** Time by which a running backup may take longer than the one before, unless the interval is shorter. */
const maxOverrunMs = 3_600_000;
/** Time after which a running backup counts as stuck, unless the interval is shorter. */
const maxRunMs = 6 * 3_600_000;

interface Activity {
  /** Time of the latest file, whose run may not have finished. */
  fileMs: number | undefined;
  running: LockHolder | undefined;
  /** Start of the daemons. */
  startedMs: number | undefined;
  nowMs: number;
}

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
  /** Warnings that do not count as problems, one on each line. */
  note?: string | undefined;
}

/** Checks the scheduled backups of this host. The list is empty if none are configured. */
export async function checkBackups(
  paths: ClusterPaths,
  services: Pick<DaemonManager, 'list'>,
  now: Date,
): Promise<BackupHealth[]> {
  const host = findCompleteHost(paths);
  const schedule = host && scheduleOf(paths, host);
  if (host === undefined || schedule === undefined) return [];
  const { member, directory } = schedule;
  const hasKeys = makesArchives(schedule);
  const backups = await findScheduledBackups(directory, member, hasKeys);
  const [latest] = backups;
  const [firstDaemon] = await services.list();
  const startedMs = firstDaemon?.startedAt?.getTime();
  const running = findRunningBackup(paths);
  const nowMs = now.getTime();
  // Times in the future come from a wrong clock.
  const fileMs = backups.find(({ atMs }) => atMs <= nowMs)?.atMs;
  const health: BackupHealth = {
    member,
    directory,
    hasKeys,
    count: backups.length,
    latest: latest && new Date(latest.atMs),
    sizeBytes: latest && statSync(join(directory, latest.name)).size,
    ...explain(paths, schedule, { fileMs, running, startedMs, nowMs }),
    note: notesOn(paths, host, schedule, running).join('\n') || undefined,
  };
  return [health];
}

/** Without its data disk, a host seems to have no volumes, and empty backups would replace those that have them. */
export function missingDataProblem(paths: ClusterPaths): string | undefined {
  if (hasStateFolder(paths) || findCompleteHost(paths) === undefined || listLocalVolumes(paths).length > 0)
    return undefined;
  return `${paths.state} lacks the files of this host. Mount its disk`;
}

function notesOn(paths: ClusterPaths, host: Host, schedule: BackupSchedule, running?: LockHolder): string[] {
  const notes = [unusedDirectoryWarning(paths, host)];
  if (!makesArchives(schedule)) {
    const remedy = `To add them, run: ${commandFor(paths, 'settings set backup.keys=true')}`;
    notes.push(
      `The backups in ${shellWord(schedule.directory)} have no keys, so they cannot replace a lost host. ${remedy}`,
    );
  }
  const { warnings = [] } = readBackupRecord(paths.kubeletRoot) ?? {};
  if (warnings.length > 0) notes.push(`Warnings of the latest backup: ${warnings.join('. ')}`);
  if (running !== undefined) notes.push(`A ${describeRun(running)}`);
  return notes.filter((note) => note !== undefined);
}

function explain(
  paths: ClusterPaths,
  schedule: BackupSchedule,
  activity: Activity,
): Pick<BackupHealth, 'problem' | 'remedy'> {
  const missingDisk = missingDataProblem(paths) ?? goneDirectoryProblem(schedule);
  if (missingDisk !== undefined) return { problem: missingDisk };
  const again = `run "${commandFor(paths, 'backup --scheduled')}"`;
  const { running } = activity;
  const late = unfinishedProblem(paths, schedule, activity);
  const failure = readBackupRecord(paths.kubeletRoot)?.failure;
  const failed = failure && `the last backup failed: ${new Date(failure.atMs).toISOString()} ${failure.message}`;
  if (running !== undefined && late !== undefined)
    return {
      problem: failed === undefined ? late : `${late}; ${failed}`,
      remedy: `wait for the running backup or restore. If it is stuck, end it with "kill ${running.pid}", and ${again}`,
    };
  if (failed !== undefined) return { problem: failed, remedy: `remove that cause, and ${again}` };
  if (late === undefined) return { problem: undefined };
  return { problem: late, remedy: `${again}, which makes one or names the cause` };
}

/** A file alone is no finished backup: its run may be stuck, or may have been killed before the owner's command. */
function unfinishedProblem(
  paths: ClusterPaths,
  { command, intervalMs }: BackupSchedule,
  { fileMs, running, startedMs, nowMs }: Activity,
): string | undefined {
  const { succeededAtMs, movedBackupMs, failure } = readBackupRecord(paths.kubeletRoot) ?? {};
  const finishedMs = failure?.isPartial ? failure.atMs : succeededAtMs;
  const times = { startedMs, intervalMs, nowMs };
  if (running !== undefined) {
    if (nowMs - running.sinceMs > Math.min(intervalMs, maxRunMs) + graceMs) return `a ${describeRun(running)}`;
    return lateBackupProblem({
      ...times,
      latestMs: finishedMs ?? fileMs,
      overrunMs: Math.min(intervalMs, maxOverrunMs),
    });
  }
  if (command !== undefined && fileMs !== undefined && (finishedMs ?? 0) < fileMs)
    return `the latest backup is saved, but ${command} has not finished for it`;
  const savedMs = Math.max(fileMs ?? 0, movedBackupMs ?? 0);
  return lateBackupProblem({ ...times, latestMs: Math.min(savedMs, finishedMs ?? savedMs) });
}

function describeRun({ sinceMs }: LockHolder): string {
  return `backup or a restore of volumes has been running since ${new Date(sinceMs).toISOString()}`;
}

/** Returns an error if a backup is overdue. After a start of the daemons, the host has some minutes to catch up. */
export function lateBackupProblem(times: {
  latestMs: number | undefined;
  startedMs: number | undefined;
  intervalMs: number;
  nowMs: number;
  /** Additional time for a backup that is running. */
  overrunMs?: number;
}): string | undefined {
  const { latestMs, startedMs, intervalMs, nowMs, overrunMs = 0 } = times;
  const sinceMs = latestMs || (startedMs ?? nowMs);
  const dueMs = Math.max(sinceMs + intervalMs, startedMs ?? nowMs);
  if (nowMs <= dueMs + graceMs + overrunMs) return undefined;
  return `no backup since ${new Date(sinceMs).toISOString()}, but one is due every ${Math.round(intervalMs / 60_000)} minutes`;
}
