import { readdir, readFile, rm, rmdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { runProgram } from '@wherry/basics';

/** The folders in which systemd keeps settings of units until the next boot. */
const unitFolders = ['/run/systemd/system', '/run/systemd/system.control'];

/**
 * Removes a cgroup and those below it from all hierarchies. A slice of systemd is stopped, and its settings are
 * removed. Returns false if the cgroup stays, because it still has processes. These are never killed.
 *
 * @param path such as /kubepods or /kubepods.slice/kubepods-burstable.slice
 * @param root the folder that contains /sys and /run
 */
export async function removeCgroup(path: string, root = ''): Promise<boolean> {
  const mount = `${root}/sys/fs/cgroup`;
  // cgroup v1 has a hierarchy for each controller. In v2, the mount itself is the only one.
  const entries = await listFolder(mount);
  const isV2 = entries.some(({ name }) => name === 'cgroup.controllers');
  const hierarchies = isV2 ? [''] : entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const folders = (await Promise.all(hierarchies.map((name) => findCgroups(join(mount, name, path))))).flat();
  for (const folder of folders) if (await hasProcesses(folder)) return false;
  if (path.endsWith('.slice')) {
    if (folders.length > 0) await runProgram('systemctl', ['stop', basename(path)]);
    await removeSliceSettings(basename(path, '.slice'), root);
  }
  try {
    for (const folder of folders) await rmdir(folder).catch(ignoreRemoved);
  } catch (error) {
    // The kernel needs a moment to release a process that has ended.
    if ((error as NodeJS.ErrnoException).code === 'EBUSY') return false;
    throw error;
  }
  return true;
}

/** Returns the folders of a cgroup and of those below it, the deepest first. */
async function findCgroups(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(ignoreRemoved);
  if (entries === undefined) return [];
  const children = entries.filter((entry) => entry.isDirectory()).map(({ name }) => findCgroups(join(folder, name)));
  return [...(await Promise.all(children)).flat(), folder];
}

async function hasProcesses(folder: string): Promise<boolean> {
  return Boolean(await readFile(join(folder, 'cgroup.procs'), 'utf8').catch(ignoreRemoved));
}

/** Removes the drop-ins of a slice and of those below it. `systemctl revert` would make systemd reload all units. */
async function removeSliceSettings(slice: string, root: string): Promise<void> {
  for (const folder of unitFolders) {
    for (const { name } of await listFolder(`${root}${folder}`)) {
      const isOfSlice = name === `${slice}.slice.d` || (name.startsWith(`${slice}-`) && name.endsWith('.slice.d'));
      if (isOfSlice) await rm(`${root}${folder}/${name}`, { recursive: true, force: true });
    }
  }
}

async function listFolder(folder: string) {
  return (await readdir(folder, { withFileTypes: true }).catch(ignoreRemoved)) ?? [];
}

function ignoreRemoved(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'ENOENT' || error.code === 'ENODEV') return undefined;
  throw error;
}
