import {
  boolean,
  int32,
  int64,
  LabelSelector,
  list,
  map,
  object,
  objectFields,
  ObjectMeta,
  optional,
  pointer,
  quantity,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { PersistentVolumeReclaimPolicy, VolumeBindingMode } from './enums.ts';
import { PersistentVolumeSpec } from './core/persistent-volume.ts';
import { CSINodeStatus } from './volume-health.ts';

export const TopologySelectorLabelRequirement = object('io.k8s.api.core.v1.TopologySelectorLabelRequirement', {
  key: required(1, string, 'Label key that the requirement applies to.'),
  values: required(2, list(string, { listType: 'atomic' }), 'Values, of which one must match.'),
});
export type TopologySelectorLabelRequirement = Static<typeof TopologySelectorLabelRequirement>;

export const TopologySelectorTerm = object(
  'io.k8s.api.core.v1.TopologySelectorTerm',
  {
    matchLabelExpressions: optional(
      1,
      list(TopologySelectorLabelRequirement, { listType: 'atomic' }),
      'Requirements for the labels of the nodes. All of them must be met.',
    ),
  },
  { mapType: 'atomic' },
);
export type TopologySelectorTerm = Static<typeof TopologySelectorTerm>;

export const StorageClass = object(
  'io.k8s.api.storage.v1.StorageClass',
  {
    allowVolumeExpansion: pointer(6, boolean, 'Whether claims of this class can be resized.'),
    allowedTopologies: optional(
      8,
      list(TopologySelectorTerm, { listType: 'atomic' }),
      'Nodes on which volumes can be provisioned, by their labels.',
    ),
    ...objectFields,
    mountOptions: optional(5, list(string, { listType: 'atomic' }), 'Mount options for volumes of this class.'),
    parameters: optional(3, map(string), 'Parameters for the provisioner.'),
    provisioner: required(2, string, 'Name of the provisioner that creates the volumes. It cannot be changed.'),
    reclaimPolicy: pointer(
      4,
      PersistentVolumeReclaimPolicy,
      'What to do with a volume when its claim is deleted: Delete (the default) or Retain.',
    ),
    volumeBindingMode: pointer(
      7,
      VolumeBindingMode,
      'When to provision and bind volumes: Immediate (the default), or WaitForFirstConsumer for when a pod uses the claim.',
    ),
  },
  { doc: 'A class of storage, which defines how volumes for claims are provisioned.' },
);
export type StorageClass = Static<typeof StorageClass>;

/**
 * Whether a StorageClass is marked as default. Claims without a StorageClass get the default class, or the newest one
 * if several are marked.
 */
export function isDefaultStorageClass({ metadata }: StorageClass): boolean {
  const annotationNames = [
    'storageclass.kubernetes.io/is-default-class',
    'storageclass.beta.kubernetes.io/is-default-class',
  ];
  return annotationNames.some((name) => metadata.annotations?.[name] === 'true');
}

export const StorageTokenRequest = object('io.k8s.api.storage.v1.TokenRequest', {
  audience: required(1, string, 'Audience of the token.'),
  expirationSeconds: pointer(2, int64, 'Lifetime of the token in seconds.'),
});
export type StorageTokenRequest = Static<typeof StorageTokenRequest>;

export const CSIDriverSpec = object('io.k8s.api.storage.v1.CSIDriverSpec', {
  attachRequired: pointer(
    1,
    boolean,
    'Whether volumes must be attached to a node before they are mounted. It cannot be changed.',
  ),
  fsGroupPolicy: pointer(
    5,
    string,
    'When Kubernetes changes the owner and permissions of files in a volume: ReadWriteOnceWithFSType (the default), File or None.',
  ),
  nodeAllocatableUpdatePeriodSeconds: pointer(
    9,
    int64,
    'Interval in seconds between updates of the number of volumes that can be attached to a node.',
  ),
  podInfoOnMount: pointer(2, boolean, 'Whether the driver receives information about the pod when it mounts a volume.'),
  preventPodSchedulingIfMissing: pointer(
    11,
    boolean,
    'Whether pods with volumes of this driver can only be scheduled to nodes that run the driver.',
  ),
  requiresRepublish: pointer(
    7,
    boolean,
    'Whether the driver is called periodically for mounted volumes, for example to renew credentials.',
  ),
  seLinuxMount: pointer(8, boolean, 'Whether the driver supports mounting volumes with an SELinux context.'),
  serviceAccountTokenInSecrets: pointer(
    10,
    boolean,
    'Whether the driver receives service account tokens in the secrets field instead of the volume context.',
  ),
  storageCapacity: pointer(
    4,
    boolean,
    'Whether the driver publishes its available capacity, which the scheduler then takes into account.',
  ),
  tokenRequests: optional(
    6,
    list(StorageTokenRequest, { listType: 'atomic' }),
    "Tokens of the pod's service account that the driver needs.",
  ),
  volumeLifecycleModes: optional(
    3,
    list(string, { listType: 'set' }),
    'Types of volumes that the driver supports: Persistent (the default), Ephemeral or both. It cannot be changed.',
  ),
});
export type CSIDriverSpec = Static<typeof CSIDriverSpec>;

export const CSIDriver = object(
  'io.k8s.api.storage.v1.CSIDriver',
  {
    ...objectFields,
    spec: required(2, CSIDriverSpec, 'Desired state of the object.'),
  },
  { doc: 'Describes a CSI driver and the features that it supports.' },
);
export type CSIDriver = Static<typeof CSIDriver>;

export const VolumeNodeResources = object('io.k8s.api.storage.v1.VolumeNodeResources', {
  count: pointer(1, int32, 'Maximum number of volumes that can be attached to the node.'),
});
export type VolumeNodeResources = Static<typeof VolumeNodeResources>;

export const CSINodeDriver = object('io.k8s.api.storage.v1.CSINodeDriver', {
  allocatable: optional(4, VolumeNodeResources, 'Volume resources of the driver on the node.'),
  name: required(1, string, 'Name of the CSI driver.'),
  nodeID: required(2, string, 'ID of the node, as the driver defines it.'),
  topologyKeys: optional(3, list(string, { listType: 'atomic' }), 'Node labels that the driver uses for its topology.'),
});
export type CSINodeDriver = Static<typeof CSINodeDriver>;

export const CSINodeSpec = object('io.k8s.api.storage.v1.CSINodeSpec', {
  drivers: required(
    1,
    list(CSINodeDriver, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
    'CSI drivers that run on the node.',
  ),
});
export type CSINodeSpec = Static<typeof CSINodeSpec>;

export const CSINode = object(
  'io.k8s.api.storage.v1.CSINode',
  {
    ...objectFields,
    spec: required(2, CSINodeSpec, 'Desired state of the object.'),
    status: optional(3, CSINodeStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'The CSI drivers of a node. The object has the same name as the node.' },
);
export type CSINode = Static<typeof CSINode>;

export const CSIStorageCapacity = object(
  'io.k8s.api.storage.v1.CSIStorageCapacity',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    capacity: pointer(4, quantity, 'Available capacity.'),
    kind: optional(string, 'Kind of this object.'),
    maximumVolumeSize: pointer(5, quantity, 'Maximum size of a single volume.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    nodeTopology: optional(
      2,
      LabelSelector,
      'Selects the nodes that the capacity is available for. It cannot be changed.',
    ),
    storageClassName: required(
      3,
      string,
      'Name of the StorageClass that the capacity is available for. It cannot be changed.',
    ),
  },
  { doc: 'Available capacity of a CSI driver for a StorageClass, in a part of the cluster.' },
);
export type CSIStorageCapacity = Static<typeof CSIStorageCapacity>;

export const VolumeAttachmentSource = object('io.k8s.api.storage.v1.VolumeAttachmentSource', {
  inlineVolumeSpec: optional(
    2,
    PersistentVolumeSpec,
    'Specification of a volume that has no PersistentVolume. Cannot be used together with persistentVolumeName.',
  ),
  persistentVolumeName: pointer(1, string, 'Name of the PersistentVolume.'),
});
export type VolumeAttachmentSource = Static<typeof VolumeAttachmentSource>;

export const VolumeAttachmentSpec = object('io.k8s.api.storage.v1.VolumeAttachmentSpec', {
  attacher: required(1, string, 'Name of the CSI driver that attaches the volume.'),
  nodeName: required(3, string, 'Name of the node to attach the volume to.'),
  source: required(2, VolumeAttachmentSource, 'Volume to attach.'),
});
export type VolumeAttachmentSpec = Static<typeof VolumeAttachmentSpec>;

export const VolumeError = object('io.k8s.api.storage.v1.VolumeError', {
  errorCode: pointer(3, int32, 'gRPC status code of the error.'),
  message: optional(2, string, 'Human-readable description of the error.'),
  time: optional(1, time, 'Time at which the error occurred.'),
});
export type VolumeError = Static<typeof VolumeError>;

export const VolumeAttachmentStatus = object('io.k8s.api.storage.v1.VolumeAttachmentStatus', {
  attachError: optional(3, VolumeError, 'Last error when attaching the volume.'),
  attached: required(1, boolean, 'Whether the volume is attached.'),
  attachmentMetadata: optional(2, map(string), 'Information from the CSI driver for mounting the volume.'),
  detachError: optional(4, VolumeError, 'Last error when detaching the volume.'),
});
export type VolumeAttachmentStatus = Static<typeof VolumeAttachmentStatus>;

export const VolumeAttachment = object(
  'io.k8s.api.storage.v1.VolumeAttachment',
  {
    ...objectFields,
    spec: required(2, VolumeAttachmentSpec, 'Desired state of the object.'),
    status: optional(3, VolumeAttachmentStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A request to attach a volume to a node.' },
);
export type VolumeAttachment = Static<typeof VolumeAttachment>;

export const VolumeAttributesClass = object(
  'io.k8s.api.storage.v1.VolumeAttributesClass',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    driverName: required(2, string, 'Name of the CSI driver. It cannot be changed.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    parameters: optional(
      3,
      map(string),
      'Volume attributes, as parameters for the CSI driver. They cannot be changed.',
    ),
  },
  { doc: 'A class of volume attributes that can be changed while a volume is in use.' },
);
export type VolumeAttributesClass = Static<typeof VolumeAttributesClass>;
