import {
  boolean,
  int32,
  int64,
  LabelSelector,
  list,
  map,
  object,
  optional,
  pointer,
  quantity,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';
import { HostPathType, PullPolicy } from '../enums.ts';
import { inlineMessage, inLocalObjectReference } from '../numbering.ts';
import {
  AWSElasticBlockStoreVolumeSource,
  AzureDiskVolumeSource,
  AzureFileVolumeSource,
  CephFSVolumeSource,
  CinderVolumeSource,
  FCVolumeSource,
  FlexVolumeSource,
  FlockerVolumeSource,
  GCEPersistentDiskVolumeSource,
  GitRepoVolumeSource,
  GlusterfsVolumeSource,
  ISCSIVolumeSource,
  PhotonPersistentDiskVolumeSource,
  PortworxVolumeSource,
  QuobyteVolumeSource,
  RBDVolumeSource,
  ScaleIOVolumeSource,
  StorageOSVolumeSource,
  VsphereVirtualDiskVolumeSource,
} from './legacy-volume-sources.ts';
import { PersistentVolumeClaimTemplate, PersistentVolumeClaimVolumeSource } from './persistent-volume-claim.ts';
import { KeyToPath, LocalObjectReference, ObjectFieldSelector, ResourceFieldSelector } from './references.ts';

export const DownwardAPIVolumeFile = object('io.k8s.api.core.v1.DownwardAPIVolumeFile', {
  fieldRef: optional(2, ObjectFieldSelector, 'Field of the pod that is written to the file.'),
  mode: pointer(4, int32, 'Permissions of the file. The default is defaultMode of the volume.'),
  path: required(1, string, 'Relative path of the file in the volume.'),
  resourceFieldRef: optional(3, ResourceFieldSelector, 'Request or limit of a container that is written to the file.'),
  user: pointer(5, int64, 'ID of the user who owns the file. The default is defaultUser of the volume.'),
});
export type DownwardAPIVolumeFile = Static<typeof DownwardAPIVolumeFile>;

export const ClusterTrustBundleProjection = object('io.k8s.api.core.v1.ClusterTrustBundleProjection', {
  labelSelector: optional(3, LabelSelector, 'Selects ClusterTrustBundles of the signer by their labels.'),
  name: pointer(1, string, 'Name of one ClusterTrustBundle. It excludes signerName and labelSelector.'),
  optional: pointer(5, boolean, 'Whether the ClusterTrustBundle may be missing.'),
  path: required(4, string, 'Relative path of the file in the volume.'),
  signerName: pointer(2, string, 'Selects all ClusterTrustBundles of this signer.'),
  user: pointer(6, int64, 'ID of the user who owns the file. The default is defaultUser of the volume.'),
});
export type ClusterTrustBundleProjection = Static<typeof ClusterTrustBundleProjection>;

export const ConfigMapProjection = object('io.k8s.api.core.v1.ConfigMapProjection', {
  items: optional(
    2,
    list(KeyToPath, { listType: 'atomic' }),
    'Keys to write to files, and the paths of these files. By default, each key is written to a file of the same name.',
  ),
  name: optional(inLocalObjectReference(1), string, 'Name of the ConfigMap.'),
  optional: pointer(4, boolean, 'Whether the ConfigMap or its keys may be missing.'),
});
export type ConfigMapProjection = Static<typeof ConfigMapProjection>;

export const DownwardAPIProjection = object('io.k8s.api.core.v1.DownwardAPIProjection', {
  items: optional(
    1,
    list(DownwardAPIVolumeFile, { listType: 'atomic' }),
    'Files to write, and the pod fields that they contain.',
  ),
});
export type DownwardAPIProjection = Static<typeof DownwardAPIProjection>;

export const PodCertificateProjection = object('io.k8s.api.core.v1.PodCertificateProjection', {
  certificateChainPath: optional(6, string, 'Relative path of the file with the certificate chain.'),
  credentialBundlePath: optional(
    4,
    string,
    'Relative path of the file with the private key and the certificate chain.',
  ),
  keyPath: optional(5, string, 'Relative path of the file with the private key.'),
  keyType: required(2, string, 'Type of the private key, such as ED25519 or ECDSAP256.'),
  maxExpirationSeconds: pointer(3, int32, 'Maximum lifetime of the certificate in seconds.'),
  signerName: required(1, string, 'Name of the signer that issues the certificate.'),
  user: pointer(8, int64, 'ID of the user who owns the files. The default is defaultUser of the volume.'),
  userAnnotations: optional(7, map(string), 'Additional information for the signer.'),
});
export type PodCertificateProjection = Static<typeof PodCertificateProjection>;

export const SecretProjection = object('io.k8s.api.core.v1.SecretProjection', {
  items: optional(
    2,
    list(KeyToPath, { listType: 'atomic' }),
    'Keys to write to files, and the paths of these files. By default, each key is written to a file of the same name.',
  ),
  name: optional(inLocalObjectReference(1), string, 'Name of the Secret.'),
  optional: pointer(4, boolean, 'Whether the Secret or its keys may be missing.'),
});
export type SecretProjection = Static<typeof SecretProjection>;

export const ServiceAccountTokenProjection = object('io.k8s.api.core.v1.ServiceAccountTokenProjection', {
  audience: optional(1, string, 'Intended recipient of the token. The default is the apiserver.'),
  expirationSeconds: pointer(
    2,
    int64,
    'Requested lifetime of the token in seconds. The kubelet renews the token before it expires.',
  ),
  path: required(3, string, 'Relative path of the file in the volume.'),
  user: pointer(4, int64, 'ID of the user who owns the file. The default is defaultUser of the volume.'),
});
export type ServiceAccountTokenProjection = Static<typeof ServiceAccountTokenProjection>;

export const VolumeProjection = object('io.k8s.api.core.v1.VolumeProjection', {
  clusterTrustBundle: optional(5, ClusterTrustBundleProjection, 'CA certificates from ClusterTrustBundles.'),
  configMap: optional(3, ConfigMapProjection, 'Files from a ConfigMap.'),
  downwardAPI: optional(2, DownwardAPIProjection, 'Files with fields of the pod.'),
  podCertificate: optional(6, PodCertificateProjection, 'Private key and certificate of the pod.'),
  secret: optional(1, SecretProjection, 'Files from a Secret.'),
  serviceAccountToken: optional(4, ServiceAccountTokenProjection, "Token of the pod's service account."),
});
export type VolumeProjection = Static<typeof VolumeProjection>;

export const ConfigMapVolumeSource = object('io.k8s.api.core.v1.ConfigMapVolumeSource', {
  defaultMode: pointer(3, int32, 'Permission bits of the files. Defaults to 0644.'),
  defaultUser: pointer(5, int64, 'ID of the user who owns the files.'),
  items: optional(
    2,
    list(KeyToPath, { listType: 'atomic' }),
    'Keys to write to files, and the paths of these files. By default, each key is written to a file of the same name.',
  ),
  name: optional(inLocalObjectReference(1), string, 'Name of the ConfigMap.'),
  optional: pointer(4, boolean, 'Whether the ConfigMap or its keys may be missing.'),
});
export type ConfigMapVolumeSource = Static<typeof ConfigMapVolumeSource>;

export const CSIVolumeSource = object('io.k8s.api.core.v1.CSIVolumeSource', {
  driver: required(1, string, 'Name of the CSI driver.'),
  fsType: pointer(3, string, 'File system type. The default depends on the driver.'),
  nodePublishSecretRef: optional(5, LocalObjectReference, 'Secret that the driver needs to mount the volume.'),
  readOnly: pointer(2, boolean, 'Whether the volume is mounted read-only.'),
  volumeAttributes: optional(4, map(string), 'Settings for the driver.'),
});
export type CSIVolumeSource = Static<typeof CSIVolumeSource>;

export const DownwardAPIVolumeSource = object('io.k8s.api.core.v1.DownwardAPIVolumeSource', {
  defaultMode: pointer(2, int32, 'Permission bits of the files. Defaults to 0644.'),
  defaultUser: pointer(3, int64, 'ID of the user who owns the files.'),
  items: optional(
    1,
    list(DownwardAPIVolumeFile, { listType: 'atomic' }),
    'Files to write, and the pod fields that they contain.',
  ),
});
export type DownwardAPIVolumeSource = Static<typeof DownwardAPIVolumeSource>;

export const EmptyDirVolumeSource = object('io.k8s.api.core.v1.EmptyDirVolumeSource', {
  medium: optional(
    1,
    string,
    'Storage medium: empty for the disk of the node (the default), or Memory for a file system in memory (tmpfs).',
  ),
  mode: pointer(3, int32, 'Permission bits of the directory.'),
  sizeLimit: pointer(2, quantity, 'Maximum size of the volume.'),
});
export type EmptyDirVolumeSource = Static<typeof EmptyDirVolumeSource>;

export const EphemeralVolumeSource = object('io.k8s.api.core.v1.EphemeralVolumeSource', {
  volumeClaimTemplate: optional(
    1,
    PersistentVolumeClaimTemplate,
    'Template of the claim. The claim is deleted together with the pod.',
  ),
});
export type EphemeralVolumeSource = Static<typeof EphemeralVolumeSource>;

export const HostPathVolumeSource = object('io.k8s.api.core.v1.HostPathVolumeSource', {
  path: required(1, string, 'Path on the node.'),
  type: pointer(
    2,
    HostPathType,
    'Type that the path must have: Directory, File, Socket, CharDevice or BlockDevice. DirectoryOrCreate and FileOrCreate create it if it is missing. By default, the type is not checked.',
  ),
});
export type HostPathVolumeSource = Static<typeof HostPathVolumeSource>;

export const ImageVolumeSource = object('io.k8s.api.core.v1.ImageVolumeSource', {
  pullPolicy: optional(2, PullPolicy, 'When to pull the image: Always, IfNotPresent or Never.'),
  reference: optional(1, string, 'Reference of the image or artifact.'),
});
export type ImageVolumeSource = Static<typeof ImageVolumeSource>;

export const NFSVolumeSource = object('io.k8s.api.core.v1.NFSVolumeSource', {
  path: required(2, string, 'Path that the NFS server exports.'),
  readOnly: optional(3, boolean, 'Whether to mount the volume read-only. Defaults to false.'),
  server: required(1, string, 'Host name or IP address of the NFS server.'),
});
export type NFSVolumeSource = Static<typeof NFSVolumeSource>;

export const ProjectedVolumeSource = object('io.k8s.api.core.v1.ProjectedVolumeSource', {
  defaultMode: pointer(2, int32, 'Permission bits of the files. Defaults to 0644.'),
  defaultUser: pointer(3, int64, 'ID of the user who owns the files.'),
  sources: optional(
    1,
    list(VolumeProjection, { listType: 'atomic' }),
    'Sources whose files are combined in the volume.',
  ),
});
export type ProjectedVolumeSource = Static<typeof ProjectedVolumeSource>;

export const SecretVolumeSource = object('io.k8s.api.core.v1.SecretVolumeSource', {
  defaultMode: pointer(3, int32, 'Permission bits of the files. Defaults to 0644.'),
  defaultUser: pointer(5, int64, 'ID of the user who owns the files.'),
  items: optional(
    2,
    list(KeyToPath, { listType: 'atomic' }),
    'Keys to write to files, and the paths of these files. By default, each key is written to a file of the same name.',
  ),
  optional: pointer(4, boolean, 'Whether the Secret or its keys may be missing.'),
  secretName: optional(1, string, 'Name of the Secret, which must be in the same namespace.'),
});
export type SecretVolumeSource = Static<typeof SecretVolumeSource>;

const inVolumeSource = inlineMessage(2, 'VolumeSource');

export const Volume = object(
  'io.k8s.api.core.v1.Volume',
  {
    awsElasticBlockStore: optional(
      inVolumeSource(4),
      AWSElasticBlockStoreVolumeSource,
      'Disk in AWS Elastic Block Store. Deprecated: use csi instead.',
    ),
    azureDisk: optional(inVolumeSource(22), AzureDiskVolumeSource, 'Azure data disk. Deprecated: use csi instead.'),
    azureFile: optional(inVolumeSource(18), AzureFileVolumeSource, 'Azure file share. Deprecated: use csi instead.'),
    cephfs: optional(inVolumeSource(14), CephFSVolumeSource, 'Directory in CephFS. Deprecated: use csi instead.'),
    cinder: optional(inVolumeSource(13), CinderVolumeSource, 'OpenStack Cinder volume. Deprecated: use csi instead.'),
    configMap: optional(inVolumeSource(19), ConfigMapVolumeSource, 'ConfigMap whose keys become files.'),
    csi: optional(inVolumeSource(28), CSIVolumeSource, 'Ephemeral volume that a CSI driver provides.'),
    downwardAPI: optional(
      inVolumeSource(16),
      DownwardAPIVolumeSource,
      'Fields of the pod, such as its labels, as files.',
    ),
    emptyDir: optional(
      inVolumeSource(2),
      EmptyDirVolumeSource,
      'Temporary directory, which is deleted together with the pod.',
    ),
    ephemeral: optional(
      inVolumeSource(29),
      EphemeralVolumeSource,
      'PersistentVolumeClaim that is created and deleted together with the pod.',
    ),
    fc: optional(inVolumeSource(17), FCVolumeSource, 'Disk that is connected with Fibre Channel.'),
    flexVolume: optional(
      inVolumeSource(12),
      FlexVolumeSource,
      'Volume of a FlexVolume driver, which is a program on the node. Deprecated: use csi instead.',
    ),
    flocker: optional(inVolumeSource(15), FlockerVolumeSource, 'Flocker dataset. Deprecated: use csi instead.'),
    gcePersistentDisk: optional(
      inVolumeSource(3),
      GCEPersistentDiskVolumeSource,
      'Persistent disk of Google Compute Engine. Deprecated: use csi instead.',
    ),
    gitRepo: optional(
      inVolumeSource(5),
      GitRepoVolumeSource,
      'Files of a Git repository. Deprecated: clone it in an init container instead.',
    ),
    glusterfs: optional(inVolumeSource(9), GlusterfsVolumeSource, 'Gluster volume. Deprecated: use csi instead.'),
    hostPath: optional(inVolumeSource(1), HostPathVolumeSource, 'File or directory on the node.'),
    image: optional(inVolumeSource(30), ImageVolumeSource, 'Files of a container image.'),
    iscsi: optional(inVolumeSource(8), ISCSIVolumeSource, 'Disk that is connected with iSCSI.'),
    name: required(1, string, 'Name of the volume, which must be unique in the pod.'),
    nfs: optional(inVolumeSource(7), NFSVolumeSource, 'Share of an NFS server.'),
    persistentVolumeClaim: optional(
      inVolumeSource(10),
      PersistentVolumeClaimVolumeSource,
      'PersistentVolumeClaim in the same namespace.',
    ),
    photonPersistentDisk: optional(
      inVolumeSource(23),
      PhotonPersistentDiskVolumeSource,
      'Persistent disk of Photon Controller. Deprecated: use csi instead.',
    ),
    portworxVolume: optional(inVolumeSource(24), PortworxVolumeSource, 'Portworx volume. Deprecated: use csi instead.'),
    projected: optional(
      inVolumeSource(26),
      ProjectedVolumeSource,
      'Several sources, such as ConfigMaps and Secrets, combined in one directory.',
    ),
    quobyte: optional(inVolumeSource(21), QuobyteVolumeSource, 'Quobyte volume. Deprecated: use csi instead.'),
    rbd: optional(inVolumeSource(11), RBDVolumeSource, 'Ceph block device. Deprecated: use csi instead.'),
    scaleIO: optional(inVolumeSource(25), ScaleIOVolumeSource, 'ScaleIO volume. Deprecated: use csi instead.'),
    secret: optional(inVolumeSource(6), SecretVolumeSource, 'Secret whose keys become files.'),
    storageos: optional(inVolumeSource(27), StorageOSVolumeSource, 'StorageOS volume. Deprecated: use csi instead.'),
    vsphereVolume: optional(
      inVolumeSource(20),
      VsphereVirtualDiskVolumeSource,
      'vSphere virtual disk. Deprecated: use csi instead.',
    ),
  },
  { doc: 'A volume that the containers of the pod can mount. It has a name and exactly one source.' },
);
export type Volume = Static<typeof Volume>;
