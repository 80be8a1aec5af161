import { rmSync } from 'node:fs';
import { basename } from 'node:path';
import { type BackupReport, backupOverdueAnnotation, backupReportPrefix, nodes, type VolumeRecord } from '@wherry/api';
import { writeFileAtomically } from '@wherry/basics';
import { readJsonOrWarn } from '../../host/files/record-file.ts';
import { findCompleteHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { unreportedBackupsPath } from '../../store/backups/schedule.ts';

const apiTimeoutMs = 10_000;

/** The reports that have not reached the API, as annotations for the Node. */
interface UnreportedBackups {
  version: 1;
  annotations: Record<string, string>;
}

/**
 * Reports a saved backup for the PersistentVolumes in it. A failure does not fail the backup.
 * @param overdueAt set if this host has a schedule, which will also save the volumes that move here
 */
export async function reportBackup(
  paths: ClusterPaths,
  volumes: readonly VolumeRecord[],
  report: BackupReport,
  overdueAt?: Date,
): Promise<void> {
  if (volumes.length === 0 && overdueAt === undefined) return;
  const annotations = readUnreported(paths);
  if (overdueAt !== undefined) annotations[backupOverdueAnnotation] = overdueAt.toISOString();
  for (const { path } of volumes) annotations[backupReportPrefix + basename(path)] = JSON.stringify(report);
  if (await send(paths, annotations)) return;
  const record: UnreportedBackups = { version: 1, annotations };
  await writeFileAtomically(unreportedBackupsPath(paths), JSON.stringify(record)).catch(({ message }: Error) =>
    new Progress().warn(`the report will not be repeated: ${message}`),
  );
}

/** Reports the backups that were made while the API did not work. */
export async function repeatBackupReports(paths: ClusterPaths): Promise<void> {
  await send(paths, readUnreported(paths));
}

function readUnreported(paths: ClusterPaths): Record<string, string> {
  const effect = 'the cluster may show older backups of volumes';
  return readJsonOrWarn<UnreportedBackups>(unreportedBackupsPath(paths), effect)?.annotations ?? {};
}

/** Returns false if the report must be repeated. */
async function send(paths: ClusterPaths, annotations: Record<string, string>): Promise<boolean> {
  const host = findCompleteHost(paths);
  if (host === undefined) return true;
  try {
    await using client = openHostClient(paths);
    const signal = AbortSignal.timeout(apiTimeoutMs);
    await client.resource(nodes).patch(host.nodeName, { metadata: { annotations } }, { type: 'merge', signal });
    rmSync(unreportedBackupsPath(paths), { force: true });
    return true;
  } catch (error) {
    new Progress().warn(`the backup of volumes is not yet reported to the cluster: ${(error as Error).message}`);
    return false;
  }
}
