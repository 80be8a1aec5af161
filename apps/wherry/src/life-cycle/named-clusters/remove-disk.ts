import { existsSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cgroupRecordName } from '@wherry/host';
import { mountPoints, removeFolder, removeIfEmpty, isLink, isWithin, realPathOf } from '../../host/files/mounts.ts';
import { findFiles, type FoundFiles, removeFiles } from '../remove/remove-files.ts';
import { type Leftovers, shouldDelete, type VolumeData } from '../remove/volume-data.ts';
import type { LocalNode } from './local-node.ts';

/** Folders of /var/lib with the files of the node's programs. Other folders can have the data of hostPath volumes. */
const programFolders = ['docker', 'containerd', 'cni'];

type NodeDisk = Pick<LocalNode, 'disk' | 'paths'>;

/**
 * Removes the files of a node that is off. The data of volumes is kept unless `deleteVolumes` is set.
 * @returns the remaining files
 */
export function clearDisk(node: NodeDisk, deleteVolumes = false): Leftovers {
  const { disk, paths } = node;
  if (!existsSync(disk)) return { volumes: [], others: [] };
  const lib = join(disk, 'var/lib');
  if (isLink(paths.kubeletLink)) rmSync(paths.kubeletLink);
  // The recorded cgroups were below the node's root, and have gone with it.
  rmSync(join(paths.kubeletRoot, cgroupRecordName), { force: true });
  const { volumes, others } = removeFiles({ paths, customHome: false, deleteVolumes, root: disk });
  for (const path of listSystemFiles(disk)) removeEntry(path);
  const kept = findPodData(node).filter((data) => !shouldDelete(data, deleteVolumes));
  for (const path of listForeignFiles(node)) if (!kept.some((data) => data.path === path)) removeEntry(path);
  for (const folder of [lib, join(disk, 'var'), disk]) if (existsSync(folder)) removeIfEmpty(folder, mountPoints());
  return { volumes: [...volumes, ...kept], others };
}

/** Finds the files that `clearDisk` would delete or keep. It changes nothing, and the node may be running. */
export function findFilesOnDisk(node: NodeDisk): FoundFiles {
  const { disk, paths } = node;
  if (!existsSync(disk)) return { own: [], volumes: [], others: [] };
  const { own, volumes, others } = findFiles({ paths, customHome: false, deleteVolumes: false, root: disk });
  const system = listSystemFiles(disk).filter((path) => existsSync(path));
  return {
    own: [...system, ...own.filter((path) => !system.some((folder) => isWithin(path, folder)))],
    volumes: [...volumes, ...findPodData(node)],
    others,
  };
}

function listSystemFiles(disk: string): string[] {
  const names = [
    ...readdirSync(disk).filter((name) => name !== 'var'),
    'var/log',
    ...programFolders.map((name) => `var/lib/${name}`),
  ];
  return names.map((name) => join(disk, name));
}

/** Returns the entries of /var/lib that belong neither to Wherry nor to the node's programs. */
function listForeignFiles({ disk, paths }: NodeDisk): string[] {
  const lib = join(disk, 'var/lib');
  return (existsSync(lib) ? readdirSync(lib) : [])
    .filter((name) => !programFolders.includes(name))
    .map((name) => join(lib, name))
    .filter((path) => path !== paths.state && !(path === paths.kubeletLink && isLink(path)));
}

function findPodData(node: NodeDisk): VolumeData[] {
  const mounts = mountPoints();
  return listForeignFiles(node)
    .filter(hasFiles)
    .map((path) => {
      const real = isLink(path) ? path : (realPathOf(path) ?? path);
      return { path, claim: undefined, isMounted: mounts.some((mount) => isWithin(mount, real)) };
    });
}

/** A link is not followed, because its target is a path of the node and means something else on the machine. */
function removeEntry(path: string): void {
  if (isLink(path)) rmSync(path);
  else removeFolder(path);
}

function hasFiles(path: string): boolean {
  return !lstatSync(path).isDirectory() || readdirSync(path).some((name) => hasFiles(join(path, name)));
}
