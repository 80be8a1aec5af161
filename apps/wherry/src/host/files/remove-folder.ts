import { lstatSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { mountPoints, realPathOf } from './mounts.ts';

/**
 * Removes a file or folder. If the path is a mount point or a link, for example to a data disk, only its contents are
 * removed. Other file systems that are mounted below it are kept, with the folders that lead to them.
 */
export function removeFolder(path: string): void {
  const real = realPathOf(path);
  if (real === undefined || !lstatSync(real).isDirectory()) return rmSync(path, { force: true });
  const mounts = mountPoints();
  emptyFolder(real, mounts);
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
