import { realpathSync, lstatSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { isCovered, isSelfBind, type MountEntry, readMountTable, sharedMountDraft } from '@wherry/host';
import { unlessFailing } from '../expected-errors.ts';
import type { ClusterPaths } from '../paths.ts';

/** Folders of the kubelet's root directory below which the kubelet and CSI drivers mount volumes. */
const volumeFolders = ['pods', 'plugins', sharedMountDraft];

/** Returns all mount points that this process sees, the deepest first. */
export function mountPoints(): string[] {
  return readMountTable().map(({ path }) => path);
}

/**
 * Resolves all links in a path, so that it can be compared with the mount points in /proc. Returns undefined if the
 * path does not exist.
 */
export function realPathOf(path: string): string | undefined {
  return unlessFailing(['ENOENT'], () => realpathSync(path));
}

/**
 * Unmounts the volumes that the kubelet and CSI drivers have mounted, and the bind mount that makes the root directory
 * shared. Other file systems belong to the user.
 * @throws {Error} if a volume stays mounted. All others are unmounted anyway.
 */
export async function unmountVolumes(paths: ClusterPaths): Promise<string> {
  const root = realPathOf(paths.kubeletRoot);
  if (root === undefined) return '0 unmounted';
  const folders = volumeFolders.flatMap((name) => realPathOf(`${root}/${name}`) ?? []);
  const volumes = readMountTable().filter(({ path }) => folders.some((folder) => path.startsWith(`${folder}/`)));
  const failures: string[] = [];
  for (const volume of volumes) await unmount(volume).catch((error: Error) => failures.push(error.message));
  if (failures.length > 0)
    throw new Error(
      `no files were deleted, because volumes are still mounted; unmount them and run the command again\n${failures.join('\n')}`,
    );
  // Nested mounts of a driver's container can add bind mounts of subfolders. One with a disk of the user below it stays.
  for (const mount of readMountTable().filter(({ path }) => `${path}/`.startsWith(`${root}/`))) {
    const table = readMountTable();
    if (isCovered(mount, table)) continue;
    if (isSelfBind(mount, table) && !table.some(({ parentId }) => parentId === mount.id)) await unmount(mount);
  }
  return `${volumes.length} unmounted`;
}

async function unmount({ id, path }: MountEntry): Promise<void> {
  // An earlier unmount may have propagated to this mount.
  if (!readMountTable().some((mount) => mount.id === id)) return;
  // Force is needed if the server of a network file system is gone, for example because it ran in a pod.
  await runProgram('umount', [path]).catch(() => runProgram('umount', ['--force', '--no-canonicalize', path]));
}

/**
 * Removes a file or folder. If the path is a mount point or a link, for example to a data disk, only its contents are
 * removed. Other file systems that are mounted below it are kept, with the folders that lead to them.
 * @param kept the real paths of other files to keep
 */
export function removeFolder(path: string, kept: readonly string[] = []): void {
  const real = realPathOf(path);
  if (real === undefined || !lstatSync(real).isDirectory()) return rmSync(path, { force: true });
  const mounts = mountPoints();
  emptyFolder(real, [...mounts, ...kept]);
  if (!lstatSync(path).isSymbolicLink()) removeIfEmpty(real, mounts);
}

/** Removes an empty folder, unless it is a mount point. Returns whether the folder is empty. */
export function removeIfEmpty(folder: string, mounts: readonly string[]): boolean {
  if (listEntries(folder, mounts).length > 0) return false;
  if (!mounts.includes(folder)) rmdirSync(folder);
  return true;
}

/** Lists a folder. The folder lost+found, which mkfs creates, is ignored. */
export function listEntries(folder: string, mounts: readonly string[]): string[] {
  const isTop = mounts.includes(folder);
  return readdirSync(folder).filter((name) => !isTop || name !== 'lost+found');
}

function emptyFolder(folder: string, mounts: readonly string[]): void {
  for (const name of listEntries(folder, mounts)) {
    const path = join(folder, name);
    if (mounts.includes(path)) continue;
    if (mounts.some((mount) => mount.startsWith(`${path}/`))) emptyFolder(path, mounts);
    else rmSync(path, { recursive: true, force: true });
  }
}

/** Returns whether `path` is `folder` or below it. */
export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

export function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
