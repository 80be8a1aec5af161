import { realpath, writeFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { readMountTable, type MountEntry } from '@wherry/basics';
import { ignoreMissing } from '../../files.ts';
import type { Logger } from '../../logger.ts';
import { detach } from './mount.ts';
import { askServer } from './run-on-nfs.ts';
import { removalMountsFolder } from './shared-cleaner.ts';

const unmountTimeoutMs = 5_000;

/**
 * Unmounts the NFS volumes that are left after the pods were stopped for a shutdown. A server on this host still runs
 * at that time. A process with unwritten data cannot be killed while its server is away, and systemd would wait for it.
 * So the requests to such a server are cancelled, and the data is lost.
 * @param stuckPods the uids of the pods whose containers have not ended
 */
export async function unmountNfsForShutdown(rootDir: string, stuckPods: readonly string[], log: Logger): Promise<void> {
  const root = await realpath(rootDir);
  const own = readMountTable().filter(({ path }) => path.startsWith(`${root}/`));
  // The mounts of subPaths have the device of their volume.
  const unmounts = [...Map.groupBy(own, ({ device }) => device).values()].map(async (mounts) => {
    const volumes = mounts.filter(({ path }) => isNfsVolume(relative(root, path)));
    if (volumes.length === 0) return;
    const suspect = volumes.find(({ path }) => stuckPods.some((uid) => path.startsWith(`${root}/pods/${uid}/`)));
    if (suspect !== undefined && (await askServer(suspect.path)).exitCode === null) await cancelRequests(suspect, log);
    // systemd unmounts whatever stays.
    await Promise.all(mounts.map(({ path }) => detach(path, unmountTimeoutMs)));
  });
  await Promise.all(unmounts);
}

function isNfsVolume(path: string): boolean {
  return /^pods\/[^/]+\/volumes\/kubernetes\.io~nfs\/[^/]+$/.test(path) || path.startsWith(`${removalMountsFolder}/`);
}

async function cancelRequests({ path, device }: MountEntry, log: Logger): Promise<void> {
  log.warn({ path }, 'requests to an nfs server cancelled for the shutdown');
  // Linux has this file since 6.5. It also fails later requests, while --force fails only the pending ones.
  await writeFile(`/sys/fs/nfs/${device}/shutdown`, '1', { flag: 'r+' }).catch(ignoreMissing);
  await detach(path, unmountTimeoutMs, ['--force']);
}
