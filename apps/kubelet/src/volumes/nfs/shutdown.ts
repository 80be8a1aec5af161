import { realpath, writeFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { ignoreMissing, poll } from '@wherry/basics';
import { readMountTable, type MountEntry } from '@wherry/host';
import type { Logger } from '../../logger.ts';
import { isMounted } from '../disk/mounts.ts';
import { detachFlags } from './mount.ts';
import { answerTimeoutMs, askServer, runOnNfs } from './run-on-nfs.ts';
import { removalMountsFolder } from './shared-cleaner.ts';

const unmountTimeoutMs = 5_000;
const cancelTimeoutMs = 10_000;
/** The time that unmountNfsForShutdown() can take while a server is away. */
export const nfsShutdownMs = answerTimeoutMs + cancelTimeoutMs + unmountTimeoutMs;

/**
 * Unmounts the NFS volumes that are left after the pods were stopped for a shutdown. A server on this host still runs
 * at that time. A process with open files cannot end while its server is away, and systemd would wait for it.
 * So the requests to such a server are cancelled, and unwritten data is lost.
 * @param stuckPods the uids of the pods whose containers have not ended
 */
export async function unmountNfsForShutdown(rootDir: string, stuckPods: readonly string[], log: Logger): Promise<void> {
  const root = await realpath(rootDir);
  const own = readMountTable().filter(({ path }) => path.startsWith(`${root}/`));
  // The mounts of subPaths have the device of their volume.
  const unmounts = [...Map.groupBy(own, ({ device }) => device).values()].map(async (mounts) => {
    const volumes = mounts.filter(({ path }) => isNfsVolume(relative(root, path)));
    if (volumes.length === 0) return;
    const suspects = volumes.filter(({ path }) => stuckPods.some((uid) => path.startsWith(`${root}/pods/${uid}/`)));
    await Promise.all(suspects.map((mount) => cancelIfServerIsAway(mount, log)));
    // systemd unmounts whatever stays.
    await Promise.all(
      mounts.map(({ path }) => runOnNfs('umount', [...detachFlags, '--', path], { timeoutMs: unmountTimeoutMs })),
    );
  });
  await Promise.all(unmounts);
}

function isNfsVolume(path: string): boolean {
  return /^pods\/[^/]+\/volumes\/kubernetes\.io~nfs\/[^/]+$/.test(path) || path.startsWith(`${removalMountsFolder}/`);
}

async function cancelIfServerIsAway({ path, device }: MountEntry, log: Logger): Promise<void> {
  if ((await askServer(path)).exitCode !== null) return;
  log.warn({ path }, 'requests to an nfs server cancelled for the shutdown');
  // Linux has this file since 6.5. It also fails all later requests.
  await writeFile(`/sys/fs/nfs/${device}/shutdown`, '1', { flag: 'r+' }).catch(ignoreMissing);
  // --force fails only the pending requests, and an ending process sends new ones for each open file. So copies of the
  // mount are forced, until the pod has ended and its worker has unmounted the volume.
  const force = ['--mount', 'umount', '--force', ...detachFlags, '--', path];
  let reason = '';
  const hasEnded = async (): Promise<boolean> => {
    reason = (await runOnNfs('unshare', force, { timeoutMs: unmountTimeoutMs })).errors;
    return !(await isMounted(path));
  };
  if (!(await poll(hasEnded, { timeoutMs: cancelTimeoutMs }))) log.warn({ path, reason }, 'nfs volume still in use');
}
