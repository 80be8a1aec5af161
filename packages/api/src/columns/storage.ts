import { formatGroupResource, type KubeObject } from '@wherry/apimachinery';
import { storageClassOf } from '../logic/upstream/volume-binding.ts';
import type { Column } from '../resource.ts';
import type { PersistentVolumeClaim } from '../types/core/persistent-volume-claim.ts';
import type { PersistentVolume } from '../types/core/persistent-volume.ts';
import {
  isDefaultStorageClass,
  type CSIDriver,
  type CSINode,
  type CSIStorageCapacity,
  type StorageClass,
  type VolumeAttachment,
  type VolumeAttributesClass,
} from '../types/storage.ts';
import { hasMigrationCondition, type StorageVersionMigration } from '../types/storage-migration.ts';
import { ageColumn, column, nameColumn, wideColumn } from './column.ts';

const unsetValue = '<unset>';

export const persistentVolumeColumns: readonly Column<PersistentVolume>[] = [
  nameColumn,
  column('Capacity', 'Capacity of the volume.', ({ spec }) => spec.capacity?.['storage'] ?? '0'),
  column('Access Modes', 'Access modes of the volume.', ({ spec }) => formatAccessModes(spec.accessModes)),
  column(
    'Reclaim Policy',
    'What happens to the volume when its claim is deleted.',
    ({ spec }) => spec.persistentVolumeReclaimPolicy ?? '',
  ),
  column('Status', 'Phase of the volume or claim.', formatPhase),
  column('Claim', 'Claim that the volume is bound to.', ({ spec: { claimRef } }) =>
    claimRef === undefined ? '' : `${claimRef.namespace ?? ''}/${claimRef.name ?? ''}`,
  ),
  column('StorageClass', 'Name of the StorageClass.', storageClassOf),
  column(
    'VolumeAttributesClass',
    'Name of the VolumeAttributesClass.',
    ({ spec }) => spec.volumeAttributesClassName ?? unsetValue,
  ),
  column('Reason', 'Reason of the status.', ({ status }) => status?.reason ?? ''),
  ageColumn,
  wideColumn('VolumeMode', 'Filesystem or Block.', ({ spec }) => spec.volumeMode ?? unsetValue),
];

/**
 * Printer columns of PersistentVolumeClaims. Capacity and access modes stay empty until the claim is bound to a volume.
 */
export const persistentVolumeClaimColumns: readonly Column<PersistentVolumeClaim>[] = [
  nameColumn,
  column('Status', 'Phase of the volume or claim.', formatPhase),
  column('Volume', 'Name of the bound PersistentVolume.', ({ spec }) => spec.volumeName ?? ''),
  column('Capacity', 'Capacity of the volume.', ({ spec, status }) =>
    spec.volumeName ? (status?.capacity?.['storage'] ?? '0') : '',
  ),
  column('Access Modes', 'Access modes of the volume.', ({ spec, status }) =>
    spec.volumeName ? formatAccessModes(status?.accessModes) : '',
  ),
  column('StorageClass', 'Name of the StorageClass.', storageClassOf),
  column(
    'VolumeAttributesClass',
    'Name of the VolumeAttributesClass.',
    ({ spec }) => spec.volumeAttributesClassName ?? unsetValue,
  ),
  ageColumn,
  wideColumn('VolumeMode', 'Filesystem or Block.', ({ spec }) => spec.volumeMode ?? unsetValue),
];

function formatPhase({
  metadata,
  status,
}: KubeObject & { status?: { phase?: string | undefined } | undefined }): string {
  return metadata.deletionTimestamp === undefined ? (status?.phase ?? '') : 'Terminating';
}

const accessModeAbbreviations = [
  ['ReadWriteOnce', 'RWO'],
  ['ReadOnlyMany', 'ROX'],
  ['ReadWriteMany', 'RWX'],
  ['ReadWriteOncePod', 'RWOP'],
] as const;

function formatAccessModes(given: readonly string[] | undefined): string {
  const present = accessModeAbbreviations.filter(([mode]) => given?.includes(mode));
  return present.map(([, short]) => short).join(',');
}

