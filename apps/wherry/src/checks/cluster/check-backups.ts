import { statSync } from 'node:fs';
import { join } from 'node:path';
import { readBackupRecord, shellWord } from '@wherry/basics';
import { goneDirectoryProblem } from '@wherry/store/backup-directory';
import { makesArchives } from '../../config/backup-settings.ts';
import type { Host } from '../../config/host.ts';
import type { DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { listLocalVolumes } from '../../host/files/local-volumes.ts';
import { findCompleteHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import {
  type BackupSchedule,
  findScheduledBackups,
  isBackupRunning,
  scheduleOf,
  unusedDirectoryWarning,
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
  const { member, directory, intervalMs } = schedule;
  const hasKeys = makesArchives(schedule);
  const backups = await findScheduledBackups(directory, member, hasKeys);
  const [latest] = backups;
  const [firstDaemon] = await services.list();
  const startedMs = firstDaemon?.startedAt?.getTime();
  const times = { latestMs: latest?.atMs, startedMs, intervalMs, nowMs: now.getTime() };
  const late = isBackupRunning(paths) ? undefined : lateBackupProblem(times);
  const health: BackupHealth = {
    member,
    directory,
    hasKeys,
    count: backups.length,
    latest: latest && new Date(latest.atMs),
    sizeBytes: latest && statSync(join(directory, latest.name)).size,
    ...explain(paths, schedule, late),
    note: notesOn(paths, host, schedule).join('\n') || undefined,
  };
  return [health];
}

/** Without its data disk, a host seems to have no volumes, and empty backups would replace those that have them. */
export function missingDataProblem(paths: ClusterPaths): string | undefined {
  if (hasStateFolder(paths) || findCompleteHost(paths) === undefined || listLocalVolumes(paths).length > 0)
    return undefined;
  return `${paths.state} lacks the files of this host. Mount its disk`;
}

function notesOn(paths: ClusterPaths, host: Host, schedule: BackupSchedule): string[] {
  const notes = [unusedDirectoryWarning(paths, host)];
  if (!makesArchives(schedule)) {
    const remedy = `To add them, run: ${commandFor(paths, 'settings set backup.keys=true')}`;
    notes.push(
      `The backups in ${shellWord(schedule.directory)} have no keys, so they cannot replace a lost host. ${remedy}`,
    );
  }
  const { warnings = [] } = readBackupRecord(paths.kubeletRoot) ?? {};
  if (warnings.length > 0) notes.push(`Warnings of the latest backup: ${warnings.join('. ')}`);
  return notes.filter((note) => note !== undefined);
}

function explain(
  paths: ClusterPaths,
  schedule: BackupSchedule,
  late?: string,
): Pick<BackupHealth, 'problem' | 'remedy'> {
  const missingDisk = missingDataProblem(paths) ?? goneDirectoryProblem(schedule);
  if (missingDisk !== undefined) return { problem: missingDisk };
  const again = `run "${commandFor(paths, 'backup --scheduled')}"`;
  const failure = readBackupRecord(paths.kubeletRoot)?.failure;
  if (failure !== undefined)
    return {
      problem: `the last backup failed: ${new Date(failure.atMs).toISOString()} ${failure.message}`,
      remedy: `remove that cause, and ${again}`,
    };
  if (late === undefined) return { problem: undefined };
  return { problem: late, remedy: `${again}, which makes one or names the cause` };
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
