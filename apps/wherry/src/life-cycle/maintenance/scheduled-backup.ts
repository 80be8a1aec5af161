import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { addBackup, recordBackupError } from '@wherry/store/backup';
import { findReplacementProblems } from '../../checks/check-restart.ts';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { readStoreSnapshot } from '../../store/backups/archive.ts';
import { makeBackup } from '../../store/backups/make-backup.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { type BackupSchedule, isBackupDue, scheduleOf } from '../../store/backups/schedule.ts';
import { readStore } from '../../store/read-store.ts';

export async function backUpIfDue(paths: ClusterPaths, host: Host, print: (text: string) => void): Promise<void> {
  if (!(await isBackupDue(paths, host, new Date()))) return;
  const path = await makeScheduledBackup(paths, host, scheduleOf(paths, host)!);
  print(`backup saved at ${path}\n`);
}

/** Adds a complete backup to the folder of a schedule, and deletes the oldest ones. Returns its path. */
async function makeScheduledBackup(paths: ClusterPaths, host: Host, schedule: BackupSchedule): Promise<string> {
  const store = readStore({ pki: paths.pki, endpoints: [controlPlanesOf(host)[0]!.clientUrl] });
  const warn = (message: string): void => new Progress().warn(message);
  const content = makeBackup(paths, { store, near: join(schedule.directory, 'snapshot'), now: new Date(), warn });
  const verify = (path: string) => verifyRestorable(path, paths);
  try {
    await mkdir(schedule.directory, { recursive: true, mode: 0o700 });
    await requireWorkingKeys(paths, host);
    return await addBackup({ ...schedule, verify, readSnapshot: readStoreSnapshot }, content);
  } catch (error) {
    await recordBackupError(schedule, error);
    throw new Error(`the scheduled backup failed: ${(error as Error).message}`, { cause: error });
  }
}

/** Backups whose keys of encryption cannot decrypt them must not replace those that can. Other flags do not matter. */
async function requireWorkingKeys(paths: ClusterPaths, host: Host): Promise<void> {
  const apiserver = hostDaemon(paths, host, 'apiserver');
  const args = apiserver.args.filter((arg) => arg.startsWith('--encryption-provider-config='));
  if (args.length === 0) return;
  const [problem] = await findReplacementProblems(paths, chooseDaemonManager(paths, host), { ...apiserver, args });
  if (problem !== undefined) throw new Error(problem);
}
