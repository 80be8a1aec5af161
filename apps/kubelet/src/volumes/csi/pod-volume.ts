import { createHash } from 'node:crypto';
import {
  volumeClaimNameOf,
  type CSIDriverSpec,
  type CSIPersistentVolumeSource,
  type PersistentVolume,
  type Pod,
  type Volume,
} from '@wherry/api';
import type { AccessMode, NodeCapability, VolumeCapability } from '@wherry/grpc/kubelet-plugins/csi';

/** A CSI volume as one pod uses it. Paths are relative to the kubelet's root directory, and are upstream's. */
export interface PodVolume {
  readonly pod: Pod;
  /** The name of the PersistentVolume, or of an inline volume in the pod's spec. */
  readonly name: string;
  /** For an inline volume, the kubelet derives the handle from the pod. */
  readonly source: CSIPersistentVolumeSource;
  /** Undefined for an inline volume. */
  readonly claimed: PersistentVolume | undefined;
  readonly isBlock: boolean;
  readonly isReadOnly: boolean;
  readonly stagingPath: string;
  readonly targetPath: string;
}

const pluginFolder = 'plugins/kubernetes.io/csi';
export const blockFolder = `${pluginFolder}/volumeDevices`;

/** Returns undefined if the volume is no CSI volume. */
export function describeVolume(pod: Pod, volume: Volume, claimed: PersistentVolume | undefined): PodVolume | undefined {
  const source = claimed === undefined ? inlineSource(pod, volume) : claimed.spec.csi;
  if (source === undefined) return undefined;
  const { uid } = pod.metadata;
  const name = claimed?.metadata.name ?? volume.name;
  const isBlock = claimed?.spec.volumeMode === 'Block';
  const isReadOnly = source.readOnly === true || (claimed !== undefined && isClaimReadOnly(pod, volume));
  // The handle can be any text, so paths contain only its hash.
  const [stagingPath, targetPath] = isBlock
    ? [`${blockFolder}/staging/${name}`, `${blockFolder}/publish/${name}/${uid}`]
    : [stagingPathOf(source), `pods/${uid}/volumes/kubernetes.io~csi/${name}/mount`];
  return { pod, name, source, claimed, isBlock, isReadOnly, stagingPath, targetPath };
}

/** Returns the staging path of a volume with a file system. */
export function stagingPathOf({ driver, volumeHandle }: { driver: string; volumeHandle: string }): string {
  return `${pluginFolder}/${driver}/${sha256(volumeHandle)}/globalmount`;
}

export function attachmentName({ source }: PodVolume, nodeName: string): string {
  return `csi-${sha256(`${source.volumeHandle}${source.driver}${nodeName}`)}`;
}

export function capabilityOf(volume: PodVolume, supported: ReadonlySet<NodeCapability>): VolumeCapability {
  const { pod, source, claimed } = volume;
  const accessMode = { mode: accessModeOf(claimed?.spec.accessModes?.[0], supported.has('SINGLE_NODE_MULTI_WRITER')) };
  if (volume.isBlock) return { accessMode, block: {} };
  const volumeMountGroup = supported.has('VOLUME_MOUNT_GROUP')
    ? pod.spec.securityContext?.fsGroup?.toString()
    : undefined;
  return { accessMode, mount: { fsType: source.fsType, mountFlags: claimed?.spec.mountOptions, volumeMountGroup } };
}

/** Reports whether the kubelet gives the files of a volume to the pod's fsGroup. */
export function needsGroup(
  { source, claimed, isBlock, isReadOnly }: PodVolume,
  driver: CSIDriverSpec | undefined,
  supported: ReadonlySet<NodeCapability>,
): boolean {
  if (isBlock || isReadOnly || supported.has('VOLUME_MOUNT_GROUP') || driver?.fsGroupPolicy === 'None') return false;
  if (driver?.fsGroupPolicy === 'File') return true;
  const modes = claimed?.spec.accessModes ?? ['ReadWriteOnce'];
  return Boolean(source.fsType) && modes.some((mode) => mode === 'ReadWriteOnce' || mode === 'ReadWriteOncePod');
}

/** Returns upstream's message if a driver does not serve this type of volume. */
export function lifecycleProblem(
  { source, claimed }: PodVolume,
  driver: CSIDriverSpec | undefined,
): string | undefined {
  const mode = claimed === undefined ? 'Ephemeral' : 'Persistent';
  const modes = driver?.volumeLifecycleModes ?? ['Persistent'];
  if (modes.includes(mode)) return undefined;
  const reason =
    driver === undefined ? 'no CSIDriver object' : `only supports [${modes.map((one) => `"${one}"`).join(' ')}]`;
  return `volume mode "${mode}" not supported by driver ${source.driver} (${reason})`;
}

export function podInformation({ pod: { metadata, spec }, claimed }: PodVolume): Record<string, string> {
  return {
    'csi.storage.k8s.io/pod.name': metadata.name,
    'csi.storage.k8s.io/pod.namespace': metadata.namespace ?? '',
    'csi.storage.k8s.io/pod.uid': metadata.uid ?? '',
    'csi.storage.k8s.io/serviceAccount.name': spec.serviceAccountName ?? '',
    'csi.storage.k8s.io/ephemeral': String(claimed === undefined),
  };
}

export function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function inlineSource({ metadata }: Pod, { name, csi }: Volume): CSIPersistentVolumeSource | undefined {
  if (csi === undefined) return undefined;
  const secret = csi.nodePublishSecretRef && { name: csi.nodePublishSecretRef.name, namespace: metadata.namespace };
  return { ...csi, nodePublishSecretRef: secret, volumeHandle: `csi-${sha256(`${metadata.uid}${name}`)}` };
}

/** A pod can have several volumes with the same claim. They share one mount. */
function isClaimReadOnly(pod: Pod, volume: Volume): boolean {
  const claim = volumeClaimNameOf(pod, volume);
  const same = (pod.spec.volumes ?? []).filter((other) => volumeClaimNameOf(pod, other) === claim);
  return same.every(({ persistentVolumeClaim }) => persistentVolumeClaim?.readOnly === true);
}

function accessModeOf(mode: string | undefined, countsWriters: boolean): AccessMode {
  if (mode === 'ReadOnlyMany') return 'MULTI_NODE_READER_ONLY';
  if (mode === 'ReadWriteMany') return 'MULTI_NODE_MULTI_WRITER';
  if (!countsWriters) return 'SINGLE_NODE_WRITER';
  return mode === 'ReadWriteOncePod' ? 'SINGLE_NODE_SINGLE_WRITER' : 'SINGLE_NODE_MULTI_WRITER';
}
