// Compares a PersistentVolume with the disks. After a restore, the store can be older than they are.
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import { localPath } from './local-path.ts';
import { isBeingImported } from './volume-import.ts';
import { staleNodesOf, volumeMoveOf } from './volume-move.ts';
import { localPathNodeOf, usedVolumesOf, type NodeFolder, type NodeFolders } from './volume-usage.ts';

/**
 * `Old` and `Incoming` are the roles of those names. The others have the volume's path on another node:
 *
 * - `Moving`: an unfinished move explains the folder.
 * - `Stale`: the store knows that the volume has left the folder behind.
 * - `Newest`: the store does not know the folder, and no other node reports one at this path.
 * - `Diverged`: the store does not know the folder, and there is a second one. Each can have changes of its own.
 */
export type CopyStatus = 'Old' | 'Incoming' | 'Moving' | 'Stale' | 'Newest' | 'Diverged';

export interface VolumeCopy extends NodeFolder {
  readonly status: CopyStatus;
}

export interface VolumeCopies {
  /** The folder that pods use, if its node has confirmed that it exists. */
  readonly own: NodeFolder | undefined;
  /** Whether the volume has had data, and its node has confirmed that the folder is gone. */
  readonly isMissing: boolean;
  /** The other folders, the most recent first. */
  readonly others: readonly VolumeCopy[];
}

/** Finds the folders of a volume. `volume list`, `volume prune`, moves and `why` all decide by this function. */
export function copiesOf(volume: PersistentVolume, disks: NodeFolders): VolumeCopies {
  const { name, annotations } = volume.metadata;
  const owner = localPathNodeOf(volume);
  const folders = disks.folders.filter((folder) => folder.volume === name);
  const recorded = usedVolumesOf([volume], folders)[0]?.folder;
  const isUsed = annotations?.[localPath.usedAnnotation] === 'true';
  const hasLeft = recorded === undefined && isUsed && owner !== undefined && disks.read.includes(owner);
  const isElsewhere = ({ node }: NodeFolder): boolean => owner !== undefined && node !== owner;
  const others = folders.filter((one) => !one.isMissing && (one.role !== 'current' || isElsewhere(one)));
  const unknown = others.filter((one) => one.role === 'current' && !isStaleFolder(volume, one));
  const statusOf = (folder: NodeFolder): CopyStatus => {
    if (folder.role === 'old') return 'Old';
    if (folder.role === 'incoming') return 'Incoming';
    if (volumeMoveOf(volume) !== undefined && !hasLeft) return 'Moving';
    if (!unknown.includes(folder)) return 'Stale';
    return recorded === undefined && unknown.length === 1 ? 'Newest' : 'Diverged';
  };
  return {
    own: recorded?.isMissing ? undefined : recorded,
    isMissing: !isBeingImported(volume) && (recorded?.isMissing ?? hasLeft),
    others: others
      .toSorted((a, b) => lastUseMs(b) - lastUseMs(a))
      .map((folder) => ({ ...folder, status: statusOf(folder) })),
  };
}

/**
 * Whether the store knows that the data at the volume's path on a node is outdated. Each move creates the
 * PersistentVolume again, so a folder that has arrived since then comes from a move that the store has forgotten.
 */
export function isStaleFolder(volume: PersistentVolume, folder: Pick<NodeFolder, 'node' | 'arrivalTime'>): boolean {
  const hasArrivedLater = Date.parse(folder.arrivalTime ?? '') > Date.parse(volume.metadata.creationTimestamp ?? '');
  return staleNodesOf(volume).includes(folder.node) && !hasArrivedLater;
}

/** Whether a folder may be newer than the data that the store knows. */
export function isUnknownToStore({ status }: { readonly status: string }): boolean {
  return status === 'Newest' || status === 'Diverged';
}

/** The name of an old folder ends with the time at which it lost the volume's path. */
function lastUseMs({ role, path }: NodeFolder): number {
  if (role === 'current') return Number.MAX_SAFE_INTEGER;
  return role === 'old' ? Number(path.split('-').at(-1)) : 0;
}
