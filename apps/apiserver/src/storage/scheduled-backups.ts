import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { flushFolder } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import type { Store } from '@wherry/store';
import { snapshotStatus } from '@wherry/store/backup';
import {
  backupErrorFileName,
  backupFileName,
  findBackupsOfMember,
  delayUntilNextBackup,
} from '@wherry/store/backup-files';

export interface BackupOptions {
  readonly member: Pick<Store, 'backup'>;
  /** Name of the member, which is a part of the file names. */
  readonly name: string;
  readonly directory: string;
  readonly intervalMs: number;
  /** Number of backups to keep. */
  readonly retention: number;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

const retryMs = 300_000;
/**
 * Maximum time until the next check whether a backup is due. The clock may change in the meantime, and timers are
 * limited to 24 days.
 */
const maxSleepMs = 3_600_000;

/**
 * Backs up the store periodically until the signal is aborted. Also deletes old backups of this member, but no other
 * files. If a backup fails, its error is kept in a file until a backup succeeds.
 */
export async function runScheduledBackups(options: BackupOptions): Promise<void> {
  const { directory, name, intervalMs, log, signal } = options;
  const errorFile = join(directory, backupErrorFileName(name));
  while (!signal.aborted) {
    let delayMs = Math.min(retryMs, intervalMs);
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      delayMs = delayUntilNextBackup(findBackupsOfMember(name, await readdir(directory)), intervalMs, Date.now());
      if (delayMs === 0) {
        const file = await makeBackup(options);
        if (file === undefined) return;
        await rm(errorFile, { force: true });
        log.info({ file }, 'scheduled backup is complete');
        delayMs = intervalMs;
      }
    } catch (error) {
      log.error({ err: error, directory }, 'scheduled backup failed');
      const text = `${new Date().toISOString()} ${(error as Error).message}\n`;
      // If this fails too, "wherry status" still notices that the backup is missing.
      await writeFile(errorFile, text, { mode: 0o600 }).catch(() => undefined);
    }
    // The sleep fails only if the signal is aborted, which also ends the loop.
    await sleep(Math.min(delayMs, maxSleepMs), undefined, { signal, ref: false }).catch(() => undefined);
  }
}

/** Writes and verifies a backup, then deletes old ones. Returns its path, or undefined if the signal was aborted. */
async function makeBackup({ member, name, directory, retention, signal }: BackupOptions): Promise<string | undefined> {
  const path = join(directory, backupFileName(name, Date.now()));
  // A fixed name, so that an interrupted backup is overwritten and does not remain.
  const part = join(directory, `wherry-${name}.part`);
  try {
    const { chunks } = await member.backup();
    const file = await open(part, 'w', 0o600);
    try {
      for await (const chunk of chunks) {
        if (signal.aborted) return undefined;
        await file.writeFile(chunk);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await snapshotStatus(createReadStream(part));
    await rename(part, path);
    await flushFolder(directory);
  } finally {
    await rm(part, { force: true });
  }
  const expired = findBackupsOfMember(name, await readdir(directory)).slice(retention);
  for (const { name: old } of expired) await rm(join(directory, old), { force: true });
  return path;
}
