import {
  csiDriverColumns,
  csiNodeColumns,
  csiStorageCapacityColumns,
  storageClassColumns,
  storageVersionMigrationColumns,
  volumeAttachmentColumns,
  volumeAttributesClassColumns,
} from '../columns/storage.ts';
import {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
  VolumeAttributesClass,
} from '../types/storage.ts';
import { StorageVersionMigration } from '../types/storage-migration.ts';
import { defineResource } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const storageClasses: Resource<StorageClass> = defineResource<StorageClass>({
  group: 'storage.k8s.io',
  kind: 'StorageClass',
  plural: 'storageclasses',
  shortNames: ['sc'],
  namespaced: false,
  schema: StorageClass,
  columns: storageClassColumns,
});

export const volumeAttachments: Resource<VolumeAttachment> = defineResource<VolumeAttachment>({
  group: 'storage.k8s.io',
  kind: 'VolumeAttachment',
  plural: 'volumeattachments',
  namespaced: false,
  schema: VolumeAttachment,
  subresources: ['status'],
  columns: volumeAttachmentColumns,
});

export const csiDrivers: Resource<CSIDriver> = defineResource<CSIDriver>({
  group: 'storage.k8s.io',
  kind: 'CSIDriver',
  plural: 'csidrivers',
  namespaced: false,
  schema: CSIDriver,
  columns: csiDriverColumns,
});

export const csiNodes: Resource<CSINode> = defineResource<CSINode>({
  group: 'storage.k8s.io',
  kind: 'CSINode',
  plural: 'csinodes',
  namespaced: false,
  schema: CSINode,
  columns: csiNodeColumns,
});

export const csiStorageCapacities: Resource<CSIStorageCapacity> = defineResource<CSIStorageCapacity>({
  group: 'storage.k8s.io',
  kind: 'CSIStorageCapacity',
  plural: 'csistoragecapacities',
  schema: CSIStorageCapacity,
  columns: csiStorageCapacityColumns,
});

export const volumeAttributesClasses: Resource<VolumeAttributesClass> = defineResource<VolumeAttributesClass>({
  group: 'storage.k8s.io',
  kind: 'VolumeAttributesClass',
  plural: 'volumeattributesclasses',
  shortNames: ['vac'],
  namespaced: false,
  schema: VolumeAttributesClass,
  columns: volumeAttributesClassColumns,
});

export const storageVersionMigrations: Resource<StorageVersionMigration> = defineResource<StorageVersionMigration>({
  group: 'storagemigration.k8s.io',
  kind: 'StorageVersionMigration',
  plural: 'storageversionmigrations',
  namespaced: false,
  schema: StorageVersionMigration,
  columns: storageVersionMigrationColumns,
  subresources: ['status'],
});
