import { clone, deepEqual, type ObjectMeta, type OwnerReference } from '@wherry/apimachinery';
import { apiVersionOf, pods, statefulSets, type PersistentVolumeClaim, type Pod, type StatefulSet } from '@wherry/api';
import { controllerRef } from '../ownership/controller-ref.ts';

/** Returns the name of the claim that a template creates for an ordinal. */
export function volumeClaimName(set: StatefulSet, template: PersistentVolumeClaim, ordinal: number): string {
  return `${template.metadata.name}-${set.metadata.name}-${ordinal}`;
}

export function newVolumeClaim(
  set: StatefulSet,
  template: PersistentVolumeClaim,
  ordinal: number,
): PersistentVolumeClaim {
  const { metadata, spec } = clone(template);
  return {
    metadata: {
      name: volumeClaimName(set, template, ordinal),
      namespace: set.metadata.namespace,
      labels: { ...metadata.labels, ...set.spec.selector.matchLabels },
      annotations: metadata.annotations,
      finalizers: metadata.finalizers,
      ownerReferences: whenDeleted(set) === 'Delete' ? [controllerRef(set, statefulSets)] : undefined,
    } as ObjectMeta,
    spec,
  };
}

/**
 * Returns the new owner references of a pod's claim, or undefined if they stay as they are. The garbage collector
 * deletes a claim after its owner (KEP-1847). Depending on persistentVolumeClaimRetentionPolicy, the owner is the
 * StatefulSet, a pod that is removed by scaling down, or none.
 */
export function volumeClaimOwners(
  claim: PersistentVolumeClaim,
  set: StatefulSet,
  pod: Pod,
  isScaledAway: boolean,
): OwnerReference[] | undefined {
  if (hasDeletedOwner(claim, set, pod.metadata)) return undefined;
  const before = claim.metadata.ownerReferences ?? [];
  const after = before.filter(({ uid }) => uid !== set.metadata.uid && uid !== pod.metadata.uid);
  const wanted = wantedOwner(set, pod, isScaledAway);
  if (wanted !== undefined && !after.some(({ controller }) => controller === true)) after.push(wanted);
  return deepEqual(before, after) ? undefined : after;
}

/**
 * Whether the owner of a claim is a deleted StatefulSet or pod with the same name. The garbage collector will then
 * delete the claim.
 */
export function hasDeletedOwner(
  claim: PersistentVolumeClaim,
  set: StatefulSet,
  pod: { readonly name: string; readonly uid?: string | undefined },
): boolean {
  const isPredecessor = ({ apiVersion, kind, name, uid }: OwnerReference): boolean => {
    if (apiVersion === apiVersionOf(pods) && kind === pods.kind) return name === pod.name && uid !== pod.uid;
    if (apiVersion !== apiVersionOf(statefulSets) || kind !== statefulSets.kind) return false;
    return name === set.metadata.name && uid !== set.metadata.uid;
  };
  return claim.metadata.ownerReferences?.some(isPredecessor) === true;
}

function wantedOwner(set: StatefulSet, pod: Pod, isScaledAway: boolean): OwnerReference | undefined {
  if (isScaledAway && set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === 'Delete') {
    return controllerRef(pod, pods);
  }
  return whenDeleted(set) === 'Delete' ? controllerRef(set, statefulSets) : undefined;
}

function whenDeleted({ spec }: StatefulSet): string {
  return spec.persistentVolumeClaimRetentionPolicy?.whenDeleted ?? 'Retain';
}
