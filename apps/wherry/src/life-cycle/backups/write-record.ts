import { join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { type BackupRecord, backupRecordName, readBackupRecord } from '@wherry/host';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';

/** Changes fields of the outcome of scheduled backups. A failure only gives a warning, so that it hides no other. */
export async function writeBackupRecord({ kubeletRoot }: ClusterPaths, change: Partial<BackupRecord>): Promise<void> {
  const record: BackupRecord = { version: 1, ...readBackupRecord(kubeletRoot), ...change, knowsDirectory: true };
  await writeFileAtomically(join(kubeletRoot, backupRecordName), JSON.stringify(record)).catch(({ message }: Error) =>
    new Progress().warn(`the outcome of the backup was not recorded: ${message}`),
  );
}
