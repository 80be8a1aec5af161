import {
  findAwaitedImport,
  lastBackupTimeOf,
  sharedVolumes,
  volumeImportOf,
  volumeMove,
  volumeMoveOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type VolumeFolder,
} from '@wherry/api';
import { copiesOf, isUnknownToStore } from '@wherry/api/volume-copies';
import { localPathNodeOf, type NodeFolder, type NodeFolders } from '@wherry/api/volume-usage';
import { isCoveredByBackups } from '../../life-cycle/backups/uncovered-volumes.ts';
import { locationOf, withReplacements } from '../../life-cycle/volume-moves/cluster-objects.ts';

type Sizes = Pick<VolumeFolder, 'usedBytes' | 'countTime' | 'capacityBytes' | 'availableBytes' | 'freeBytes'>;

/** A line of `wherry volume list`. `-o json` publishes the fields, and leaves out those that are unknown. */
export interface VolumeRow extends Sizes {
  readonly namespace: string;
  readonly claim: string;
  /**
   * The phase of the claim or the volume, or one of Importing, Reserved, Moving, Missing, Old, Incoming, Stale, Newest,
   * Diverged and Orphaned.
   */
  readonly status: string;
  readonly volume?: string | undefined;
  readonly node?: string | undefined;
  readonly path?: string | undefined;
  readonly request?: string | undefined;
  /** Null if the volume has no backup. */
  readonly lastBackupTime?: string | null;
  /** Set for a bound volume of a type that `wherry backup` does not save. */
  readonly isNeverBackedUp?: true;
  /** The folder of an unfinished import. */
  readonly importSource?: string;
  /** Set for an unused folder if the volume is not known to keep its data elsewhere. */
  readonly mayBeLastCopy?: true;
  /** Set for an unused folder that was replaced by older data, such as a backup. */
  readonly mayHaveLaterChanges?: true;
}

export type FolderRow = VolumeRow & Pick<NodeFolder, 'volume' | 'node' | 'path'>;

const statusWithoutVolume = { current: 'Orphaned', old: 'Old', incoming: 'Incoming' } as const;

/** Returns a row for each claim, for each volume whose claim is gone, and for each folder that no volume uses. */
export function volumeRowsOf(
  claims: readonly PersistentVolumeClaim[],
  stored: readonly PersistentVolume[],
  disks: NodeFolders,
): VolumeRow[] {
  const volumes = withReplacements(stored);
  const volumesByName = new Map(volumes.map((volume) => [volume.metadata.name, volume]));
  const unclaimed = new Set(volumes);
  const rows: VolumeRow[] = [];
  for (const claim of claims) {
    const { metadata, spec, status } = claim;
    const isPending = status?.phase === 'Pending';
    const volume = isPending ? findAwaitedImport(claim, volumes) : volumesByName.get(spec.volumeName ?? '');
    if (volume !== undefined) unclaimed.delete(volume);
    rows.push({
      namespace: metadata.namespace ?? '',
      claim: metadata.name,
      status: status?.phase ?? 'Pending',
      volume: spec.volumeName,
      request: spec.resources?.requests?.['storage'],
      ...(volume && describeVolume(volume, disks)),
    });
  }
  for (const volume of unclaimed) {
    const { namespace = '', name: claim = '' } = volume.spec.claimRef ?? {};
    rows.push({
      namespace,
      claim,
      status: volume.status?.phase ?? 'Pending',
      ...describeVolume(volume, disks),
    });
  }
  rows.push(...unusedFolderRows(claims, volumes, disks));
  return rows.sort((a, b) => a.namespace.localeCompare(b.namespace) || a.claim.localeCompare(b.claim));
}

/** Returns the rows of the folders that no pod gets. */
export function unusedFolderRows(
  claims: readonly PersistentVolumeClaim[],
  volumes: readonly PersistentVolume[],
  disks: NodeFolders,
): FolderRow[] {
  const rows: FolderRow[] = [];
  const claimed = new Set(
    claims.filter(({ metadata }) => !metadata.deletionTimestamp).map(({ spec }) => spec.volumeName),
  );
  for (const volume of volumes) {
    const { name, annotations } = volume.metadata;
    const { own, others } = copiesOf(volume, disks);
    const isKept = own !== undefined && (claimed.has(name) || volume.spec.persistentVolumeReclaimPolicy !== 'Delete');
    const isCurrent = isKept && !others.some(isUnknownToStore);
    for (const copy of others) {
      const wasReplaced =
        /\.before-restore-\d+$/.test(copy.path) || copy.node === annotations?.[volumeMove.uncopiedNodeAnnotation];
      rows.push({
        ...folderRow(copy, copy.status),
        ...(!isCurrent && { mayBeLastCopy: true }),
        ...(wasReplaced && { mayHaveLaterChanges: true }),
      });
    }
  }
  const names = new Set(volumes.map(({ metadata }) => metadata.name));
  for (const folder of disks.folders.filter(({ volume, isMissing }) => !names.has(volume) && !isMissing))
    rows.push({ ...folderRow(folder, statusWithoutVolume[folder.role]), mayBeLastCopy: true });
  // An owner can reuse a folder in a PersistentVolume with another name.
  const byPath = Map.groupBy(volumes, locationOf);
  return rows.filter(({ path, volume }) => (byPath.get(path) ?? []).every(({ metadata }) => metadata.name === volume));
}

function folderRow(folder: NodeFolder, status: string): FolderRow {
  const { volume, node, path } = folder;
  const [namespace = '', claim = ''] = folder.claim.split('/');
  return { namespace, claim, status, volume, node, path, ...sizesOf(folder) };
}

function describeVolume(volume: PersistentVolume, disks: NodeFolders): Partial<VolumeRow> {
  const { own: folder, isMissing } = copiesOf(volume, disks);
  const imported = volumeImportOf(volume);
  const isBound = volume.status?.phase === 'Bound';
  const recorded = disks.folders.filter(({ arrivalTime }) => arrivalTime !== undefined);
  return {
    volume: volume.metadata.name,
    node: nodeOf(volume, folder),
    path: locationOf(volume),
    lastBackupTime: lastBackupTimeOf(volume) ?? null,
    ...(folder && sizesOf(folder)),
    ...(isBound && !isCoveredByBackups(volume, recorded) && { isNeverBackedUp: true }),
    ...(imported?.step === 'copying' && { status: 'Importing', importSource: imported.source }),
    ...(imported?.step === 'reserved' && !volume.spec.claimRef?.uid && { status: 'Reserved' }),
    ...(volumeMoveOf(volume) && { status: 'Moving' }),
    ...(isMissing && { status: 'Missing' }),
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

function sizesOf({ usedBytes, countTime, capacityBytes, availableBytes, freeBytes }: NodeFolder): Sizes {
  return { usedBytes, countTime, capacityBytes, availableBytes, freeBytes };
}
