import {
  boolean,
  int32,
  list,
  map,
  object,
  optional,
  pointer,
  required,
  string,
  type Schema,
  type Static,
  type Typed,
} from '@wherry/apimachinery';
import { AzureDataDiskCachingMode, AzureDataDiskKind } from '../enums.ts';
import { LocalObjectReference } from './references.ts';

/*
 * Functions such as cephFSFields() return the fields of a volume source. Pods and PersistentVolumes have different types
 * of references to Secrets.
 */

export const AWSElasticBlockStoreVolumeSource = object('io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource', {
  fsType: optional(2, string, 'File system type, such as ext4.'),
  partition: optional(3, int32, 'Number of the partition to mount. By default, the whole disk is mounted.'),
  readOnly: optional(4, boolean, 'Whether the volume is mounted read-only.'),
  volumeID: required(1, string, 'ID of the EBS volume.'),
});
export type AWSElasticBlockStoreVolumeSource = Static<typeof AWSElasticBlockStoreVolumeSource>;

export const AzureDiskVolumeSource = object('io.k8s.api.core.v1.AzureDiskVolumeSource', {
  cachingMode: pointer(3, AzureDataDiskCachingMode, 'Cache of the host for the disk: None, ReadOnly or ReadWrite.'),
  diskName: required(1, string, 'Name of the disk.'),
  diskURI: required(2, string, 'URI of the disk.'),
  fsType: pointer(4, string, 'File system type, such as ext4.'),
  kind: pointer(
    6,
    AzureDataDiskKind,
    'Type of the disk: Managed, Dedicated (one storage account for each disk) or Shared.',
  ),
  readOnly: pointer(5, boolean, 'Whether the volume is mounted read-only.'),
});
export type AzureDiskVolumeSource = Static<typeof AzureDiskVolumeSource>;

export const AzureFileVolumeSource = object('io.k8s.api.core.v1.AzureFileVolumeSource', {
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
  secretName: required(1, string, 'Name of the Secret with the name and key of the storage account.'),
  shareName: required(2, string, 'Name of the file share.'),
});
export type AzureFileVolumeSource = Static<typeof AzureFileVolumeSource>;

export const cephFSFields = <T>(reference: Schema & Typed<T>) => ({
  monitors: required(1, list(string, { listType: 'atomic' }), 'Addresses of the Ceph monitors.'),
  path: optional(2, string, 'Directory to mount. Defaults to /.'),
  readOnly: optional(6, boolean, 'Whether the volume is mounted read-only.'),
  secretFile: optional(4, string, 'File with the key of the Ceph user. Defaults to /etc/ceph/user.secret.'),
  secretRef: optional(5, reference, 'Secret with the key of the Ceph user. It replaces secretFile.'),
  user: optional(3, string, 'Name of the Ceph user. Defaults to admin.'),
});
export const CephFSVolumeSource = object('io.k8s.api.core.v1.CephFSVolumeSource', cephFSFields(LocalObjectReference));
export type CephFSVolumeSource = Static<typeof CephFSVolumeSource>;

export const cinderFields = <T>(reference: Schema & Typed<T>) => ({
  fsType: optional(2, string, 'File system type, such as ext4.'),
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: optional(4, reference, 'Secret with the parameters for the connection to OpenStack.'),
  volumeID: required(1, string, 'ID of the Cinder volume.'),
});
export const CinderVolumeSource = object('io.k8s.api.core.v1.CinderVolumeSource', cinderFields(LocalObjectReference));
export type CinderVolumeSource = Static<typeof CinderVolumeSource>;

export const FCVolumeSource = object('io.k8s.api.core.v1.FCVolumeSource', {
  fsType: optional(3, string, 'File system type, such as ext4.'),
  lun: pointer(2, int32, 'Logical unit number of the target.'),
  readOnly: optional(4, boolean, 'Whether the volume is mounted read-only.'),
  targetWWNs: optional(
    1,
    list(string, { listType: 'atomic' }),
    'World Wide Names of the targets. They are used together with lun.',
  ),
  wwids: optional(
    5,
    list(string, { listType: 'atomic' }),
    'World Wide Identifiers of the volume. They replace targetWWNs and lun.',
  ),
});
export type FCVolumeSource = Static<typeof FCVolumeSource>;

