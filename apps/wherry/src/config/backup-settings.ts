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
 * Makes the scheduled backups of one host complete files of `wherry backup`. They contain the keys of the cluster, so
 * this setting is stored only on the host, where no client of the API can change it.
 */
export interface HostBackup {
  keys: true;
  directory?: string | undefined;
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
  if (directory !== undefined && !/^\/[^\0\r\n]+$/.test(directory))
    problems.push(`backup.directory: ${JSON.stringify(directory)} is not an absolute path`);
  return problems;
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
