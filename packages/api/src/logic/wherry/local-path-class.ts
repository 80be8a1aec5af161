import type { Node } from '../../types/core/node.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { StorageClass } from '../../types/storage.ts';
import { volumeAnnotations } from '../upstream/volume-binding.ts';
import { localPathAffinity } from '../upstream/volume-nodes.ts';
import { classEnforcesSize, enforceSizeAnnotation, enforceSizeParameter } from './volume-size-limit.ts';

/** A provisioned volume has this finalizer as long as its folder may exist. */
export const folderFinalizer = 'external-provisioner.volume.kubernetes.io/finalizer';

/** The fields of a volume that depend on its provisioner. */
export interface VolumeLocation {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: Partial<PersistentVolume['spec']>;
}

/** Returns the mistake in a StorageClass for local-path volumes, if there is one. */
export function localPathClassProblem(storageClass: StorageClass): string | undefined {
  const nodePath = nodePathOf(storageClass);
  const isNormal = !/\/\/|\/\.\.?(\/|$)/.test(nodePath);
  if (!nodePath.startsWith('/') || !isNormal || nodePath === '/')
    return `the parameter nodePath must be an absolute path, not ${JSON.stringify(nodePath)}`;
  const enforceSize = storageClass.parameters?.[enforceSizeParameter] ?? 'false';
  if (enforceSize !== 'true' && enforceSize !== 'false')
    return `the parameter ${enforceSizeParameter} must be "true" or "false", not ${JSON.stringify(enforceSize)}`;
  if (!['hostPath', 'local'].includes(volumeTypeOf(storageClass)))
    return 'the annotation defaultVolumeType must be "hostPath" or "local"';
  return undefined;
}

export function localPathLocation(storageClass: StorageClass, volumeName: string, node: Node): VolumeLocation {
  const path = `${nodePathOf(storageClass).replace(/\/$/, '')}/${volumeName}`;
  const isLocal = volumeTypeOf(storageClass) === 'local';
  return {
    annotations: {
      [volumeAnnotations.selectedNode]: node.metadata.name,
      ...(classEnforcesSize(storageClass) && { [enforceSizeAnnotation]: 'true' }),
    },
    spec: {
      ...(isLocal ? { local: { path } } : { hostPath: { path, type: 'DirectoryOrCreate' } }),
      nodeAffinity: localPathAffinity(node),
    },
  };
}

function nodePathOf({ parameters }: StorageClass): string {
  return parameters?.['nodePath'] ?? '/var/lib/wherry/local-path';
}

/** The annotation is that of Rancher's provisioner. Velero skips the data of hostPath volumes. */
function volumeTypeOf({ metadata }: StorageClass): string {
  return metadata.annotations?.['defaultVolumeType'] ?? 'hostPath';
}
