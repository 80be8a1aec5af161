import { compareQuantities } from '@wherry/apimachinery';
import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '@wherry/api';
import {
  ephemeralClaimOwnerError,
  findAwaitedImport,
  isClaimFullyBound,
  isHeldByMove,
  requestedStorageOf,
  storageClassOf,
  volumeClaimNameOf,
} from '@wherry/api/pod-logic';
import type { ClusterEvent } from '../framework/cluster-event.ts';
import type { PodInfo } from '../state/pod-info.ts';

/** Reads claims, volumes and storage classes from the cache. */
export interface ClaimLister {
  claim(key: string): PersistentVolumeClaim | undefined;
  volume(name: string): PersistentVolume | undefined;
  volumesOf(className: string): readonly PersistentVolume[];
  storageClass(name: string): StorageClass | undefined;
}

export interface PodClaims {
  readonly bound: readonly PersistentVolumeClaim[];
  /** Unbound claims with the volumeBindingMode WaitForFirstConsumer, the smallest first. */
  readonly delayed: readonly PersistentVolumeClaim[];
}

/** Returns the claims of a pod. If the pod must wait for a claim, returns upstream's message instead. */
export function podClaimsOf(pod: Pod, storage: ClaimLister): PodClaims | string {
  const bound = new Set<PersistentVolumeClaim>();
  const delayed = new Set<PersistentVolumeClaim>();
  let waits = false;
  for (const { key, name, ephemeral } of claimReferencesOf(pod)) {
    const claim = storage.claim(key);
    if (claim === undefined) {
      return ephemeral
        ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
        : `persistentvolumeclaim "${name}" not found`;
    }
    const { volumeName } = claim.spec;
    if (claim.status?.phase === 'Lost')
      return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${volumeName ?? ''}"`;
    if (claim.metadata.deletionTimestamp !== undefined) return `persistentvolumeclaim "${name}" is being deleted`;
    const volume = storage.volume(volumeName ?? '');
    if (volume !== undefined && isHeldByMove(volume)) return `persistentvolumeclaim "${name}" is being moved`;
    const candidates = volume === undefined ? storage.volumesOf(storageClassOf(claim)) : [volume];
    if (findAwaitedImport(claim, candidates)) return `persistentvolumeclaim "${name}" waits for an imported volume`;
    const foreign = ephemeral ? ephemeralClaimOwnerError(pod, claim) : undefined;
    if (foreign !== undefined) return foreign;
    const { volumeBindingMode } = storage.storageClass(storageClassOf(claim)) ?? {};
    if (isClaimFullyBound(claim)) bound.add(claim);
    else if (!volumeName && volumeBindingMode === 'WaitForFirstConsumer') delayed.add(claim);
    else waits = true;
  }
  if (waits) return 'pod has unbound immediate PersistentVolumeClaims';
  return {
    bound: [...bound],
    delayed: [...delayed].toSorted((a, b) => compareQuantities(requestedStorageOf(a), requestedStorageOf(b))),
  };
}

/** Whether an event is about a claim of the pod, or about storage that may affect any claim. */
export function concernsClaims(event: ClusterEvent, { claimKeys }: PodInfo): boolean {
  return event.type === 'storage-changed' && (event.claim === undefined || claimKeys.includes(event.claim));
}

function claimReferencesOf(pod: Pod) {
  return (pod.spec.volumes ?? []).flatMap((volume) => {
    const name = volumeClaimNameOf(pod, volume);
    const key = `${pod.metadata.namespace ?? ''}/${name}`;
    return name === undefined ? [] : [{ key, name, ephemeral: volume.ephemeral !== undefined }];
  });
}
