import { existsSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cgroupRecordName } from '@wherry/basics';
import { mountPoints, removeFolder, removeIfEmpty, isLink } from '../../host/files/mounts.ts';
import { removeFiles } from '../remove/remove-files.ts';
import type { Leftovers } from '../remove/volume-data.ts';
import type { LocalNode } from './local-node.ts';

/** Folders of /var/lib with the files of the node's programs. Other folders can have the data of hostPath volumes. */
const programFolders = ['docker', 'containerd', 'cni'];

/**
 * Removes the files of a node that is off. The data of volumes is kept unless `deleteVolumes` is set.
 * @returns the remaining files
 */
export function clearDisk({ disk, paths }: LocalNode, deleteVolumes = false): Leftovers {
  if (!existsSync(disk)) return { volumes: [], others: [] };
  const lib = join(disk, 'var/lib');
  if (isLink(paths.kubeletLink)) rmSync(paths.kubeletLink);
  // The recorded cgroups were below the node's root, and have gone with it.
  rmSync(join(paths.kubeletRoot, cgroupRecordName), { force: true });
  const { volumes, others } = removeFiles({ paths, customHome: false, deleteVolumes, root: disk });
  const own = [
    ...readdirSync(disk).filter((name) => name !== 'var'),
    'var/log',
    ...programFolders.map((name) => `var/lib/${name}`),
  ];
  for (const name of own) removeEntry(join(disk, name));
  const foreign = (existsSync(lib) ? readdirSync(lib) : [])
    .map((name) => join(lib, name))
    .filter((path) => path !== paths.state);
  const kept = foreign.filter((path) => hasFiles(path) && !deleteVolumes);
  for (const path of foreign.filter((one) => !kept.includes(one))) removeEntry(path);
  for (const folder of [lib, join(disk, 'var'), disk]) if (existsSync(folder)) removeIfEmpty(folder, mountPoints());
  return { volumes: [...volumes, ...kept.map((path) => ({ path, claim: undefined, isMounted: false }))], others };
}

/** A link is not followed, because its target is a path of the node and means something else on the machine. */
function removeEntry(path: string): void {
  if (isLink(path)) rmSync(path);
  else removeFolder(path);
}

function hasFiles(path: string): boolean {
  return !lstatSync(path).isDirectory() || readdirSync(path).some((name) => hasFiles(join(path, name)));
}
