import {
  lastBackupTimeOf,
  sharedVolumes,
  volumeMoveOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type VolumeFolder,
} from '@wherry/api';
import { localPathNodeOf, usedVolumesOf, type NodeFolder } from '@wherry/api/volume-usage';
import { withReplacements } from '../../life-cycle/volume-moves/cluster-objects.ts';

type Sizes = Pick<VolumeFolder, 'usedBytes' | 'countTime' | 'capacityBytes' | 'availableBytes' | 'freeBytes'>;

/** A line of `wherry volume list`. `-o json` publishes the fields, and leaves out those that are unknown. */
export interface VolumeRow extends Sizes {
  readonly namespace: string;
  readonly claim: string;
  /** The phase of the claim or the volume, or one of Moving, Missing, Old, Incoming, Stale and Orphaned. */
  readonly status: string;
  readonly volume?: string | undefined;
  readonly node?: string | undefined;
  readonly path?: string | undefined;
  readonly request?: string | undefined;
  /** Null if the volume has no backup. */
  readonly lastBackupTime?: string | null;
}

/** Returns a row for each claim, for each volume whose claim is gone, and for each folder that no volume uses. */
export function volumeRowsOf(
  claims: readonly PersistentVolumeClaim[],
  stored: readonly PersistentVolume[],
  folders: readonly NodeFolder[],
): VolumeRow[] {
  const volumes = withReplacements(stored);
  const volumesByName = new Map(volumes.map((volume) => [volume.metadata.name, volume]));
  const used = new Map(usedVolumesOf(volumes, folders).map(({ volume, folder }) => [volume, folder]));
  // An owner can reuse the folder of a deleted volume in a PersistentVolume with another name.
  const paths = new Set(volumes.map(pathOf));
  const unclaimed = new Set(volumes);
  const rows: VolumeRow[] = [];
  for (const { metadata, spec, status } of claims) {
    const volume = status?.phase === 'Pending' ? undefined : volumesByName.get(spec.volumeName ?? '');
    if (volume !== undefined) unclaimed.delete(volume);
    rows.push({
      namespace: metadata.namespace ?? '',
      claim: metadata.name,
      status: status?.phase ?? 'Pending',
      volume: spec.volumeName,
      request: spec.resources?.requests?.['storage'],
      ...(volume && describeVolume(volume, used.get(volume))),
    });
  }
  for (const volume of unclaimed) {
    const { namespace = '', name: claim = '' } = volume.spec.claimRef ?? {};
    rows.push({
      namespace,
      claim,
      status: volume.status?.phase ?? 'Pending',
      ...describeVolume(volume, used.get(volume)),
    });
  }
  for (const folder of folders) {
    const { volume, node, path, isMissing } = folder;
    const status = statusOfUnused(folder, volumesByName.get(volume));
    if (status === undefined || isMissing || (status === 'Orphaned' && paths.has(path))) continue;
    const [namespace = '', claim = ''] = folder.claim.split('/');
    rows.push({ namespace, claim, status, volume, node, path, ...sizesOf(folder) });
  }
  return rows.sort((a, b) => a.namespace.localeCompare(b.namespace) || a.claim.localeCompare(b.claim));
}

function describeVolume(volume: PersistentVolume, folder: NodeFolder | undefined): Partial<VolumeRow> {
  return {
    volume: volume.metadata.name,
    node: nodeOf(volume, folder),
    path: pathOf(volume),
    lastBackupTime: lastBackupTimeOf(volume) ?? null,
    ...(folder && sizesOf(folder)),
    ...(volumeMoveOf(volume) && { status: 'Moving' }),
    ...(folder?.isMissing && { status: 'Missing' }),
  };
}

function nodeOf(volume: PersistentVolume, folder: NodeFolder | undefined): string | undefined {
  // The nodes that mount an export do not have its data.
  if (volume.spec.nfs !== undefined) return volume.metadata.annotations?.[sharedVolumes.nodeAnnotation];
  const hosts = (volume.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .filter(({ key, operator }) => key === 'kubernetes.io/hostname' && operator === 'In')
    .flatMap(({ values = [] }) => values);
  return localPathNodeOf(volume) ?? folder?.node ?? (hosts.length === 1 ? hosts[0] : undefined);
}

function pathOf({ spec: { nfs, csi, hostPath, local } }: PersistentVolume): string | undefined {
  if (nfs !== undefined) return `${nfs.server}:${nfs.path}`;
  if (csi !== undefined) return `${csi.driver}:${csi.volumeHandle}`;
  return (hostPath ?? local)?.path;
}

/** Returns undefined for the folder that the pods of the volume use. */
function statusOfUnused({ role, node }: NodeFolder, volume: PersistentVolume | undefined): string | undefined {
  if (role === 'old') return 'Old';
  if (role === 'incoming') return 'Incoming';
  if (volume === undefined) return 'Orphaned';
  const owner = localPathNodeOf(volume);
  if (owner === undefined || owner === node) return undefined;
  return volumeMoveOf(volume) === undefined ? 'Stale' : 'Moving';
}

function sizesOf({ usedBytes, countTime, capacityBytes, availableBytes, freeBytes }: NodeFolder): Sizes {
  return { usedBytes, countTime, capacityBytes, availableBytes, freeBytes };
}
