import { basename, dirname, join, resolve } from 'node:path';
import type { SharedFolder } from '@wherry/api';
import { VolumeError } from '../disk/volume-error.ts';
import { mountNfs, removeMountPoint } from './mount.ts';
import { outputOf, runOnNfs } from './run-on-nfs.ts';

const createTimeoutMs = 30_000;
/** The next attempt continues with the remaining files of a larger volume. */
const removeTimeoutMs = 600_000;

/**
 * Creates the folder of a shared volume, unless it exists. Every user in a container can write to it. A file beside it
 * names the claim, for backups and for the owner of the server.
 */
export function createSharedFolder(folder: SharedFolder, claim: string, mountPoint: string): Promise<void> {
  return withExport(folder, mountPoint, async (path) => {
    const failure = `cannot create the NFS folder ${folder.server}:${folder.path}`;
    const options = { timeoutMs: createTimeoutMs };
    // The file is not truncated, because another node can write the same text at the same time.
    const write = [`of=${path}.claim`, 'oflag=nofollow', 'conv=notrunc,fsync', 'status=none'];
    outputOf(await runOnNfs('dd', write, { ...options, input: `${claim}\n` }), failure);
    const created = outputOf(await runOnNfs('mkdir', ['-p', '-v', '-m', '0777', '--', path], options), failure);
    // With the Rust coreutils, a default ACL of the export limits the mode of `mkdir -m`.
    if (created !== '') outputOf(await runOnNfs('chmod', ['a+rwx', '--', path], options), failure);
  });
}

/** Removes the folder of a shared volume with all its files, if that is still wanted when the server has answered. */
export function removeSharedFolder(folder: SharedFolder, mountPoint: string, isWanted: () => boolean): Promise<void> {
  return withExport(folder, mountPoint, async (path) => {
    if (!isWanted()) throw new VolumeError('the request was withdrawn');
    for (const one of [path, `${path}.claim`]) {
      const result = await runOnNfs('rm', ['-rf', '--one-file-system', '--', one], { timeoutMs: removeTimeoutMs });
      outputOf(result, `cannot remove the NFS folder ${folder.server}:${folder.path}`);
    }
  });
}

/** Mounts the parent of a folder while `use` runs, which receives the local path of the folder. */
async function withExport(
  { server, path, mountOptions }: SharedFolder,
  mountPoint: string,
  use: (localPath: string) => Promise<void>,
): Promise<void> {
  if (!/^pvc-[0-9a-f-]{36}$/.test(basename(path)) || resolve(path) !== path)
    throw new VolumeError(`${path} is not the folder of a provisioned volume`);
  await mountNfs({ server, path: dirname(path) }, mountPoint, [...mountOptions, 'rw', 'nosuid', 'nodev']);
  try {
    await use(join(mountPoint, basename(path)));
  } finally {
    await removeMountPoint(mountPoint);
  }
}
