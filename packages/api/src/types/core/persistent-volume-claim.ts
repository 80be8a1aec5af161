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
  ClaimResourceStatus,
  PersistentVolumeAccessMode,
  PersistentVolumeClaimModifyVolumeStatus,
  PersistentVolumeClaimPhase,
  PersistentVolumeMode,
} from '../enums.ts';
import { renumbered } from '../numbering.ts';
import { VolumeHealthStatus } from '../volume-health.ts';
import { TypedLocalObjectReference, TypedObjectReference } from './references.ts';

export const VolumeResourceRequirements = object('io.k8s.api.core.v1.VolumeResourceRequirements', {
  limits: optional(1, map(quantity), 'Maximum amount of storage.'),
  requests: optional(2, map(quantity), 'Minimum amount of storage.'),
});
export type VolumeResourceRequirements = Static<typeof VolumeResourceRequirements>;

export const PersistentVolumeClaimSpec = object('io.k8s.api.core.v1.PersistentVolumeClaimSpec', {
  accessModes: optional(
    1,
    list(PersistentVolumeAccessMode, { listType: 'atomic' }),
    'How the volume can be mounted: ReadWriteOnce (by one node), ReadOnlyMany, ReadWriteMany or ReadWriteOncePod (by one pod).',
  ),
  dataSource: optional(
    7,
    TypedLocalObjectReference,
    'PersistentVolumeClaim or VolumeSnapshot whose data the new volume starts with.',
  ),
  dataSourceRef: optional(
    8,
    TypedObjectReference,
    'Object whose data the new volume starts with. Allows other kinds of objects than dataSource.',
  ),
  resources: alwaysWritten(2, VolumeResourceRequirements, 'Required storage capacity.'),
  selector: optional(4, LabelSelector, 'Selects the volumes that can be bound to the claim by their labels.'),
  storageClassName: pointer(
    5,
    string,
    'Name of the StorageClass of the claim. If not set, the default StorageClass is used.',
  ),
  volumeAttributesClassName: pointer(9, string, 'Name of the VolumeAttributesClass of the claim.'),
  volumeMode: pointer(
    6,
    PersistentVolumeMode,
    'Whether the volume is used with a file system (Filesystem, the default) or as a block device (Block).',
  ),
  volumeName: optional(3, string, 'Name of the PersistentVolume that is bound to the claim.'),
});
export type PersistentVolumeClaimSpec = Static<typeof PersistentVolumeClaimSpec>;

export const PersistentVolumeClaimTemplate = object('io.k8s.api.core.v1.PersistentVolumeClaimTemplate', {
  metadata: templateMetadata('Metadata of the claim, such as labels and annotations.'),
  spec: required(2, PersistentVolumeClaimSpec, 'Desired state of the claim.'),
});
export type PersistentVolumeClaimTemplate = Static<typeof PersistentVolumeClaimTemplate>;

export const PersistentVolumeClaimVolumeSource = object('io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource', {
  claimName: required(1, string, 'Name of the PersistentVolumeClaim, which must be in the same namespace.'),
  readOnly: optional(2, boolean, 'Whether to mount the volume read-only. Defaults to false.'),
});
export type PersistentVolumeClaimVolumeSource = Static<typeof PersistentVolumeClaimVolumeSource>;

export const PersistentVolumeClaimCondition = object('io.k8s.api.core.v1.PersistentVolumeClaimCondition', {
  lastProbeTime: optional(3, time, 'Time when the condition was last checked.'),
  ...renumbered(conditionFields, { lastTransitionTime: 4, message: 6, reason: 5 }),
});
export type PersistentVolumeClaimCondition = Static<typeof PersistentVolumeClaimCondition>;

export const ModifyVolumeStatus = object('io.k8s.api.core.v1.ModifyVolumeStatus', {
  status: required(
    2,
    PersistentVolumeClaimModifyVolumeStatus,
    'State of the change: Pending, InProgress or Infeasible.',
  ),
  targetVolumeAttributesClassName: optional(1, string, 'Name of the VolumeAttributesClass that the volume changes to.'),
});
export type ModifyVolumeStatus = Static<typeof ModifyVolumeStatus>;

export const PersistentVolumeClaimStatus = object('io.k8s.api.core.v1.PersistentVolumeClaimStatus', {
  accessModes: optional(
    2,
    list(PersistentVolumeAccessMode, { listType: 'atomic' }),
    'Access modes of the bound volume.',
  ),
  allocatedResourceStatuses: optional(
    7,
    map(ClaimResourceStatus, { mapType: 'granular' }),
    'Progress of resizing the volume.',
  ),
  allocatedResources: optional(5, map(quantity), 'Capacity that the volume has or is being resized to.'),
  capacity: optional(3, map(quantity), 'Capacity of the bound volume.'),
  conditions: optional(
    4,
    list(PersistentVolumeClaimCondition, {
      listType: 'map',
      mapKeys: ['type'],
      patchStrategy: 'merge',
      patchMergeKey: 'type',
    }),
    'Current conditions of the claim, such as Resizing.',
  ),
  currentVolumeAttributesClassName: pointer(
    8,
    string,
    'Name of the VolumeAttributesClass that the volume currently has.',
  ),
  healthStatus: optional(10, VolumeHealthStatus, 'Problems of the volume that its driver reports.'),
  modifyVolumeStatus: optional(9, ModifyVolumeStatus, 'Progress of changing the attributes of the volume.'),
  phase: optional(1, PersistentVolumeClaimPhase, 'Phase of the claim: Pending, Bound or Lost.'),
});
export type PersistentVolumeClaimStatus = Static<typeof PersistentVolumeClaimStatus>;

export const PersistentVolumeClaim = object(
  'io.k8s.api.core.v1.PersistentVolumeClaim',
  {
    ...objectFields,
    spec: stored(2, PersistentVolumeClaimSpec, 'Desired state of the object.'),
    status: optional(3, PersistentVolumeClaimStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A request for storage. It is bound to a PersistentVolume, which pods can then mount.' },
);
export type PersistentVolumeClaim = Static<typeof PersistentVolumeClaim>;
