import {
  claimKeysOfPod,
  persistentVolumeClaims,
  persistentVolumes,
  isPodTerminal,
  pods,
  volumeAttributesClasses,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type VolumeAttributesClass,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import type { KubeObject } from '@wherry/apimachinery';
import { podsUsingClaim } from '../persistent-volume/claim-users.ts';
import { objectInput, type Controller } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';
import { reconcileUnusedCondition } from './unused-condition.ts';

const claimFinalizer = 'kubernetes.io/pvc-protection';
const volumeFinalizer = 'kubernetes.io/pv-protection';
const classFinalizer = 'kubernetes.io/vac-protection';

/**
 * Reports whether a claim is unused, and delays its deletion as long as a pod on a node uses it. Pods are not scheduled
 * with a deleted claim.
 */
export function claimProtectionController(): Controller<{ claim: PersistentVolumeClaim; isUsed: boolean }> {
  return {
    name: 'persistentvolumeclaim-protection-controller',
    component: 'persistentvolumeclaim-protection-controller',
    workers: 1,
    inputs: [objectInput(persistentVolumeClaims, (claim) => [keyOf(claim)]), objectInput(pods, claimKeysOfPod)],
    outputs: { persistentvolumeclaims: ['update', 'status'] },
    async view(key, { cache, live }) {
      const claim = cache.get(persistentVolumeClaims, key);
      if (claim === undefined) return undefined;
      const { namespace = '', deletionTimestamp, finalizers } = claim.metadata;
      if (deletionTimestamp === undefined) return { claim, isUsed: podsUsingClaim(claim, cache).length > 0 };
      if (!finalizers?.includes(claimFinalizer)) return undefined;
      const uses = (pod: Pod): boolean =>
        Boolean(pod.spec.nodeName) && !isPodTerminal(pod) && claimKeysOfPod(pod).includes(key);
      // The cache may not show yet that a pod was bound to a node.
      const isUsed =
        cache.byIndex(pods, 'claim', key).some(uses) || (await live.list(pods, namespace)).items.some(uses);
      return { claim, isUsed };
    },
    reconcile({ claim, isUsed }, now) {
      const plan = reconcileProtectionFinalizer('persistentvolumeclaims', claim, claimFinalizer, isUsed);
      // A status update also writes the metadata, so it would undo a change of the finalizers in the same plan.
      return plan.update === undefined ? reconcileUnusedCondition(claim, isUsed, now) : plan;
    },
  };
}

/** Delays the deletion of a volume as long as it is bound to a claim. */
export function volumeProtectionController(): Controller<{ volume: PersistentVolume }> {
  return {
    name: 'persistentvolume-protection-controller',
    component: 'persistentvolume-protection-controller',
    workers: 1,
    inputs: [objectInput(persistentVolumes, (volume) => [keyOf(volume)])],
    outputs: { persistentvolumes: ['update'] },
    view(key, { cache }) {
      const volume = cache.get(persistentVolumes, key);
      return volume && { volume };
    },
    reconcile: ({ volume }) =>
      reconcileProtectionFinalizer('persistentvolumes', volume, volumeFinalizer, volume.status?.phase === 'Bound'),
  };
}

/** Delays the deletion of a VolumeAttributesClass as long as a claim or a volume refers to it. */
export function volumeAttributesClassProtectionController(): Controller<{
  attributes: VolumeAttributesClass;
  isUsed: boolean;
}> {
  return {
    name: 'volumeattributesclass-protection-controller',
    component: 'volumeattributesclass-protection-controller',
    workers: 1,
    inputs: [
      objectInput(volumeAttributesClasses, (attributes) => [keyOf(attributes)]),
      objectInput(persistentVolumeClaims, classesOfClaim),
      objectInput(persistentVolumes, classesOfVolume),
    ],
    outputs: { 'volumeattributesclasses.storage.k8s.io': ['update'] },
    view(key, { cache }) {
      const attributes = cache.get(volumeAttributesClasses, key);
      if (attributes === undefined) return undefined;
      const isUsed =
        attributes.metadata.deletionTimestamp !== undefined &&
        (cache.list(persistentVolumeClaims).some((claim) => classesOfClaim(claim).includes(key)) ||
          cache.list(persistentVolumes).some((volume) => classesOfVolume(volume).includes(key)));
      return { attributes, isUsed };
    },
    reconcile: ({ attributes, isUsed }) =>
      reconcileProtectionFinalizer('volumeattributesclasses.storage.k8s.io', attributes, classFinalizer, isUsed),
  };
}

/** Returns the VolumeAttributesClasses that a claim requests, has, and is changing to. */
function classesOfClaim({ spec, status }: PersistentVolumeClaim): string[] {
  return present(
    spec.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  );
}

function classesOfVolume({ spec }: PersistentVolume): string[] {
  return present(spec.volumeAttributesClassName);
}

function present(...names: readonly (string | undefined)[]): string[] {
  return names.filter((name): name is string => name !== undefined && name !== '');
}

/** Adds the protection finalizer to an object. Removes it when the object is being deleted and no longer in use. */
export function reconcileProtectionFinalizer(
  resource: string,
  object: KubeObject,
  finalizer: string,
  inUse: boolean,
): Plan {
  const { metadata } = object;
  const present = metadata.finalizers ?? [];
  const leaving = metadata.deletionTimestamp !== undefined;
  if (leaving ? inUse || !present.includes(finalizer) : present.includes(finalizer)) return {};
  const finalizers = leaving ? present.filter((name) => name !== finalizer) : [...present, finalizer];
  return { update: [{ resource, object: { ...object, metadata: { ...metadata, finalizers } } }] };
}
