import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The file is in the kubelet's root directory. `wherry` writes it, and the kubelet serves it as metrics. */
export const backupRecordName = 'scheduled-backup.json';

/** The outcome of the scheduled backups of a host. A backup has succeeded when the owner's command has too. */
export interface BackupRecord {
  version: 1;
  succeededAtMs?: number | undefined;
  /** The time of the latest backup, if the owner's command has taken its file out of the directory. */
  movedBackupMs?: number | undefined;
  /** The failure of the last attempt. With `isPartial`, the file is saved and copied, but lacks volumes. */
  failure?: { atMs: number; message: string; isPartial?: boolean } | undefined;
  /** The first warnings of the latest backup. */
  warnings?: string[];
  /** The first failures of its post hooks. */
  postFailures?: string[];
  /** Whether a version that records its backup directory has written this record. */
  knowsDirectory?: boolean;
}

/** A damaged record counts as missing, because the next backup writes it again. */
export function readBackupRecord(folder: string): BackupRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(join(folder, backupRecordName), 'utf8')) as BackupRecord | null;
    return record?.version === 1 ? record : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
