import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import { removeCgroup } from './remove-cgroup.ts';

export const cgroupRecordName = 'cgroups.json';
const cgroupPath = /^(\/[a-z\d][\w.-]*)+$/i;

/** Adds paths to the list of the cgroups that a program has created. The list is a file in `folder`. */
export async function recordCgroups(folder: string, paths: readonly string[]): Promise<void> {
  const known = await readRecord(folder);
  const cgroups = [...new Set([...known, ...paths])];
  if (cgroups.length === known.length) return;
  await writeFileAtomically(join(folder, cgroupRecordName), JSON.stringify({ version: 1, cgroups }));
}

/**
 * Removes the recorded cgroups, and then their list. Returns the paths of those that stay because they have processes.
 * @param root the folder that contains /sys and /run
 */
export async function removeRecordedCgroups(folder: string, root = ''): Promise<string[]> {
  const kept: string[] = [];
  for (const path of await readRecord(folder)) if (!(await removeCgroup(path, root))) kept.push(path);
  if (kept.length === 0) await rm(join(folder, cgroupRecordName), { force: true });
  return kept;
}

/** A damaged list counts as empty. Its cgroups exist only until the next boot. */
async function readRecord(folder: string): Promise<string[]> {
  try {
    const found = JSON.parse(await readFile(join(folder, cgroupRecordName), 'utf8')) as { cgroups?: unknown } | null;
    const paths: unknown[] = Array.isArray(found?.cgroups) ? found.cgroups : [];
    return paths.filter((path): path is string => typeof path === 'string' && cgroupPath.test(path));
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
