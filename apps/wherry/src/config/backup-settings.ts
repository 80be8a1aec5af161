import type { Host } from './host.ts';
import type { Settings } from './settings.ts';

export type HostBackup = NonNullable<Settings['hostBackup']>;

/** Whether the scheduled backups of a host are files of `wherry backup`. Otherwise they are snapshots of the store. */
export function makesArchives(hostBackup: HostBackup | undefined): boolean {
  return hostBackup?.keys === true || hostBackup?.volumes === true;
}

/** Returns the problems of a host's new settings for backups, if they do not work together. */
export function hostBackupProblems(host: Pick<Host, 'role' | 'hostBackup'>, wanted: Settings): string[] {
  const { keys, volumes, directory, command } = wanted.hostBackup ?? {};
  const hasNewDirectory = directory !== undefined && directory !== host.hostBackup?.directory;
  if (host.role === 'worker' && !volumes && (hasNewDirectory || command !== undefined))
    return ['the backups of a worker contain only volumes, so they need backup.volumes=true'];
  if (!volumes && command === undefined) return [];
  if (host.role === 'control-plane' && !keys)
    return ['on a control plane, backup.volumes and backup.command need backup.keys=true'];
  if (wanted.cluster.backup?.interval === undefined)
    return ['the cluster has no schedule; set backup.interval on a control plane'];
  return [];
}
