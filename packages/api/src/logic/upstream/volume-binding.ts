import { compareQuantities, matchesLabelSelector, type ObjectMeta } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { PersistentVolumeClaim } from '../../types/core/persistent-volume-claim.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { Pod } from '../../types/core/pod.ts';
import type { Volume } from '../../types/core/volume.ts';

/** Annotations by which the volume controller, the scheduler and provisioners coordinate. */
export const volumeAnnotations = {
  /** Marks a claim that has been bound. If its volume disappears, the claim becomes Lost instead of Pending. */
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  /** Marks bindings that the volume controller made and may therefore undo. */
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
  provisioner: 'volume.kubernetes.io/storage-provisioner',
  selectedNode: 'volume.kubernetes.io/selected-node',
} as const;

/**
 * Returns the name of the claim for a volume of a pod. The claim of an ephemeral volume is named after the pod and the
 * volume.
 */
export function volumeClaimNameOf(pod: Pod, volume: Volume): string | undefined {
  if (volume.ephemeral !== undefined) return `${pod.metadata.name}-${volume.name}`;
  return volume.persistentVolumeClaim?.claimName;
}

/**
 * Returns the pod with only the volumes that a container mounts or uses as a device. A kubelet ignores the others. The
 * scheduler and the controllers do not, so their claims are still bound and attached.
 */
export function withoutUnusedVolumes(pod: Pod): Pod {
  const { containers, initContainers = [], ephemeralContainers = [], volumes } = pod.spec;
  const used = new Set<string>();
  for (const { volumeMounts = [], volumeDevices = [] } of [...initContainers, ...containers, ...ephemeralContainers])
    for (const { name } of [...volumeMounts, ...volumeDevices]) used.add(name);
  return { ...pod, spec: { ...pod.spec, volumes: volumes?.filter(({ name }) => used.has(name)) } };
}

/** Returns the keys of the claims that a pod uses. */
export function claimKeysOfPod(pod: Pod): string[] {
  const names = (pod.spec.volumes ?? []).map((volume) => volumeClaimNameOf(pod, volume));
  return names.filter((name) => name !== undefined).map((name) => `${pod.metadata.namespace ?? ''}/${name}`);
}

/**
 * Checks that the claim of an ephemeral volume is owned by its pod.
 * @returns upstream's error message, or undefined
 */
export function ephemeralClaimOwnerError(pod: Pod, claim: PersistentVolumeClaim): string | undefined {
  const owner = controllerOf(claim);
  if (owner?.uid === pod.metadata.uid) return undefined;
  const { namespace, name } = pod.metadata;
  return `PVC ${namespace}/${claim.metadata.name} was not created for pod ${namespace}/${name} (pod is not owner)`;
}

/**
 * Returns the StorageClass of a claim or volume from the deprecated annotation or the spec, or an empty string if there
 * is none.
 */
export function storageClassOf(object: {
  readonly metadata: ObjectMeta;
  readonly spec: { readonly storageClassName?: string | undefined };
}): string {
  return object.metadata.annotations?.['volume.beta.kubernetes.io/storage-class'] ?? object.spec.storageClassName ?? '';
}

/** Returns the size that a claim requests, as a quantity. */
export function requestedStorageOf({ spec }: Pick<PersistentVolumeClaim, 'spec'>): string {
  return spec.resources?.requests?.['storage'] ?? '0';
}

export function isClaimFullyBound({ metadata, spec }: PersistentVolumeClaim): boolean {
  return Boolean(spec.volumeName) && metadata.annotations?.[volumeAnnotations.bindCompleted] !== undefined;
}

/**
 * Whether spec.claimRef of a PersistentVolume refers to the claim. The UID is only compared if it is set, because users
 * who reserve a volume often omit it.
 */
export function isVolumeBoundToClaim(volume: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const { claimRef } = volume.spec;
  if (claimRef?.name !== metadata.name || claimRef.namespace !== metadata.namespace) return false;
  return !claimRef.uid || claimRef.uid === metadata.uid;
}

/**
 * Returns the reason why a volume does not satisfy a claim, in upstream's wording, or undefined if it does. A volume
 * that is reserved for the claim may have another StorageClass.
 */
export function volumeMismatchReason(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  const volumeSpec = volume.spec;
  const claimSpec = claim.spec;
  const size = requestedStorageOf(claim);
  if (volume.metadata.deletionTimestamp !== undefined)
    return `the volume is marked for deletion "${volume.metadata.name}"`;
  if (compareQuantities(volumeSpec.capacity?.['storage'] ?? '0', size) < 0) return 'requested PV is too small';
  if (!isVolumeBoundToClaim(volume, claim)) {
    if (storageClassOf(volume) !== storageClassOf(claim)) return 'storageClassName does not match';
    if ((volumeSpec.volumeAttributesClassName ?? '') !== (claimSpec.volumeAttributesClassName ?? ''))
      return 'volumeAttributesClassName does not match';
  }
  if ((volumeSpec.volumeMode ?? 'Filesystem') !== (claimSpec.volumeMode ?? 'Filesystem'))
    return 'incompatible volumeMode';
  const modes = new Set(volumeSpec.accessModes);
  return claimSpec.accessModes?.every((mode) => modes.has(mode)) ? undefined : 'incompatible accessMode';
}

/**
 * Returns the best volume for a claim: the one that is reserved for it, or else the available volume with the fewest
 * additional access modes, and the smallest of those. `isReachable` returns whether the node of the pod can use a
 * volume.
 */
export function findMatchingVolume(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
  isReachable: (volume: PersistentVolume) => boolean = () => true,
): PersistentVolume | undefined {
  const matching = volumes.filter((volume) => volumeMismatchReason(volume, claim) === undefined);
  const reserved = matching.find((volume) => isVolumeBoundToClaim(volume, claim));
  if (reserved !== undefined) return isReachable(reserved) ? reserved : undefined;
  return matching
    .filter(({ metadata, spec }) => !spec.claimRef && matchesLabelSelector(claim.spec.selector ?? {}, metadata.labels))
    .filter(isReachable)
    .reduce<PersistentVolume | undefined>(
      (best, next) => (best && compareVolumes(best, next) <= 0 ? best : next),
      undefined,
    );
}

function compareVolumes({ spec: a }: PersistentVolume, { spec: b }: PersistentVolume): number {
  const modes = (a.accessModes?.length ?? 0) - (b.accessModes?.length ?? 0);
  return modes || compareQuantities(a.capacity?.['storage'] ?? '0', b.capacity?.['storage'] ?? '0');
}

/**
 * Returns a copy of the volume whose spec.claimRef refers to the claim, or the volume itself if it is already bound.
 */
export function bindVolumeToClaim(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume {
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  const reserved = isVolumeBoundToClaim(volume, claim);
  if (reserved && volume.spec.claimRef?.uid === uid) return volume;
  const annotations = reserved ? {} : { [volumeAnnotations.boundByController]: 'yes' };
  const claimRef = { kind: 'PersistentVolumeClaim', apiVersion: 'v1', namespace, name, uid, resourceVersion };
  return {
    ...volume,
    metadata: { ...volume.metadata, annotations: { ...volume.metadata.annotations, ...annotations } },
    spec: { ...volume.spec, claimRef },
  };
}
