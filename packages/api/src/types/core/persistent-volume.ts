import {
  boolean,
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
  time,
  type Static,
} from '@wherry/apimachinery';
import {
  PersistentVolumeAccessMode,
  PersistentVolumeMode,
  PersistentVolumePhase,
  PersistentVolumeReclaimPolicy,
} from '../enums.ts';
import { inlineMessage } from '../numbering.ts';
import {
  cephFSFields,
  cinderFields,
  flexFields,
  iscsiFields,
  rbdFields,
  scaleIOFields,
  AWSElasticBlockStoreVolumeSource,
  AzureDiskVolumeSource,
  FCVolumeSource,
  FlockerVolumeSource,
  GCEPersistentDiskVolumeSource,
  PhotonPersistentDiskVolumeSource,
  PortworxVolumeSource,
  QuobyteVolumeSource,
  VsphereVirtualDiskVolumeSource,
} from './legacy-volume-sources.ts';
import { ObjectReference } from './references.ts';
import { NodeSelector } from './scheduling.ts';
import { HostPathVolumeSource, NFSVolumeSource } from './volume.ts';

export const AzureFilePersistentVolumeSource = object('io.k8s.api.core.v1.AzureFilePersistentVolumeSource', {
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
  secretName: required(1, string, 'Name of the Secret with the name and key of the storage account.'),
  secretNamespace: pointer(4, string, 'Namespace of the Secret. Defaults to the namespace of the pod.'),
  shareName: required(2, string, 'Name of the file share.'),
});
export type AzureFilePersistentVolumeSource = Static<typeof AzureFilePersistentVolumeSource>;

export const SecretReference = object(
  'io.k8s.api.core.v1.SecretReference',
  {
    name: optional(1, string, 'Name of the Secret.'),
    namespace: optional(2, string, 'Namespace of the Secret.'),
  },
  { mapType: 'atomic' },
);
export type SecretReference = Static<typeof SecretReference>;

export const CephFSPersistentVolumeSource = object(
  'io.k8s.api.core.v1.CephFSPersistentVolumeSource',
  cephFSFields(SecretReference),
);
export type CephFSPersistentVolumeSource = Static<typeof CephFSPersistentVolumeSource>;

export const CinderPersistentVolumeSource = object(
  'io.k8s.api.core.v1.CinderPersistentVolumeSource',
  cinderFields(SecretReference),
);
export type CinderPersistentVolumeSource = Static<typeof CinderPersistentVolumeSource>;

export const CSIPersistentVolumeSource = object('io.k8s.api.core.v1.CSIPersistentVolumeSource', {
  controllerExpandSecretRef: optional(9, SecretReference, 'Secret that the driver needs to expand the volume.'),
  controllerPublishSecretRef: optional(
    6,
    SecretReference,
    'Secret that the driver needs to attach the volume to a node.',
  ),
  driver: required(1, string, 'Name of the CSI driver.'),
  fsType: optional(4, string, 'File system type, such as ext4.'),
  nodeExpandSecretRef: optional(
    10,
    SecretReference,
    'Secret that the driver needs to expand the file system on the node.',
  ),
  nodePublishSecretRef: optional(8, SecretReference, 'Secret that the driver needs to mount the volume in a pod.'),
  nodeStageSecretRef: optional(7, SecretReference, 'Secret that the driver needs to prepare the volume on the node.'),
  readOnly: optional(3, boolean, 'Whether the volume is attached read-only.'),
  volumeAttributes: optional(5, map(string), 'Settings for the driver.'),
  volumeHandle: required(2, string, 'ID of the volume in the storage system.'),
});
export type CSIPersistentVolumeSource = Static<typeof CSIPersistentVolumeSource>;

export const FlexPersistentVolumeSource = object(
  'io.k8s.api.core.v1.FlexPersistentVolumeSource',
  flexFields(SecretReference),
);
export type FlexPersistentVolumeSource = Static<typeof FlexPersistentVolumeSource>;

export const GlusterfsPersistentVolumeSource = object('io.k8s.api.core.v1.GlusterfsPersistentVolumeSource', {
  endpoints: required(1, string, 'Name of the Endpoints object with the addresses of the Gluster servers.'),
  endpointsNamespace: pointer(4, string, 'Namespace of the Endpoints object. Defaults to the namespace of the claim.'),
  path: required(2, string, 'Name of the Gluster volume.'),
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
});
export type GlusterfsPersistentVolumeSource = Static<typeof GlusterfsPersistentVolumeSource>;

