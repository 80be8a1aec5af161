import { resolve } from 'node:path';
import { parseDuration } from '@wherry/basics';
import type { ExtraArg } from './extra-args.ts';

/** Scheduled backups of the store, which every control plane makes. */
export interface BackupConfiguration {
  /** Duration in Go's format, such as `12h`. If it is not set, there are no scheduled backups. */
  interval?: string | undefined;
  /** Number of backups to keep on each host. */
  retention?: number | undefined;
  directory?: string | undefined;
}

/**
 * Makes the scheduled backups of one host files of `wherry backup`. They contain keys or the data of volumes, and the
 * command runs as root. So these settings are stored only on the host, where no client of the API can change them.
 */
export interface HostBackup {
  /** Always set on a control plane, and never on a worker. */
  keys?: true | undefined;
  volumes?: true | undefined;
  directory?: string | undefined;
  /** A program that runs after each backup, with the path of the file as its argument. */
  command?: string | undefined;
}

const minIntervalMs = 60_000;
const maxRetention = 1000;

export function backupProblems({ interval, retention, directory }: BackupConfiguration): string[] {
  const problems: string[] = [];
  if (interval === undefined && (retention !== undefined || directory !== undefined))
    problems.push('backup.interval is missing; set it to a duration, such as 12h');
  if (interval !== undefined && !((parseDuration(interval) ?? 0) >= minIntervalMs))
    problems.push(`backup.interval: ${JSON.stringify(interval)} is not a duration of at least 1m, such as 12h`);
  if (retention !== undefined && !(Number.isInteger(retention) && retention >= 1 && retention <= maxRetention))
    problems.push(`backup.retention: ${retention} is not a number from 1 to ${maxRetention}`);
  return [...problems, ...pathProblems('directory', directory)];
}

export function hostBackupProblems(hostBackup: HostBackup, isWorker: boolean, interval: string | undefined): string[] {
  const { keys, volumes, directory, command } = hostBackup;
  if (isWorker && !volumes) return ['the backups of a worker contain only volumes, so they need backup.volumes=true'];
  if (!isWorker && !keys) return ['on a control plane, backup.volumes and backup.command need backup.keys=true'];
  if (interval === undefined && (volumes || command !== undefined))
    return ['the cluster has no schedule; set backup.interval on a control plane'];
  return [...pathProblems('command', command), ...(isWorker ? pathProblems('directory', directory) : [])];
}

function pathProblems(name: string, path: string | undefined): string[] {
  return path === undefined || /^\/[^\0\r\n]+$/.test(path)
    ? []
    : [`backup.${name}: ${JSON.stringify(path)} is not an absolute path`];
}

/**
 * Returns the flags of the apiserver for scheduled backups without keys. A host that makes complete backups needs them
 * only for a directory that the cluster names and the host has not chosen.
 */
export function backupArgs(
  backup: BackupConfiguration | undefined,
  hostBackup: HostBackup | undefined,
  defaultDirectory: string,
): ExtraArg[] {
  if (backup?.interval === undefined) return [];
  const complete = hostBackup && resolve(hostBackup.directory ?? defaultDirectory);
  if (complete !== undefined && resolve(backup.directory ?? complete) === complete) return [];
  const { interval, retention, directory = defaultDirectory } = backup;
  return [
    { name: 'backup-dir', value: directory },
    { name: 'backup-interval', value: interval },
    ...(retention === undefined ? [] : [{ name: 'backup-retention', value: String(retention) }]),
  ];
}
