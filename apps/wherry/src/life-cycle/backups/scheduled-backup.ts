import { createReadStream, existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { VolumeRecord } from '@wherry/api';
import { type ProgramError, runProgram } from '@wherry/basics';
import { checkOnlyRootCanWrite, readBackupRecord } from '@wherry/host';
import { addBackup, identifyCluster, snapshotStatus } from '@wherry/store/backup';
import { findBackupsOfMember } from '@wherry/store/backup-files';
import { findReplacementProblems } from '../../checks/check-restart.ts';
import { missingDataProblem } from '../../checks/cluster/check-backups.ts';
import { makesArchives } from '../../config/backup-settings.ts';
import { controlPlanesOf, type Host } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { listDepartedVolumes, listLocalVolumes } from '../../host/files/local-volumes.ts';
import { Progress } from '../../host/progress.ts';
import { readManifest, readStoreSnapshot, verifyBackup } from '../../store/backups/archive.ts';
import { makeBackup, makeVolumeBackup, type VolumeSource } from '../../store/backups/make-backup.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { type BackupSchedule, findScheduledBackups, lockBackups } from '../../store/backups/schedule.ts';
import { readStore } from '../../store/read-store.ts';
import { openBackupDirectory } from './backup-directory.ts';
import { bytesReservedForPods, chooseVolumes } from './choose-volumes.ts';
import { describeFailures, omittingFailedVolumes } from './omit-volumes.ts';
import { reportBackup } from './report-backup.ts';
import { warnOfUncoveredVolumes } from './uncovered-volumes.ts';
import { VolumeHooks } from './volume-hooks.ts';
import { writeBackupRecord } from './write-record.ts';

const commandTimeoutMs = 4 * 3_600_000;
const maxDetailLength = 500;
const maxRecordedWarnings = 5;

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
  let isPartial = false;
  try {
    const hooks = new VolumeHooks(paths);
    const path = existing ?? (await save(paths, host, schedule, hooks));
    if (existing === undefined)
      await writeBackupRecord(paths, { postFailures: hooks.postFailures.slice(0, maxRecordedWarnings) });
    // The command may move the file away.
    const manifest = makesArchives(schedule) ? await readManifest(path) : undefined;
    if (schedule.command !== undefined) await runCommand(schedule.command, path);
    const [moved] = existsSync(path) ? [] : findBackupsOfMember(schedule.member, [basename(path)]);
    await writeBackupRecord(paths, { movedBackupMs: moved?.atMs });
    const outcome = existing === undefined ? hooks : readBackupRecord(paths.kubeletRoot);
    const failures = describeFailures(manifest?.omitted ?? [], outcome?.postFailures ?? []);
    isPartial = failures !== '';
    if (isPartial) throw new Error(`everything else is saved, but ${failures}`);
    await writeBackupRecord(paths, { succeededAtMs: Date.now(), failure: undefined });
    return path;
  } catch (error) {
    const { message } = error as Error;
    await writeBackupRecord(paths, { failure: { atMs: Date.now(), message, isPartial } });
    throw new Error(`the scheduled backup failed: ${message}`, { cause: error });
  }
}

async function save(paths: ClusterPaths, host: Host, schedule: BackupSchedule, hooks: VolumeHooks): Promise<string> {
  const problem = missingDataProblem(paths);
  if (problem !== undefined) throw new Error(problem);
  const directory = await openBackupDirectory(paths, host);
  if (!makesArchives(schedule)) return addSnapshot(paths, host, schedule);
  if (schedule.volumes) await warnOfUncoveredVolumes(paths, new Progress());
  const volumes = schedule.volumes ? chooseVolumes(paths, directory) : [];
  return omittingFailedVolumes(paths, { volumes, hasStore: host.role !== 'worker', hooks }, async (selection) => {
    const warnings: string[] = [];
    const source = { ...selection, now: new Date(), warn: (message: string) => warnings.push(message) };
    const path = await addArchive(paths, host, schedule, source);
    for (const warning of warnings) new Progress().warn(warning);
    await writeBackupRecord(paths, { warnings: warnings.slice(0, maxRecordedWarnings) });
    const overdueAt = schedule.volumes ? new Date(Date.now() + 2 * schedule.intervalMs) : undefined;
    await reportBackup(paths, selection.volumes, { time: source.now.toISOString(), file: path }, overdueAt);
    return path;
  });
}

/** Adds a snapshot of the store, which has no keys, to the directory of a schedule, and deletes expired ones. */
function addSnapshot(paths: ClusterPaths, host: Host, schedule: BackupSchedule): Promise<string> {
  const verify = (path: string) => snapshotStatus(createReadStream(path));
  const identify = (path: string) => identifyCluster(createReadStream(path));
  return addBackup({ ...schedule, verify, identify }, readOwnStore(paths, host));
}

function readOwnStore({ pki }: ClusterPaths, host: Host): AsyncIterable<Uint8Array> {
  return readStore({ pki, endpoints: controlPlanesOf(host).map(({ clientUrl }) => clientUrl) });
}

/** Adds a file of `wherry backup` to the directory of a schedule, and deletes expired ones. */
async function addArchive(
  paths: ClusterPaths,
  host: Host,
  schedule: BackupSchedule,
  source: Required<VolumeSource>,
): Promise<string> {
  const { directory } = schedule;
  const reservedBytes = source.volumes.length > 0 ? bytesReservedForPods(paths, directory) : 0;
  // Without backup.volumes, a missing volume is not among the omitted ones.
  const missing = listLocalVolumes(paths).filter(({ path }) => !existsSync(path));
  const needed = await findLastCopies(schedule, [...source.omitted, ...missing, ...listDepartedVolumes(paths)]);
  const rotation = { ...schedule, reservedBytes, needed };
  if (host.role === 'worker') {
    const readAuthority = async (path: string) => (await readManifest(path))?.authority;
    return addBackup({ ...rotation, verify: verifyBackup, identify: readAuthority }, makeVolumeBackup(paths, source));
  }
  await requireWorkingKeys(paths, host);
  const store = readOwnStore(paths, host);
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

/** Returns the name of the newest backup of each volume. */
async function findLastCopies({ directory, member }: BackupSchedule, volumes: VolumeRecord[]): Promise<string[]> {
  const names: string[] = [];
  const seen = new Set<string>();
  const wanted = new Set(volumes.map(({ path }) => path));
  for (const { name } of await findScheduledBackups(directory, member, true)) {
    if (wanted.size === 0) break;
    const manifest = await readManifest(join(directory, name)).catch(({ message }: Error) =>
      new Progress().warn(`the backup ${name} cannot be read: ${message}`),
    );
    for (const { path } of manifest?.volumes ?? []) {
      // A missing export stands for all shared volumes in it.
      if (wanted.has(path) || (wanted.has(dirname(path)) && !seen.has(path))) names.push(name);
      seen.add(path);
      wanted.delete(path);
    }
  }
  return names;
}

/** Backups whose keys of encryption cannot decrypt them must not replace those that can. Other flags do not matter. */
async function requireWorkingKeys(paths: ClusterPaths, host: Host): Promise<void> {
  const apiserver = hostDaemon(paths, host, 'apiserver');
  const args = apiserver.args.filter((arg) => arg.startsWith('--encryption-provider-config='));
  if (args.length === 0) return;
  const [problem] = await findReplacementProblems(paths, chooseDaemonManager(paths, host), { ...apiserver, args });
  if (problem !== undefined) throw new Error(problem);
}