export const ISCSIPersistentVolumeSource = object(
  'io.k8s.api.core.v1.ISCSIPersistentVolumeSource',
  iscsiFields(SecretReference),
);
export type ISCSIPersistentVolumeSource = Static<typeof ISCSIPersistentVolumeSource>;

export const LocalVolumeSource = object('io.k8s.api.core.v1.LocalVolumeSource', {
  fsType: pointer(2, string, 'File system of the volume, if path is a block device.'),
  path: required(1, string, 'Path of the disk, partition or directory on the node.'),
});
export type LocalVolumeSource = Static<typeof LocalVolumeSource>;

export const VolumeNodeAffinity = object('io.k8s.api.core.v1.VolumeNodeAffinity', {
  required: optional(1, NodeSelector, 'Requirements for nodes that can access the volume.'),
});
export type VolumeNodeAffinity = Static<typeof VolumeNodeAffinity>;

export const RBDPersistentVolumeSource = object(
  'io.k8s.api.core.v1.RBDPersistentVolumeSource',
  rbdFields(SecretReference),
);
export type RBDPersistentVolumeSource = Static<typeof RBDPersistentVolumeSource>;

export const ScaleIOPersistentVolumeSource = object(
  'io.k8s.api.core.v1.ScaleIOPersistentVolumeSource',
  scaleIOFields(SecretReference),
);
export type ScaleIOPersistentVolumeSource = Static<typeof ScaleIOPersistentVolumeSource>;

