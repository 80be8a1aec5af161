import { realpath, writeFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { readMountTable, type MountEntry } from '@wherry/basics';
import { ignoreMissing } from '../../files.ts';
import type { Logger } from '../../logger.ts';
import { detach } from './mount.ts';
import { askServer } from './run-on-nfs.ts';
import { removalMountsFolder } from './shared-cleaner.ts';

const answerTimeoutMs = 5_000;

/**
 * Unmounts the NFS volumes that are left after the pods were stopped for a shutdown. A server on this host still runs
 * at that time. If a server is away, the requests to it are cancelled, and unwritten data is lost. Otherwise their
 * processes could not be killed, and systemd would wait for each of them.
 */
export async function unmountNfsForShutdown(rootDir: string, log: Logger): Promise<void> {
  const root = await realpath(rootDir);
  const own = readMountTable()
    .filter(({ path }) => path.startsWith(`${root}/`))
    .reverse();
  const volumes = own.filter(({ path }) => isNfsVolume(relative(root, path)));
  const devices = new Set(volumes.map(({ device }) => device));
  // The mounts of subPaths have the device of their volume.
  await Promise.all(
    [...devices].map((wanted) =>
      unmountExport(
        own.filter(({ device }) => device === wanted),
        log,
      ),
    ),
  );
}

function isNfsVolume(path: string): boolean {
  return /^pods\/[^/]+\/volumes\/kubernetes\.io~nfs\/[^/]+$/.test(path) || path.startsWith(`${removalMountsFolder}/`);
}

async function unmountExport(mounts: readonly MountEntry[], log: Logger): Promise<void> {
  // Pod workers unmount at the same time, so one path alone could already be a local directory.
  const answers = await Promise.all(mounts.map(({ path }) => askServer(path, answerTimeoutMs)));
  const silent = mounts.find((_, index) => answers[index]?.exitCode === null);
  if (silent !== undefined) {
    log.warn({ path: silent.path }, 'requests to an nfs server cancelled for the shutdown');
    // Linux has this file since 6.5. It also fails later requests, while --force fails only the pending ones.
    await writeFile(`/sys/fs/nfs/${silent.device}/shutdown`, '1', { flag: 'r+' }).catch(ignoreMissing);
  }
  await Promise.all(mounts.map(({ path }) => detach(path, silent === undefined ? [] : ['--force'])));
}
