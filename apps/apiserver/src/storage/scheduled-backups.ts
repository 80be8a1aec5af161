import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from '@wherry/daemon';
import type { Store } from '@wherry/store';
import { snapshotStatus, addBackup, identifyCluster, recordBackupError } from '@wherry/store/backup';
import { type BackupDirectory, prepareBackupDirectory } from '@wherry/store/backup-directory';
import { findBackupsOfMember, delayUntilNextBackup } from '@wherry/store/backup-files';

export interface BackupOptions extends BackupDirectory {
  readonly member: Pick<Store, 'backup'>;
  /** Name of the member, which is a part of the file names. */
  readonly name: string;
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
 * Backs up the store periodically until the signal is aborted. Also deletes old backups of this member and cluster, but
 * no other files. If a backup fails, its error is kept in a file until a backup succeeds.
 */
export async function runScheduledBackups(options: BackupOptions): Promise<void> {
  const { directory, name, intervalMs, retention, log, signal } = options;
  const verify = (path: string) => snapshotStatus(createReadStream(path));
  const identify = (path: string) => identifyCluster(createReadStream(path));
  const rotation = { directory, member: name, intervalMs, retention, verify, identify };
  while (!signal.aborted) {
    let delayMs: number;
    let hasDirectory = false;
    try {
      prepareBackupDirectory(options);
      hasDirectory = true;
      delayMs = delayUntilNextBackup(findBackupsOfMember(name, await readdir(directory)), intervalMs, Date.now());
      if (delayMs === 0) {
        const file = await addBackup(rotation, readBackup(options));
        log.info({ file }, 'scheduled backup is complete');
        delayMs = intervalMs;
      }
    } catch (error) {
      if (signal.aborted) return;
      log.error({ err: error, directory }, 'scheduled backup failed');
      if (hasDirectory) await recordBackupError(rotation, error);
      delayMs = Math.min(retryMs, intervalMs);
    }
    // The sleep fails only if the signal is aborted, which also ends the loop.
    await sleep(Math.min(delayMs, maxSleepMs), undefined, { signal, ref: false }).catch(() => undefined);
  }
}

async function* readBackup({ member, signal }: BackupOptions): AsyncGenerator<Uint8Array> {
  for await (const chunk of (await member.backup()).chunks) {
    signal.throwIfAborted();
    yield chunk;
  }
}