export const storageClassColumns: readonly Column<StorageClass>[] = [
  {
    ...nameColumn,
    cell: (object) => (isDefaultStorageClass(object) ? `${object.metadata.name} (default)` : object.metadata.name),
  },
  column('Provisioner', 'Provisioner of the volumes.', ({ provisioner }) => provisioner),
  column(
    'ReclaimPolicy',
    'What happens to a volume when its claim is deleted.',
    (object) => object.reclaimPolicy ?? 'Delete',
  ),
  column(
    'VolumeBindingMode',
    'When volumes are provisioned and bound.',
    (object) => object.volumeBindingMode ?? 'Immediate',
  ),
  column('AllowVolumeExpansion', 'Whether claims can be expanded.', (object) => object.allowVolumeExpansion === true),
  ageColumn,
];

export const volumeAttachmentColumns: readonly Column<VolumeAttachment>[] = [
  nameColumn,
  {
    ...nameColumn,
    name: 'Attacher',
    description: 'CSI driver that attaches the volume.',
    cell: ({ spec }) => spec.attacher,
  },
  column('PV', 'Name of the PersistentVolume.', ({ spec }) => spec.source.persistentVolumeName ?? ''),
  column('Node', 'Node that the volume is attached to.', ({ spec }) => spec.nodeName),
  column('Attached', 'Whether the volume is attached.', ({ status }) => status?.attached === true, 'boolean'),
  ageColumn,
];

export const csiDriverColumns: readonly Column<CSIDriver>[] = [
  nameColumn,
  column(
    'AttachRequired',
    'Whether volumes must be attached to a node.',
    ({ spec }) => spec.attachRequired !== false,
    'boolean',
  ),
  column(
    'PodInfoOnMount',
    'Whether the driver receives information about the pod.',
    ({ spec }) => spec.podInfoOnMount === true,
    'boolean',
  ),
  column(
    'StorageCapacity',
    'Whether the driver publishes its storage capacity.',
    ({ spec }) => spec.storageCapacity === true,
    'boolean',
  ),
  column('TokenRequests', 'Audiences of the service account tokens that the driver receives.', ({ spec }) =>
    spec.tokenRequests === undefined ? '<unset>' : spec.tokenRequests.map(({ audience }) => audience).join(','),
  ),
  column(
    'RequiresRepublish',
    'Whether volumes are published repeatedly.',
    ({ spec }) => spec.requiresRepublish === true,
    'boolean',
  ),
  column(
    'Modes',
    'Supported lifecycle modes of volumes.',
    ({ spec }) => (spec.volumeLifecycleModes ?? []).join(',') || '<none>',
  ),
  ageColumn,
];

export const csiNodeColumns: readonly Column<CSINode>[] = [
  nameColumn,
  column('Drivers', 'Number of CSI drivers on the node.', ({ spec }) => spec.drivers.length, 'integer'),
  ageColumn,
];

export const csiStorageCapacityColumns: readonly Column<CSIStorageCapacity>[] = [
  nameColumn,
  column('StorageClassName', 'Name of the StorageClass.', ({ storageClassName }) => storageClassName),
  column('Capacity', 'Available capacity.', ({ capacity }) => capacity ?? '<unset>'),
];

export const storageVersionMigrationColumns: readonly Column<StorageVersionMigration>[] = [
  nameColumn,
  column('Resource', 'Resource whose objects are written again.', ({ spec }) => formatGroupResource(spec.resource)),
  column('Status', 'Running, Succeeded or Failed; Unknown before the start.', (migration) => {
    const types = ['Succeeded', 'Failed', 'Running'] as const;
    return types.find((type) => hasMigrationCondition(migration, type)) ?? 'Unknown';
  }),
];

export const volumeAttributesClassColumns: readonly Column<VolumeAttributesClass>[] = [
  nameColumn,
  column('DriverName', 'CSI driver of the volumes.', ({ driverName }) => driverName),
  ageColumn,
];