export const flexFields = <T>(reference: Schema & Typed<T>) => ({
  driver: required(1, string, 'Name of the driver.'),
  fsType: optional(2, string, 'File system type. The default depends on the driver.'),
  options: optional(5, map(string), 'Options for the driver.'),
  readOnly: optional(4, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: optional(3, reference, 'Secret whose data is passed to the driver.'),
});
export const FlexVolumeSource = object('io.k8s.api.core.v1.FlexVolumeSource', flexFields(LocalObjectReference));
export type FlexVolumeSource = Static<typeof FlexVolumeSource>;

export const FlockerVolumeSource = object('io.k8s.api.core.v1.FlockerVolumeSource', {
  datasetName: optional(1, string, 'Name of the dataset.'),
  datasetUUID: optional(2, string, 'UUID of the dataset.'),
});
export type FlockerVolumeSource = Static<typeof FlockerVolumeSource>;

export const GCEPersistentDiskVolumeSource = object('io.k8s.api.core.v1.GCEPersistentDiskVolumeSource', {
  fsType: optional(2, string, 'File system type, such as ext4.'),
  partition: optional(3, int32, 'Number of the partition to mount. By default, the whole disk is mounted.'),
  pdName: required(1, string, 'Name of the disk.'),
  readOnly: optional(4, boolean, 'Whether the volume is mounted read-only.'),
});
export type GCEPersistentDiskVolumeSource = Static<typeof GCEPersistentDiskVolumeSource>;

export const GitRepoVolumeSource = object('io.k8s.api.core.v1.GitRepoVolumeSource', {
  directory: optional(
    3,
    string,
    'Directory for the files of the repository, relative to the volume. By default, a directory with the name of the repository.',
  ),
  repository: required(1, string, 'URL of the repository.'),
  revision: optional(2, string, 'Commit to check out.'),
});
export type GitRepoVolumeSource = Static<typeof GitRepoVolumeSource>;

export const GlusterfsVolumeSource = object('io.k8s.api.core.v1.GlusterfsVolumeSource', {
  endpoints: required(1, string, 'Name of the Endpoints object with the addresses of the Gluster servers.'),
  path: required(2, string, 'Name of the Gluster volume.'),
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
});
export type GlusterfsVolumeSource = Static<typeof GlusterfsVolumeSource>;

export const iscsiFields = <T>(reference: Schema & Typed<T>) => ({
  chapAuthDiscovery: optional(8, boolean, 'Whether the discovery of targets uses CHAP authentication.'),
  chapAuthSession: optional(11, boolean, 'Whether sessions use CHAP authentication.'),
  fsType: optional(5, string, 'File system type, such as ext4.'),
  initiatorName: pointer(12, string, 'iSCSI name of the initiator, which replaces the name of the node.'),
  iqn: required(2, string, 'iSCSI name of the target.'),
  iscsiInterface: optional(4, string, 'Name of the iSCSI interface. Defaults to default, which uses TCP.'),
  lun: required(3, int32, 'Logical unit number of the target.'),
  portals: optional(7, list(string, { listType: 'atomic' }), 'Addresses of further portals of the target.'),
  readOnly: optional(6, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: optional(10, reference, 'Secret with the CHAP credentials.'),
  targetPortal: required(1, string, 'Address of the portal, such as 192.0.2.1:3260.'),
});
export const ISCSIVolumeSource = object('io.k8s.api.core.v1.ISCSIVolumeSource', iscsiFields(LocalObjectReference));
export type ISCSIVolumeSource = Static<typeof ISCSIVolumeSource>;

export const PhotonPersistentDiskVolumeSource = object('io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource', {
  fsType: optional(2, string, 'File system type, such as ext4.'),
  pdID: required(1, string, 'ID of the disk.'),
});
export type PhotonPersistentDiskVolumeSource = Static<typeof PhotonPersistentDiskVolumeSource>;

export const PortworxVolumeSource = object('io.k8s.api.core.v1.PortworxVolumeSource', {
  fsType: optional(2, string, 'File system type, such as ext4.'),
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
  volumeID: required(1, string, 'ID of the Portworx volume.'),
});
export type PortworxVolumeSource = Static<typeof PortworxVolumeSource>;

export const QuobyteVolumeSource = object('io.k8s.api.core.v1.QuobyteVolumeSource', {
  group: optional(5, string, 'Group that owns the files.'),
  readOnly: optional(3, boolean, 'Whether the volume is mounted read-only.'),
  registry: required(1, string, 'Addresses of the Quobyte registries, as host:port, separated by commas.'),
  tenant: optional(6, string, 'Name of the Quobyte tenant.'),
  user: optional(4, string, 'User that owns the files.'),
  volume: required(2, string, 'Name of the Quobyte volume.'),
});
export type QuobyteVolumeSource = Static<typeof QuobyteVolumeSource>;

export const rbdFields = <T>(reference: Schema & Typed<T>) => ({
  fsType: optional(3, string, 'File system type, such as ext4.'),
  image: required(2, string, 'Name of the image.'),
  keyring: optional(6, string, 'File with the keyring of the Ceph user. Defaults to /etc/ceph/keyring.'),
  monitors: required(1, list(string, { listType: 'atomic' }), 'Addresses of the Ceph monitors.'),
  pool: optional(4, string, 'Name of the pool. Defaults to rbd.'),
  readOnly: optional(8, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: optional(7, reference, 'Secret with the key of the Ceph user. It replaces keyring.'),
  user: optional(5, string, 'Name of the Ceph user. Defaults to admin.'),
});
export const RBDVolumeSource = object('io.k8s.api.core.v1.RBDVolumeSource', rbdFields(LocalObjectReference));
export type RBDVolumeSource = Static<typeof RBDVolumeSource>;

export const scaleIOFields = <T>(reference: Schema & Typed<T>) => ({
  fsType: optional(9, string, 'File system type, such as ext4.'),
  gateway: required(1, string, 'Address of the API gateway.'),
  protectionDomain: optional(5, string, 'Name of the protection domain.'),
  readOnly: optional(10, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: required(3, reference, 'Secret with the credentials for the storage system.'),
  sslEnabled: optional(4, boolean, 'Whether the connection to the gateway uses TLS.'),
  storageMode: optional(7, string, 'Provisioning of the volume: ThinProvisioned (the default) or ThickProvisioned.'),
  storagePool: optional(6, string, 'Name of the storage pool.'),
  system: required(2, string, 'Name of the storage system.'),
  volumeName: optional(8, string, 'Name of the volume.'),
});
export const ScaleIOVolumeSource = object(
  'io.k8s.api.core.v1.ScaleIOVolumeSource',
  scaleIOFields(LocalObjectReference),
);
export type ScaleIOVolumeSource = Static<typeof ScaleIOVolumeSource>;

export const StorageOSVolumeSource = object('io.k8s.api.core.v1.StorageOSVolumeSource', {
  fsType: optional(3, string, 'File system type, such as ext4.'),
  readOnly: optional(4, boolean, 'Whether the volume is mounted read-only.'),
  secretRef: optional(5, LocalObjectReference, 'Secret with the credentials for the storage system.'),
  volumeName: optional(1, string, 'Name of the volume in its StorageOS namespace.'),
  volumeNamespace: optional(2, string, 'StorageOS namespace of the volume. Defaults to the namespace of the pod.'),
});
export type StorageOSVolumeSource = Static<typeof StorageOSVolumeSource>;

export const VsphereVirtualDiskVolumeSource = object('io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource', {
  fsType: optional(2, string, 'File system type, such as ext4.'),
  storagePolicyID: optional(4, string, 'ID of the storage policy.'),
  storagePolicyName: optional(3, string, 'Name of the storage policy.'),
  volumePath: required(1, string, 'Path of the virtual disk.'),
});
export type VsphereVirtualDiskVolumeSource = Static<typeof VsphereVirtualDiskVolumeSource>;
