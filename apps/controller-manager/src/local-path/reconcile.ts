import {
  folderFinalizer,
  localPath,
  localPathClassProblem,
  localPathLocation,
  pathOnNode,
  volumeAnnotations,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type StorageClass,
} from '@wherry/api';
import type { Plan } from '../runner/plan.ts';
import { markUsed } from './first-use.ts';
import { annotate, createVolume, folderProblem, refuseClaim, volumeNameOf } from './folder-volume.ts';

export interface VolumeProvisioningView {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  /** The node that the scheduler has selected for the first pod of the claim. */
  readonly node: Node | undefined;
}
export interface LocalVolumeView {
  readonly volume: PersistentVolume;
  /** The node of the volume. Undefined if it is deleted, together with its data. */
  readonly node: Node | undefined;
  /** The pods with the claim of the volume. Empty if the volume is already marked as used. */
  readonly users: readonly Pod[];
}

/**
 * Creates the volume of a claim on the node of its first pod. The kubelet creates the directory when the pod mounts it.
 */
export function reconcileClaim({ claim, storageClass, node }: VolumeProvisioningView): Plan {
  if (node === undefined && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return askForAnotherNode(claim);
  const problem = folderProblem(claim) ?? accessModeProblem(claim) ?? localPathClassProblem(storageClass);
  if (problem !== undefined) return refuseClaim(claim, storageClass, problem);
  if (node === undefined)
    return refuseClaim(claim, storageClass, 'no node was chosen: volumeBindingMode must be WaitForFirstConsumer');
  return createVolume(claim, storageClass, localPathLocation(storageClass, volumeNameOf(claim), node));
}

/** The selected node was deleted. Without its annotation, the scheduler chooses again, as for upstream's provisioners. */
function askForAnotherNode(claim: PersistentVolumeClaim): Plan {
  const { [volumeAnnotations.selectedNode]: selected, ...annotations } = claim.metadata.annotations ?? {};
  const object = { ...claim, metadata: { ...claim.metadata, annotations } };
  return selected === undefined ? {} : { update: [{ resource: 'persistentvolumeclaims', object }] };
}

function accessModeProblem({ spec }: PersistentVolumeClaim): string | undefined {
  if (spec.accessModes?.some((mode) => mode !== 'ReadWriteOnce' && mode !== 'ReadWriteOncePod'))
    return 'only the access modes ReadWriteOnce and ReadWriteOncePod are supported';
  return undefined;
}

/**
 * Records the first use of a volume, and deletes a released one. Before that, the kubelet of its node deletes the
 * directory. An annotation on the node requests this.
 */
export function reconcileVolume({ volume, node, users }: LocalVolumeView): Plan {
  const { metadata, spec, status } = volume;
  const { name, uid, deletionTimestamp } = metadata;
  const isDeleted = deletionTimestamp !== undefined;
  const remove = isDeleted ? [] : [{ resource: 'persistentvolumes', namespace: undefined, name, uid }];
  const keeps = spec.persistentVolumeReclaimPolicy !== 'Delete';
  if (keeps ? !isDeleted : status?.phase !== 'Released') return { patch: markUsed(volume, users) };
  const finalizers = metadata.finalizers?.filter((one) => one !== folderFinalizer);
  // The volume has the finalizer as long as the directory may exist.
  if (finalizers?.length === metadata.finalizers?.length) return { delete: remove };
  const update = [{ resource: 'persistentvolumes', object: { ...volume, metadata: { ...metadata, finalizers } } }];
  if (keeps || node === undefined) return { update, delete: remove };
  const key = `${localPath.removalAnnotationPrefix}${name}`;
  const asked = node.metadata.annotations?.[key];
  if (asked === undefined) return { patch: [annotate(node, key, pathOnNode(volume) ?? '')] };
  return asked === '' ? { patch: [annotate(node, key, null)], update, delete: remove } : {};
}
