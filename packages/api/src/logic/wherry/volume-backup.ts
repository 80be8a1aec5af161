import type { Node } from '../../types/core/node.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';

/** Annotation of a PersistentVolume: the time of the latest backup that contains its data, in RFC 3339. */
export const lastBackupAnnotation = 'backup.wherry.io/last-time';
const fileAnnotation = 'backup.wherry.io/last-file';
const nodeAnnotation = 'backup.wherry.io/last-node';
/** Annotation of a PersistentVolume: the node that made its latest scheduled backup. An owner who wants none empties it. */
export const scheduledByAnnotation = 'backup.wherry.io/scheduled-by';
/** Annotation of a Node: the time at which its next scheduled backup of volumes is overdue, in RFC 3339. */
export const backupOverdueAnnotation = 'backup.wherry.io/overdue-time';

/**
 * A node may not change PersistentVolumes. So it annotates its Node with a `BackupReport` in JSON, under this prefix
 * and the name of the volume. The controller-manager copies the report to the volume, and removes it from the Node.
 */
export const backupReportPrefix = 'saved.backup.wherry.io/';

export interface BackupReport {
  /** The time at which the backup began, in RFC 3339. */
  readonly time: string;
  /** The path at which the node has saved the backup. */
  readonly file: string;
}

export interface VolumeBackup extends BackupReport {
  readonly node: string;
}

export function lastBackupTimeOf({ metadata }: PersistentVolume): string | undefined {
  return metadata.annotations?.[lastBackupAnnotation];
}

export function lastBackupOf(volume: PersistentVolume): VolumeBackup | undefined {
  const time = lastBackupTimeOf(volume);
  const { [fileAnnotation]: file, [nodeAnnotation]: node } = volume.metadata.annotations ?? {};
  return time && file && node ? { time, file, node } : undefined;
}

/** @param volume the volume before this backup, whose schedule a manual backup must not hide */
export function lastBackupAnnotations(backup: VolumeBackup, volume?: PersistentVolume): Record<string, string> {
  const { time, file, node } = backup;
  const scheduledBy = isScheduled(backup) ? node : volume && scheduledBackupNodeOf(volume);
  return {
    [lastBackupAnnotation]: time,
    [fileAnnotation]: file,
    [nodeAnnotation]: node,
    ...(scheduledBy && { [scheduledByAnnotation]: scheduledBy }),
  };
}

/** Whether a volume has had scheduled backups on another node, and gets none on this one. */
export function losesBackupsOn(volume: PersistentVolume, { metadata }: Node, nowMs: number): boolean {
  const scheduledBy = scheduledBackupNodeOf(volume);
  const hasSchedule = Date.parse(metadata.annotations?.[backupOverdueAnnotation] ?? '') > nowMs;
  return Boolean(scheduledBy) && scheduledBy !== metadata.name && !hasSchedule;
}

/** Version 0.4.0 has recorded only the latest backup. */
function scheduledBackupNodeOf(volume: PersistentVolume): string | undefined {
  const last = lastBackupOf(volume);
  return volume.metadata.annotations?.[scheduledByAnnotation] ?? (last && isScheduled(last) ? last.node : undefined);
}

function isScheduled({ file }: VolumeBackup): boolean {
  return /\/wherry-[^/]+-\d{8}T\d{6}Z\.backup$/.test(file);
}
