import { join, normalize } from 'node:path/posix';
import {
  classEnforcesSize,
  enforceSizeAnnotation,
  enforceSizeParameter,
  localPath,
  localPathAffinity,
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
import { annotate, createVolume, finalizer, folderProblem, refuseClaim, volumeNameOf } from './folder-volume.ts';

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

const defaultNodePath = '/var/lib/wherry/local-path';

/**
 * Creates the volume of a claim on the node of its first pod. The kubelet creates the directory when the pod mounts it.
 */
export function reconcileClaim({ claim, storageClass, node }: VolumeProvisioningView): Plan {
  if (node === undefined && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return askForAnotherNode(claim);
  const nodePath = storageClass.parameters?.['nodePath'] ?? defaultNodePath;
  const problem = folderProblem(claim) ?? problemOf(claim, nodePath, node) ?? enforceSizeProblem(storageClass);
  if (problem !== undefined) return refuseClaim(claim, storageClass, problem);
  // The annotation is that of Rancher's provisioner. Velero skips the data of hostPath volumes.
  const type = storageClass.metadata.annotations?.['defaultVolumeType'] ?? 'hostPath';
  if (type !== 'hostPath' && type !== 'local')
    return refuseClaim(claim, storageClass, 'the annotation defaultVolumeType must be "hostPath" or "local"');
  const path = join(nodePath, volumeNameOf(claim));
  const nodeName = node?.metadata.name ?? '';
  return createVolume(claim, storageClass, {
    annotations: {
      [volumeAnnotations.selectedNode]: nodeName,
      ...(classEnforcesSize(storageClass) && { [enforceSizeAnnotation]: 'true' }),
    },
    spec: {
      ...(type === 'local' ? { local: { path } } : { hostPath: { path, type: 'DirectoryOrCreate' } }),
      nodeAffinity: node && localPathAffinity(node),
    },
  });
}

/** The selected node was deleted. Without its annotation, the scheduler chooses again, as for upstream's provisioners. */
function askForAnotherNode(claim: PersistentVolumeClaim): Plan {
  const { [volumeAnnotations.selectedNode]: selected, ...annotations } = claim.metadata.annotations ?? {};
  const object = { ...claim, metadata: { ...claim.metadata, annotations } };
  return selected === undefined ? {} : { update: [{ resource: 'persistentvolumeclaims', object }] };
}

function problemOf({ spec }: PersistentVolumeClaim, nodePath: string, node: Node | undefined): string | undefined {
  if (!nodePath.startsWith('/') || normalize(nodePath) !== nodePath || nodePath === '/')
    return `the parameter nodePath must be an absolute path, not ${JSON.stringify(nodePath)}`;
  if (spec.accessModes?.some((mode) => mode !== 'ReadWriteOnce' && mode !== 'ReadWriteOncePod'))
    return 'only the access modes ReadWriteOnce and ReadWriteOncePod are supported';
  return node === undefined ? 'no node was chosen: volumeBindingMode must be WaitForFirstConsumer' : undefined;
}

function enforceSizeProblem({ parameters }: StorageClass): string | undefined {
  const value = parameters?.[enforceSizeParameter] ?? 'false';
  if (value === 'true' || value === 'false') return undefined;
  return `the parameter ${enforceSizeParameter} must be "true" or "false", not ${JSON.stringify(value)}`;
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
  const finalizers = metadata.finalizers?.filter((one) => one !== finalizer);
  // The volume has the finalizer as long as the directory may exist.
  if (finalizers?.length === metadata.finalizers?.length) return { delete: remove };
  const update = [{ resource: 'persistentvolumes', object: { ...volume, metadata: { ...metadata, finalizers } } }];
  if (keeps || node === undefined) return { update, delete: remove };
  const key = `${localPath.removalAnnotationPrefix}${name}`;
  const asked = node.metadata.annotations?.[key];
  if (asked === undefined) return { patch: [annotate(node, key, pathOnNode(volume) ?? '')] };
  return asked === '' ? { patch: [annotate(node, key, null)], update, delete: remove } : {};
}
