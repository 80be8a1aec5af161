import type { PersistentVolume } from '../types/core/persistent-volume.ts';

/** Annotation of a PersistentVolume: the time of the latest backup that contains its data, in RFC 3339. */
export const lastBackupAnnotation = 'backup.wherry.io/last-time';
const fileAnnotation = 'backup.wherry.io/last-file';
const nodeAnnotation = 'backup.wherry.io/last-node';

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

export function lastBackupAnnotations({ time, file, node }: VolumeBackup): Record<string, string> {
  return { [lastBackupAnnotation]: time, [fileAnnotation]: file, [nodeAnnotation]: node };
}
