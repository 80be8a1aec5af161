import { mkdir, symlink } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import type { PodPaths } from './disk/pod-paths.ts';

/**
 * Makes a volume available as `volumes/PLUGIN/NAME` in the directory of its pod, with the name of its PersistentVolume.
 * Upstream mounts the volume there, and backup programs such as Velero search all plugins for exactly one such path.
 *
 * With a link in place of a mount, deleting the pod's directory cannot delete the data. Links have their own folder,
 * because another volume of the pod can have the same name.
 */
export async function linkClaimedVolume(pod: PodPaths, name: string, path: string): Promise<void> {
  const isInPod = path.startsWith(`${pod.root}/`);
  if (isInPod && basename(path) === name) return;
  const folder = join(pod.root, 'volumes', 'wherry.io~links');
  await mkdir(folder, { recursive: true });
  // A relative link also works in a container that mounts the directories of pods at another path.
  await symlink(isInPod ? relative(folder, path) : path, join(folder, name)).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
}