export const StorageOSPersistentVolumeSource = object('io.k8s.api.core.v1.StorageOSPersistentVolumeSource', {
  fsType: optional(3, string, 'File system type, such as ext4.'),
  readOnly: optional(4, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: optional(5, ObjectReference, 'Secret with the credentials for the storage system.'),
  volumeName: optional(1, string, 'Name of the volume in its StorageOS namespace.'),
  volumeNamespace: optional(2, string, 'StorageOS namespace of the volume. Defaults to the namespace of the pod.'),
});
export type StorageOSPersistentVolumeSource = Static<typeof StorageOSPersistentVolumeSource>;

const inPersistentVolumeSource = inlineMessage(2, 'PersistentVolumeSource');

export const PersistentVolumeSpec = object('io.k8s.api.core.v1.PersistentVolumeSpec', {
  accessModes: optional(
    3,
    list(PersistentVolumeAccessMode, { listType: 'atomic' }),
    'How the volume can be mounted: ReadWriteOnce (by one node), ReadOnlyMany, ReadWriteMany or ReadWriteOncePod (by one pod).',
  ),
  awsElasticBlockStore: optional(
    inPersistentVolumeSource(2),
    AWSElasticBlockStoreVolumeSource,
    'Disk in AWS Elastic Block Store. Deprecated: use csi instead.',
  ),
  azureDisk: optional(
    inPersistentVolumeSource(16),
    AzureDiskVolumeSource,
    'Azure data disk. Deprecated: use csi instead.',
  ),
  azureFile: optional(
    inPersistentVolumeSource(13),
    AzureFilePersistentVolumeSource,
    'Azure file share. Deprecated: use csi instead.',
  ),
  capacity: optional(1, map(quantity), 'Storage capacity of the volume.'),
  cephfs: optional(
    inPersistentVolumeSource(9),
    CephFSPersistentVolumeSource,
    'Directory in CephFS. Deprecated: use csi instead.',
  ),
  cinder: optional(
    inPersistentVolumeSource(8),
    CinderPersistentVolumeSource,
    'OpenStack Cinder volume. Deprecated: use csi instead.',
  ),
  claimRef: optional(4, ObjectReference, 'PersistentVolumeClaim that the volume is bound to.', { mapType: 'granular' }),
  csi: optional(inPersistentVolumeSource(22), CSIPersistentVolumeSource, 'Volume that a CSI driver provides.'),
  fc: optional(inPersistentVolumeSource(10), FCVolumeSource, 'Disk that is connected with Fibre Channel.'),
  flexVolume: optional(
    inPersistentVolumeSource(12),
    FlexPersistentVolumeSource,
    'Volume of a FlexVolume driver, which is a program on the node. Deprecated: use csi instead.',
  ),
  flocker: optional(inPersistentVolumeSource(11), FlockerVolumeSource, 'Flocker dataset. Deprecated: use csi instead.'),
  gcePersistentDisk: optional(
    inPersistentVolumeSource(1),
    GCEPersistentDiskVolumeSource,
    'Persistent disk of Google Compute Engine. Deprecated: use csi instead.',
  ),
  glusterfs: optional(
    inPersistentVolumeSource(4),
    GlusterfsPersistentVolumeSource,
    'Gluster volume. Deprecated: use csi instead.',
  ),
  hostPath: optional(
    inPersistentVolumeSource(3),
    HostPathVolumeSource,
    'Directory on the node. Only for testing on a single node.',
  ),
  iscsi: optional(inPersistentVolumeSource(7), ISCSIPersistentVolumeSource, 'Disk that is connected with iSCSI.'),
  local: optional(inPersistentVolumeSource(20), LocalVolumeSource, 'Disk, partition or directory on one node.'),
  mountOptions: optional(7, list(string, { listType: 'atomic' }), 'Mount options, such as ro.'),
  nfs: optional(inPersistentVolumeSource(5), NFSVolumeSource, 'Share of an NFS server.'),
  nodeAffinity: optional(9, VolumeNodeAffinity, 'Constraints on the nodes from which the volume can be accessed.'),
  persistentVolumeReclaimPolicy: optional(
    5,
    PersistentVolumeReclaimPolicy,
    'What to do with the volume when its claim is deleted: Retain, Delete or Recycle (deprecated).',
  ),
  photonPersistentDisk: optional(
    inPersistentVolumeSource(17),
    PhotonPersistentDiskVolumeSource,
    'Persistent disk of Photon Controller. Deprecated: use csi instead.',
  ),
  portworxVolume: optional(
    inPersistentVolumeSource(18),
    PortworxVolumeSource,
    'Portworx volume. Deprecated: use csi instead.',
  ),
  quobyte: optional(inPersistentVolumeSource(15), QuobyteVolumeSource, 'Quobyte volume. Deprecated: use csi instead.'),
  rbd: optional(
    inPersistentVolumeSource(6),
    RBDPersistentVolumeSource,
    'Ceph block device. Deprecated: use csi instead.',
  ),
  scaleIO: optional(
    inPersistentVolumeSource(19),
    ScaleIOPersistentVolumeSource,
    'ScaleIO volume. Deprecated: use csi instead.',
  ),
  storageClassName: optional(6, string, 'Name of the StorageClass that the volume belongs to.'),
  storageos: optional(
    inPersistentVolumeSource(21),
    StorageOSPersistentVolumeSource,
    'StorageOS volume. Deprecated: use csi instead.',
  ),
  volumeAttributesClassName: pointer(10, string, 'Name of the VolumeAttributesClass of the volume.'),
  volumeMode: pointer(
    8,
    PersistentVolumeMode,
    'Whether the volume is used with a file system (Filesystem, the default) or as a block device (Block).',
  ),
  vsphereVolume: optional(
    inPersistentVolumeSource(14),
    VsphereVirtualDiskVolumeSource,
    'vSphere virtual disk. Deprecated: use csi instead.',
  ),
});
export type PersistentVolumeSpec = Static<typeof PersistentVolumeSpec>;

export const PersistentVolumeStatus = object('io.k8s.api.core.v1.PersistentVolumeStatus', {
  lastPhaseTransitionTime: pointer(4, time, 'Time of the last change of the phase.'),
  message: optional(2, string, 'Human-readable details about why the volume is in this phase.'),
  phase: optional(1, PersistentVolumePhase, 'Phase of the volume: Pending, Available, Bound, Released or Failed.'),
  reason: optional(3, string, 'Machine-readable reason for a failure, in CamelCase.'),
});
export type PersistentVolumeStatus = Static<typeof PersistentVolumeStatus>;

export const PersistentVolume = object(
  'io.k8s.api.core.v1.PersistentVolume',
  {
    ...objectFields,
    spec: stored(2, PersistentVolumeSpec, 'Desired state of the object.'),
    status: optional(3, PersistentVolumeStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'A piece of storage in the cluster, which a PersistentVolumeClaim can be bound to.' },
);
export type PersistentVolume = Static<typeof PersistentVolume>;
