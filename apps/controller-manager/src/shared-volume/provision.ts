import { join } from 'node:path/posix';
import { sharedParametersProblem, sharedVolumes, type PersistentVolumeClaim, type StorageClass } from '@wherry/api';
import { createVolume, folderProblem, refuseClaim, volumeNameOf } from '../local-path/folder-volume.ts';
import type { Plan } from '../runner/plan.ts';

export interface SharedClaimView {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
}

/** Creates the volume of a claim. The kubelet of its first pod creates the folder. */
export function provision({ claim, storageClass }: SharedClaimView): Plan<never> {
  const { parameters = {}, mountOptions } = storageClass;
  const problem = sharedParametersProblem(parameters) ?? folderProblem(claim);
  if (problem !== undefined) return refuseClaim(claim, storageClass, problem);
  const { server = '', path = '', node } = parameters;
  return createVolume(claim, storageClass, {
    annotations: node ? { [sharedVolumes.nodeAnnotation]: node } : {},
    spec: { nfs: { server, path: join(path, volumeNameOf(claim)) }, mountOptions },
  });
}
