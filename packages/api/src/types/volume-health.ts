import { list, object, optional, pointer, required, string, time, type Static } from '@wherry/apimachinery';
import {
  PersistentVolumeAccessMode,
  PersistentVolumeMode,
  StorageHealthStatusType,
  VolumeHealthStatusType,
} from './enums.ts';

export const VolumeHealthCondition = object('io.k8s.api.core.v1.VolumeHealthCondition', {
  message: optional(3, string, 'Description of the problem.'),
  reason: required(2, string, 'Cause of the problem, as one word in camel case.'),
  status: required(1, VolumeHealthStatusType, 'Type of the problem.'),
});
export type VolumeHealthCondition = Static<typeof VolumeHealthCondition>;

const volumeConditions = list(VolumeHealthCondition, {
  listType: 'map',
  mapKeys: ['status', 'reason'],
  patchStrategy: 'merge',
  patchMergeKey: 'status',
});

export const VolumeHealthStatus = object('io.k8s.api.core.v1.VolumeHealthStatus', {
  healthConditions: optional(1, volumeConditions, 'Problems of the volume.'),
  lastTransitionTime: optional(2, time, 'Time of the last change.'),
});
export type VolumeHealthStatus = Static<typeof VolumeHealthStatus>;

export const PodVolumeHealth = object('io.k8s.api.core.v1.PodVolumeHealth', {
  healthConditions: optional(2, volumeConditions, 'Problems of the volume.'),
  lastTransitionTime: optional(3, time, 'Time of the last change.'),
  name: required(1, string, 'Name of the volume in the pod.'),
});
export type PodVolumeHealth = Static<typeof PodVolumeHealth>;

export const StorageHealthCondition = object('io.k8s.api.storage.v1.StorageHealthCondition', {
  accessMode: pointer(4, PersistentVolumeAccessMode, 'Access mode of the affected volumes.'),
  lastTransitionTime: optional(6, time, 'Time of the last change.'),
  message: optional(3, string, 'Description of the problem.'),
  reason: required(2, string, 'Cause of the problem, as one word in camel case.'),
  status: required(1, StorageHealthStatusType, 'Type of the problem.'),
  volumeMode: pointer(5, PersistentVolumeMode, 'Mode of the affected volumes.'),
});
export type StorageHealthCondition = Static<typeof StorageHealthCondition>;

export const StorageHealth = object('io.k8s.api.storage.v1.StorageHealth', {
  healthConditions: optional(2, list(StorageHealthCondition, { listType: 'atomic' }), 'Problems of the storage.'),
  name: required(1, string, 'Name of the CSI driver.'),
});
export type StorageHealth = Static<typeof StorageHealth>;

export const CSINodeStatus = object('io.k8s.api.storage.v1.CSINodeStatus', {
  storageHealth: optional(
    1,
    list(StorageHealth, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
    'Problems that the drivers of the node report.',
  ),
});
export type CSINodeStatus = Static<typeof CSINodeStatus>;
