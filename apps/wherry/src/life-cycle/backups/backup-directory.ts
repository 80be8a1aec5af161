import { mkdir } from 'node:fs/promises';
import { readBackupRecord } from '@wherry/host';
import { expectBackupDirectory, goneDirectoryProblem, prepareBackupDirectory } from '@wherry/store/backup-directory';
import type { Host } from '../../config/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { backupDirectoryOf } from '../../store/backups/schedule.ts';
import { writeBackupRecord } from './write-record.ts';

/** Returns the directory of the scheduled backups. @throws {Error} with the remedy if it is gone */
export async function openBackupDirectory(paths: ClusterPaths, host: Host): Promise<string> {
  const place = backupDirectoryOf(paths, host);
  const record = readBackupRecord(paths.kubeletRoot);
  // Version 0.3.0 did not record its directory.
  if (record?.succeededAtMs !== undefined && !record.knowsDirectory) {
    if (host.hostBackup?.directory !== undefined) expectBackupDirectory(place);
    await writeBackupRecord(paths, record);
  }
  prepareBackupDirectory(place);
  return place.directory;
}

/** Returns a directory that may receive keys. The owner may have chosen a less private one for backups without keys. */
export async function openDirectoryForKeys(paths: ClusterPaths, host: Host): Promise<string> {
  if (host.hostBackup?.keys || host.hostBackup?.directory === undefined) return openBackupDirectory(paths, host);
  const { directory } = backupDirectoryOf(paths, {});
  await mkdir(directory, { recursive: true, mode: 0o700 });
  return directory;
}

/** A restored host has the directory of the lost one in its settings, but may lack the disk. */
export function inheritBackupDirectory(paths: ClusterPaths, host: Host): void {
  if (host.hostBackup?.directory === undefined) return;
  const place = backupDirectoryOf(paths, host);
  expectBackupDirectory(place);
  const problem = goneDirectoryProblem(place);
  if (problem !== undefined) new Progress().warn(problem);
}
