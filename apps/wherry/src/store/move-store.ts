import { cpSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { flushFolderSync } from '@wherry/basics';
import { containsStore } from '@wherry/store/first-start';
import type { ControlPlane } from '../config/control-plane.ts';
import { succeeds } from '../host/expected-errors.ts';
import { mountPoints, realPathOf, listEntries, removeFolder } from '../host/files/mounts.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { apiserverDataFolder } from '../host/store-folders.ts';

/** Returns a new path for data that a command keeps instead of deleting it. No command removes such a path. */
export function keptPath(paths: ClusterPaths, command: string): string {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  return join(paths.state, 'backups', `before-${command}-${time}`);
}

/** Moves the data directory of a stopped apiserver into a folder. Returns its new path, or undefined if it has no store. */
export function setStoreAside(
  paths: ClusterPaths,
  plane: Pick<ControlPlane, 'name'>,
  folder: string,
): string | undefined {
  const store = apiserverDataFolder(paths, plane);
  if (!containsStore(store)) return undefined;
  moveFolder(store, join(folder, plane.name));
  return join(folder, plane.name);
}

/** Moves the content of a folder. A mount point or a link stays in its place, because it leads to the owner's disk. */
export function moveFolder(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  if (!tryRename(from, to)) {
    copyFolder(from, to);
    removeFolder(from);
  }
  for (const folder of [dirname(to), dirname(from)]) flushFolderSync(folder);
}

/** Copies the content of a folder, and flushes the copy. */
export function copyFolder(from: string, to: string, except: readonly string[] = []): void {
  mkdirSync(to, { recursive: true, mode: 0o700 });
  const source = realPathOf(from) ?? from;
  for (const name of listEntries(source, mountPoints()))
    if (!except.includes(join(from, name))) cpSync(join(source, name), join(to, name), { recursive: true });
  for (const entry of readdirSync(to, { recursive: true, withFileTypes: true }))
    if (!entry.isSymbolicLink()) flushFolderSync(join(entry.parentPath, entry.name));
  flushFolderSync(to);
}

function tryRename(from: string, to: string): boolean {
  // With the slash, the kernel refuses to rename a link.
  return succeeds(['EBUSY', 'EXDEV', 'ENOTDIR', 'ENOTEMPTY'], () => renameSync(`${from}/`, to));
}
