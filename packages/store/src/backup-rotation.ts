import { createHash } from 'node:crypto';
import { readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { flushFolder } from '@wherry/basics';
import { leavingFreeSpace } from '@wherry/host';
import { backupErrorFileName, backupFileName, findBackupsOfMember, findExpiredBackups } from './backup-files.ts';
import { readOldestValue } from './disk/snapshot.ts';

/** The scheduled backups of one member, in one format. */
export interface BackupRotation {
  readonly directory: string;
  readonly member: string;
  /** The number of backups to keep. */
  readonly retention: number;
  readonly intervalMs: number;
  /** The names of backups that stay beyond the retention. */
  readonly needed?: readonly string[];
  /** Additional space to leave on the disk. */
  readonly reservedBytes?: number;
  /** Rejects if a file is damaged. */
  verify(path: string): Promise<unknown>;
  /** Returns a text that all backups of one cluster share. Rejects for a file that is damaged or in another format. */
  identify(path: string): Promise<string | undefined>;
}

/**
 * Writes and verifies a backup, and then deletes expired ones of the same member, cluster and format. The directory
 * must exist. Returns the path of the backup.
 */
export async function addBackup(rotation: BackupRotation, content: AsyncIterable<Uint8Array>): Promise<string> {
  const { directory, member } = rotation;
  const path = join(directory, backupFileName(member, Date.now()));
  // A fixed name, so that an interrupted backup does not remain.
  const part = join(directory, `wherry-${member}.part`);
  await rm(part, { force: true });
  try {
    await writeFile(part, leavingFreeSpace(directory, content, rotation.reservedBytes), {
      flag: 'wx',
      mode: 0o600,
      flush: true,
    });
    await rotation.verify(part);
    await rename(part, path);
    await flushFolder(directory);
  } finally {
    await rm(part, { force: true });
  }
  await removeOldBackups(rotation, path);
  await rm(join(directory, backupErrorFileName(member)), { force: true });
  return path;
}

/** Keeps the cause of a failed backup in a file, until a backup succeeds. Never rejects. */
export async function recordBackupError(
  { directory, member }: Pick<BackupRotation, 'directory' | 'member'>,
  error: unknown,
): Promise<void> {
  const text = `${new Date().toISOString()} ${(error as Error).message}\n`;
  // If this fails too, "wherry status" still notices that the backup is missing.
  await writeFile(join(directory, backupErrorFileName(member)), text, { mode: 0o600 }).catch(() => undefined);
}

async function removeOldBackups(rotation: BackupRotation, newest: string): Promise<void> {
  const { directory, member, retention, intervalMs, needed = [] } = rotation;
  // A file that cannot be identified is kept.
  const identify = (path: string) => rotation.identify(path).catch(() => undefined);
  const cluster = await identify(newest);
  if (cluster === undefined) return;
  const own = [];
  for (const backup of findBackupsOfMember(member, await readdir(directory))) {
    const path = join(directory, backup.name);
    // The new backup always stays, although others have later times after a correction of the clock.
    if (path === newest) own.unshift(backup);
    else if ((await identify(path)) === cluster) own.push(backup);
  }
  for (const { name } of findExpiredBackups(own, intervalMs, retention))
    if (!needed.includes(name)) await rm(join(directory, name), { force: true });
}

/**
 * Identifies a cluster by the uid of its namespace kube-system, which a restore keeps. The id of the store would not
 * do, because it follows from the addresses of the members. Returns undefined if the cluster is unknown.
 */
export async function identifyCluster(snapshot: AsyncIterable<Uint8Array>): Promise<string | undefined> {
  const value = await readOldestValue(snapshot, '/registry/namespaces/kube-system');
  if (value === undefined) return undefined;
  // An encrypted value stays the same until it is written again.
  if (value.toString('latin1', 0, 1) !== '{') return createHash('sha256').update(value).digest('hex');
  return (JSON.parse(value.toString()) as { metadata: { uid?: string } }).metadata.uid;
}
