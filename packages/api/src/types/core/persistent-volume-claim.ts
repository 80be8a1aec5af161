import {
  alwaysWritten,
  boolean,
  conditionFields,
  LabelSelector,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  quantity,
  required,
  stored,
  string,
  templateMetadata,
  time,
  type Static,
} from '@wherry/apimachinery';
import {
  PersistentVolumeAccessMode,
  PersistentVolumeClaimModifyVolumeStatus,
  PersistentVolumeClaimPhase,
  PersistentVolumeMode,
} from '../enums.ts';
import { TypedLocalObjectReference, TypedObjectReference } from './references.ts';

export const VolumeResourceRequirements = object('io.k8s.api.core.v1.VolumeResourceRequirements', {
  limits: optional(map(quantity), 'Maximum amount of storage.'),
  requests: optional(map(quantity), 'Minimum amount of storage.'),
});
export type VolumeResourceRequirements = Static<typeof VolumeResourceRequirements>;

export const PersistentVolumeClaimSpec = object('io.k8s.api.core.v1.PersistentVolumeClaimSpec', {
  accessModes: optional(
    list(PersistentVolumeAccessMode, { listType: 'atomic' }),
    'How the volume can be mounted: ReadWriteOnce (by one node), ReadOnlyMany, ReadWriteMany or ReadWriteOncePod (by one pod).',
  ),
  dataSource: optional(
    TypedLocalObjectReference,
    'PersistentVolumeClaim or VolumeSnapshot whose data the new volume starts with.',
  ),
  dataSourceRef: optional(
    TypedObjectReference,
    'Object whose data the new volume starts with. Allows other kinds of objects than dataSource.',
  ),
  resources: alwaysWritten(VolumeResourceRequirements, 'Required storage capacity.'),
  selector: optional(LabelSelector, 'Selects the volumes that can be bound to the claim by their labels.'),
  storageClassName: pointer(
    string,
    'Name of the StorageClass of the claim. If not set, the default StorageClass is used.',
  ),
  volumeAttributesClassName: pointer(string, 'Name of the VolumeAttributesClass of the claim.'),
  volumeMode: pointer(
    PersistentVolumeMode,
    'Whether the volume is used with a file system (Filesystem, the default) or as a block device (Block).',
  ),
  volumeName: optional(string, 'Name of the PersistentVolume that is bound to the claim.'),
});
export type PersistentVolumeClaimSpec = Static<typeof PersistentVolumeClaimSpec>;

export const PersistentVolumeClaimTemplate = object('io.k8s.api.core.v1.PersistentVolumeClaimTemplate', {
  metadata: templateMetadata('Metadata of the claim, such as labels and annotations.'),
  spec: required(PersistentVolumeClaimSpec, 'Desired state of the claim.'),
});
export type PersistentVolumeClaimTemplate = Static<typeof PersistentVolumeClaimTemplate>;

export const PersistentVolumeClaimVolumeSource = object('io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource', {
  claimName: required(string, 'Name of the PersistentVolumeClaim, which must be in the same namespace.'),
  readOnly: optional(boolean, 'Whether to mount the volume read-only. Defaults to false.'),
});
export type PersistentVolumeClaimVolumeSource = Static<typeof PersistentVolumeClaimVolumeSource>;

export const PersistentVolumeClaimCondition = object('io.k8s.api.core.v1.PersistentVolumeClaimCondition', {
  lastProbeTime: optional(time, 'Time when the condition was last checked.'),
  ...conditionFields,
});
export type PersistentVolumeClaimCondition = Static<typeof PersistentVolumeClaimCondition>;

export const ModifyVolumeStatus = object('io.k8s.api.core.v1.ModifyVolumeStatus', {
  status: required(PersistentVolumeClaimModifyVolumeStatus, 'State of the change: Pending, InProgress or Infeasible.'),
  targetVolumeAttributesClassName: optional(string, 'Name of the VolumeAttributesClass that the volume changes to.'),
});
export type ModifyVolumeStatus = Static<typeof ModifyVolumeStatus>;

export const PersistentVolumeClaimStatus = object('io.k8s.api.core.v1.PersistentVolumeClaimStatus', {
  accessModes: optional(list(PersistentVolumeAccessMode, { listType: 'atomic' }), 'Access modes of the bound volume.'),
  allocatedResourceStatuses: optional(map(string, { mapType: 'granular' }), 'Progress of resizing the volume.'),
  allocatedResources: optional(map(quantity), 'Capacity that the volume has or is being resized to.'),
  capacity: optional(map(quantity), 'Capacity of the bound volume.'),
  conditions: optional(
    list(PersistentVolumeClaimCondition, {
      listType: 'map',
      mapKeys: ['type'],
      patchStrategy: 'merge',
      patchMergeKey: 'type',
    }),
    'Current conditions of the claim, such as Resizing.',
  ),
  currentVolumeAttributesClassName: pointer(string, 'Name of the VolumeAttributesClass that the volume currently has.'),
  modifyVolumeStatus: optional(ModifyVolumeStatus, 'Progress of changing the attributes of the volume.'),
  phase: optional(PersistentVolumeClaimPhase, 'Phase of the claim: Pending, Bound or Lost.'),
});
export type PersistentVolumeClaimStatus = Static<typeof PersistentVolumeClaimStatus>;

export const PersistentVolumeClaim = object(
  'io.k8s.api.core.v1.PersistentVolumeClaim',
  {
    ...objectFields,
    spec: stored(PersistentVolumeClaimSpec, 'Desired state of the object.'),
    status: optional(PersistentVolumeClaimStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A request for storage. It is bound to a PersistentVolume, which pods can then mount.' },
);
export type PersistentVolumeClaim = Static<typeof PersistentVolumeClaim>;
