import { existsSync, statSync } from 'node:fs';
import { readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ignoreMissing } from '@wherry/basics';
import type { NodeContainerSettings } from '../../container-config.ts';
import { removeIfEmpty } from '../../pod-logs.ts';

/** Returns the rotated files of a log and then the current one, as far as they exist. The oldest is first. */
export async function logFiles(path: string): Promise<string[]> {
  if (path === '') return [];
  const folder = dirname(path);
  const current = basename(path);
  const names = (await readdir(folder).catch(ignoreMissing)) ?? [];
  const rotated = names.filter((name) => name.startsWith(`${current}.`)).sort();
  return [...rotated, ...names.filter((name) => name === current)].map((name) => join(folder, name));
}

export async function logBytes(path: string): Promise<number> {
  return (await logFiles(path)).reduce((sum, file) => sum + sizeOf(file), 0);
}

export async function removeLogFiles(path: string): Promise<void> {
  for (const file of await logFiles(path)) await rm(file, { force: true });
  if (path !== '') removeIfEmpty(dirname(path));
}

/**
 * Begins a new file if the log of a running container is too large, and removes the oldest ones. Rotated files have
 * upstream's names, such as 0.log.20260131-235959. They are not compressed, so that `kubectl logs` can read them.
 * @param reopen makes the runtime create the file again
 */
export async function rotateLog(
  path: string,
  limits: Pick<NodeContainerSettings, 'logFileBytes' | 'logFiles'>,
  reopen: () => Promise<unknown>,
): Promise<void> {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  // A kubelet was killed after it had renamed the file, or somebody has deleted it.
  if (size === undefined) return void (await reopen());
  if (size < limits.logFileBytes) return;
  const rotated = `${path}.${new Date().toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-')}`;
  if (existsSync(rotated)) return;
  await rename(path, rotated);
  await reopen().catch(async (error: unknown) => {
    if (!existsSync(path)) await rename(rotated, path);
    throw error;
  });
  for (const file of (await logFiles(path)).slice(0, -limits.logFiles)) await rm(file, { force: true });
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}
