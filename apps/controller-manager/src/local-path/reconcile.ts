import { join, normalize } from 'node:path/posix';
import {
  classEnforcesSize,
  enforceSizeAnnotation,
  enforceSizeParameter,
  localPath,
  volumeAnnotations,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type StorageClass,
} from '@wherry/api';
import type { PatchStep, Plan } from '../runner/plan.ts';
import { markUsed } from './first-use.ts';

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
const finalizer = 'external-provisioner.volume.kubernetes.io/finalizer';
const hostname = 'kubernetes.io/hostname';

/**
 * Creates the volume of a claim on the node of its first pod. The kubelet creates the directory when the pod mounts it.
 */
export function reconcileClaim({ claim, storageClass, node }: VolumeProvisioningView): Plan {
  const { metadata, spec } = claim;
  if (node === undefined && storageClass.volumeBindingMode === 'WaitForFirstConsumer') return askForAnotherNode(claim);
  const nodePath = storageClass.parameters?.['nodePath'] ?? defaultNodePath;
  const problem = problemOf(claim, nodePath, node) ?? enforceSizeProblem(storageClass);
  if (problem !== undefined) {
    const message = `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${problem}`;
    return { events: [{ about: claim, type: 'Warning', reason: 'ProvisioningFailed', message }] };
  }
  const { namespace, name: claimName, uid, resourceVersion } = metadata;
  const name = `pvc-${uid}`;
  const nodeName = node?.metadata.name ?? '';
  const values = [node?.metadata.labels?.[hostname] ?? nodeName];
  const object: PersistentVolume = {
    metadata: {
      name,
      annotations: {
        [volumeAnnotations.provisionedBy]: localPath.provisioner,
        [volumeAnnotations.selectedNode]: nodeName,
        [localPath.usedAnnotation]: 'false',
        ...(classEnforcesSize(storageClass) && { [enforceSizeAnnotation]: 'true' }),
      },
      finalizers: [finalizer],
    },
    spec: {
      accessModes: spec.accessModes,
      capacity: { storage: spec.resources?.requests?.['storage'] ?? '0' },
      claimRef: { kind: 'PersistentVolumeClaim', apiVersion: 'v1', namespace, name: claimName, uid, resourceVersion },
      hostPath: { path: join(nodePath, name), type: 'DirectoryOrCreate' },
      nodeAffinity: {
        required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostname, operator: 'In', values }] }] },
      },
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy,
      storageClassName: storageClass.metadata.name,
      volumeMode: 'Filesystem',
    },
  };
  const done = { reason: 'ProvisioningSucceeded', message: 'Successfully provisioned volume {name}' };
  const create = [{ resource: 'persistentvolumes', object, mayExist: true, announce: { about: claim, done } }];
  if (!spec.volumeAttributesClassName) return { create };
  const message = `${localPath.provisioner} does not apply the VolumeAttributesClass "${spec.volumeAttributesClassName}"`;
  return { create, events: [{ about: claim, type: 'Warning', reason: 'VolumeModifyFailed', message }] };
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
  if (spec.volumeMode === 'Block') return 'volumes of volumeMode Block are not supported';
  if (spec.dataSource !== undefined || spec.dataSourceRef !== undefined) return 'data sources are not supported';
  if (spec.selector !== undefined) return 'claims with a selector are not supported';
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
  if (asked === undefined) return { patch: [annotate(node, key, spec.hostPath?.path ?? '')] };
  return asked === '' ? { patch: [annotate(node, key, null)], update, delete: remove } : {};
}

function annotate({ metadata: { name, uid } }: Node, key: string, value: string | null): PatchStep {
  const patch = { metadata: { uid, annotations: { [key]: value } } };
  return { resource: 'nodes', namespace: undefined, name, uid, type: 'merge', patch };
}
