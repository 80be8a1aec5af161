// A move can give a volume to a node that has its data already, for example after a restore of the store.
import { basename } from 'node:path/posix';
import { volumeMoveOf, type PersistentVolume } from '@wherry/api';
import { copiesOf, isUnknownToStore } from '@wherry/api/volume-copies';
import { claimArguments, claimKeyOf, type ClusterObjects } from './cluster-objects.ts';

export interface Destination {
  readonly to: string;
  readonly isRestore: boolean;
  /** Whether to use a folder of the target even if it is not known to be the newest. */
  readonly useExisting?: boolean;
}

/** Returns the name of the folder on the target that becomes the volume, or undefined if the data is copied. */
export function existingFolderOf(
  cluster: ClusterObjects,
  volume: PersistentVolume,
  { to, isRestore, useExisting }: Destination,
): string | undefined {
  if (isRestore) return undefined;
  const move = volumeMoveOf(volume);
  const { others } = copiesOf(volume, cluster.disks);
  const folder = others.find(({ node, status }) => node === to && status !== 'Incoming');
  if (folder?.status === 'Newest') return volume.metadata.name;
  if (move !== undefined) return move.existingFolder;
  return useExisting && folder !== undefined ? basename(folder.path) : undefined;
}

export function newestNodeOf(cluster: ClusterObjects, volume: PersistentVolume): string | undefined {
  return copiesOf(volume, cluster.disks).others.find(({ status }) => status === 'Newest')?.node;
}

/** Returns the reason why the move would not give the pods the data that the user expects. */
export function dataProblem(cluster: ClusterObjects, volume: PersistentVolume, plan: Destination): string | undefined {
  const existing = existingFolderOf(cluster, volume, plan);
  const chosen = cluster.disks.folders.find(({ node, path }) => node === plan.to && basename(path) === existing);
  // Only kubelets before version 0.5.0 report no such time.
  if (chosen?.role === 'old' && !chosen.isMissing && chosen.arrivalTime === undefined)
    return `the kubelet of ${plan.to} cannot use an old folder; upgrade the host first`;
  if (existing !== undefined) return undefined;
  const claim = `the claim ${claimKeyOf(volume)}`;
  const claims = claimArguments([volume]);
  if (plan.useExisting)
    return volumeMoveOf(volume) ? `${claim} is being copied` : `${plan.to} reports no folder of ${claim}`;
  const unknown = copiesOf(volume, cluster.disks).others.find(isUnknownToStore);
  if (unknown === undefined) return undefined;
  if (unknown.status === 'Newest')
    return `${unknown.node} has the newest data of ${claim}. To use it, run: wherry volume move ${claims} --to ${unknown.node}`;
  return `${unknown.node} has a second folder of ${claim}, which may be newer. For the choices, run: wherry why pvc ${claims}`;
}
