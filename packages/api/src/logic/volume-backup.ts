import type { PersistentVolume } from '../types/core/persistent-volume.ts';

/** Annotation of a PersistentVolume: the time of the latest backup that contains its data, in RFC 3339. */
export const lastBackupAnnotation = 'backup.wherry.io/last-time';

export function lastBackupTimeOf({ metadata }: PersistentVolume): string | undefined {
  return metadata.annotations?.[lastBackupAnnotation];
}
