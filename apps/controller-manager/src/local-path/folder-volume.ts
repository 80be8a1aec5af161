import {
  folderFinalizer,
  localPath,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  volumeAnnotations,
  type VolumeLocation,
} from '@wherry/api';
import { requestedStorageOf } from '@wherry/api/pod-logic';
import type { PatchStep, Plan } from '../runner/plan.ts';

// The steps that are the same for all volumes that are folders: those of local-path, and shared ones.

export function volumeNameOf({ metadata }: PersistentVolumeClaim): string {
  return `pvc-${metadata.uid}`;
}

/** Returns the reason why a new folder cannot satisfy a claim, if there is one. */
export function folderProblem({ spec }: PersistentVolumeClaim): string | undefined {
  if (spec.volumeMode === 'Block') return 'volumes of volumeMode Block are not supported';
  if (spec.dataSource !== undefined || spec.dataSourceRef !== undefined) return 'data sources are not supported';
  if (spec.selector !== undefined) return 'claims with a selector are not supported';
  return undefined;
}

export function refuseClaim(claim: PersistentVolumeClaim, storageClass: StorageClass, problem: string): Plan<never> {
  const message = `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${problem}`;
  return { events: [{ about: claim, type: 'Warning', reason: 'ProvisioningFailed', message }] };
}

export function createVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  location: VolumeLocation,
): Plan<never> {
  const { metadata, spec } = claim;
  const { namespace, name, uid, resourceVersion } = metadata;
  const object: PersistentVolume = {
    metadata: {
      name: volumeNameOf(claim),
      annotations: {
        [volumeAnnotations.provisionedBy]: storageClass.provisioner,
        [localPath.usedAnnotation]: 'false',
        ...location.annotations,
      },
      finalizers: [folderFinalizer],
    },
    spec: {
      accessModes: spec.accessModes,
      capacity: { storage: requestedStorageOf(claim) },
      claimRef: { kind: 'PersistentVolumeClaim', apiVersion: 'v1', namespace, name, uid, resourceVersion },
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy,
      storageClassName: storageClass.metadata.name,
      volumeMode: 'Filesystem',
      ...location.spec,
    },
  };
  const done = { reason: 'ProvisioningSucceeded', message: 'Successfully provisioned volume {name}' };
  const create = [{ resource: 'persistentvolumes', object, mayExist: true, announce: { about: claim, done } }];
  if (!spec.volumeAttributesClassName) return { create };
  const message = `${storageClass.provisioner} does not apply the VolumeAttributesClass "${spec.volumeAttributesClassName}"`;
  return { create, events: [{ about: claim, type: 'Warning', reason: 'VolumeModifyFailed', message }] };
}

/** Sets an annotation of a node, or removes it if the value is null. */
export function annotate({ metadata: { name, uid } }: Node, key: string, value: string | null): PatchStep {
  const patch = { metadata: { uid, annotations: { [key]: value } } };
  return { resource: 'nodes', namespace: undefined, name, uid, type: 'merge', patch };
}
