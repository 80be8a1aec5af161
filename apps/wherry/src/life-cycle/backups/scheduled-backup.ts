import { mkdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import {
  type BackupRecord,
  backupRecordName,
  checkOnlyRootCanWrite,
  type ProgramError,
  readBackupRecord,
  runProgram,
  writeFileAtomically,
} from '@wherry/basics';
import { addBackup, identifyCluster } from '@wherry/store/backup';
import { findReplacementProblems } from '../../checks/check-restart.ts';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { readAuthority, readStoreSnapshot, verifyBackup } from '../../store/backups/archive.ts';
import { makeBackup, makeVolumeBackup } from '../../store/backups/make-backup.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { type BackupSchedule, lockBackups } from '../../store/backups/schedule.ts';
import { readStore } from '../../store/read-store.ts';
import { bytesReservedForPods, chooseVolumes } from './choose-volumes.ts';

const commandTimeoutMs = 4 * 3_600_000;
const maxDetailLength = 500;

/**
 * Makes a scheduled backup, runs the owner's command for it, and records the outcome. Returns the path of the backup.
 * @param existing a backup for which only the command is left to do
 */
export async function runScheduledBackup(
  paths: ClusterPaths,
  host: Host,
  schedule: BackupSchedule,
  existing?: string,
): Promise<string> {
  using _lock = await lockBackups(paths);
  try {
    const path = existing ?? (await addToDirectory(paths, host, schedule));
    if (schedule.command !== undefined) await runCommand(schedule.command, path);
    await record(paths, { version: 1, succeededAtMs: Date.now() });
    return path;
  } catch (error) {
    const { message } = error as Error;
    await record(paths, { version: 1, ...readBackupRecord(paths.kubeletRoot), failure: { atMs: Date.now(), message } });
    throw new Error(`the scheduled backup failed: ${message}`, { cause: error });
  }
}

/** Adds a backup to the directory of a schedule, and deletes the oldest ones. */
async function addToDirectory(paths: ClusterPaths, host: Host, schedule: BackupSchedule): Promise<string> {
  const { directory } = schedule;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const volumes = schedule.volumes ? chooseVolumes(paths, directory) : [];
  const source = { volumes, now: new Date(), warn };
  const rotation = { ...schedule, reservedBytes: volumes.length > 0 ? bytesReservedForPods(paths, directory) : 0 };
  const [plane] = controlPlanesOf(host);
  if (plane === undefined)
    return addBackup({ ...rotation, verify: verifyBackup, identify: readAuthority }, makeVolumeBackup(paths, source));
  await requireWorkingKeys(paths, host);
  const store = readStore({ pki: paths.pki, endpoints: [plane.clientUrl] });
  const verify = (path: string) => verifyRestorable(path, paths);
  const identify = (path: string) => identifyCluster(readStoreSnapshot(path));
  return addBackup(
    { ...rotation, verify, identify },
    makeBackup(paths, { ...source, store, near: join(directory, 'snapshot') }),
  );
}

async function runCommand(command: string, backup: string): Promise<void> {
  await checkOnlyRootCanWrite(command);
  // Services of systemd have no HOME, in which restic and rclone look for their files.
  const options = { timeoutMs: commandTimeoutMs, cwd: '/', env: { HOME: homedir() } };
  await runProgram(command, [backup], options).catch(({ detail }: ProgramError) => {
    throw new Error(
      `the file is saved, but ${command} failed: ${detail.slice(-maxDetailLength).replaceAll(/\p{C}+/gu, ' ')}`,
    );
  });
}

async function record({ kubeletRoot }: ClusterPaths, outcome: BackupRecord): Promise<void> {
  await writeFileAtomically(join(kubeletRoot, backupRecordName), JSON.stringify(outcome)).catch(({ message }: Error) =>
    warn(`the outcome of the backup was not recorded: ${message}`),
  );
}

function warn(message: string): void {
  new Progress().warn(message);
}

/** Backups whose keys of encryption cannot decrypt them must not replace those that can. Other flags do not matter. */
async function requireWorkingKeys(paths: ClusterPaths, host: Host): Promise<void> {
  const apiserver = hostDaemon(paths, host, 'apiserver');
  const args = apiserver.args.filter((arg) => arg.startsWith('--encryption-provider-config='));
  if (args.length === 0) return;
  const [problem] = await findReplacementProblems(paths, chooseDaemonManager(paths, host), { ...apiserver, args });
  if (problem !== undefined) throw new Error(problem);
}
