import { constants } from 'node:fs';
import { chmod, chown, lstat, open, readdir, type FileHandle } from 'node:fs/promises';
import type { Pod } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import { pathOnly } from '../../files.ts';
import type { Logger } from '../../logger.ts';

type GroupPolicy = NonNullable<Pod['spec']['securityContext']>['fsGroupChangePolicy'];

const setGid = 0o2000;
const groupAccess = 0o660;
const folderAccess = setGid | groupAccess | 0o110;
/** Each level keeps a file open. No path that fits into PATH_MAX has more levels. */
const maxDepth = 2_048;

/**
 * Sets the group of a volume and all its files to the pod's fsGroup, and lets the group read and write them. With the
 * policy OnRootMismatch, nothing changes if the root directory of the volume already has that group and these
 * permissions. As in upstream, files that refuse the change are only logged. On NFS with root_squash, all do.
 */
export async function setVolumeGroup(
  root: string,
  group: number,
  policy: GroupPolicy,
  log?: Pick<Logger, 'warn'>,
): Promise<void> {
  if (policy === 'OnRootMismatch') {
    const { gid, mode } = await lstat(root);
    if (gid === group && (mode & folderAccess) === folderAccess) return;
  }
  await using handle = await open(root, pathOnly);
  let refusal: unknown;
  await setGroupOfTree(handle, group, 0, (error) => (refusal ??= error));
  if (refusal !== undefined) log?.warn({ path: root, err: refusal }, 'fsGroup not applied to all files');
}

/**
 * Changes a file, or a directory with its content. Another pod that uses the volume could replace a part of a path with
 * a symbolic link to files of the host. So each entry is opened without following links, and changed through its
 * handle.
 */
async function setGroupOfTree(
  handle: FileHandle,
  group: number,
  depth: number,
  refused: (error: unknown) => void,
): Promise<void> {
  if (depth > maxDepth) throw new Error(`the volume has more than ${maxDepth} levels of directories`);
  const path = `/proc/self/fd/${handle.fd}`;
  const found = await handle.stat();
  // Other pods that use the volume can delete its files at any time.
  const names = found.isDirectory() ? await readdir(path).catch(ignoreMissing) : [];
  for (const name of names ?? []) {
    await using entry = await open(`${path}/${name}`, pathOnly | constants.O_NOFOLLOW).catch(ignoreMissing);
    if (entry !== undefined) await setGroupOfTree(entry, group, depth + 1, refused);
  }
  // For the handle of a symbolic link, this changes the link itself.
  if (found.gid !== group) await chown(path, found.uid, group).catch(refused);
  if (found.isSymbolicLink()) return;
  const mode = found.mode & 0o7777;
  const wanted = mode | (found.isDirectory() ? folderAccess : groupAccess);
  // Changing the group can clear the setuid and setgid bits.
  if (wanted !== mode || found.gid !== group) await chmod(path, wanted).catch(refused);
}
