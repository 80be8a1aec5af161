import { localPath, type PersistentVolume, type Pod } from '@wherry/api';
import type { PatchStep } from '../runner/plan.ts';

/** Whether the kubelet has created a container of the pod, which it does only after it has set up all volumes. */
export function hasStarted(pod: Pod | undefined): boolean {
  const { containerStatuses = [], initContainerStatuses = [] } = pod?.status ?? {};
  return [...initContainerStatuses, ...containerStatuses].some(({ containerID }) => Boolean(containerID));
}

export function isMarkedUsed({ metadata }: PersistentVolume): boolean {
  return metadata.annotations?.[localPath.usedAnnotation] === 'true';
}

/** Returns the patch that marks a volume as used, if that is due. `users` are the pods with the volume's claim. */
export function markUsed(volume: PersistentVolume, users: readonly Pod[]): PatchStep[] {
  if (isMarkedUsed(volume) || !(users.some(hasStarted) || mayBeUsedUnmarked(volume, users))) return [];
  const { name, uid } = volume.metadata;
  const patch = { metadata: { uid, annotations: { [localPath.usedAnnotation]: 'true' } } };
  return [{ resource: 'persistentvolumes', namespace: undefined, name, uid, type: 'merge', patch }];
}

/**
 * Volumes of earlier versions have no annotation. They count as used, unless the pod for which they were provisioned
 * still waits for its start.
 */
function mayBeUsedUnmarked({ metadata }: PersistentVolume, users: readonly Pod[]): boolean {
  if (metadata.annotations?.[localPath.usedAnnotation] !== undefined) return false;
  return !users.some((pod) => (pod.metadata.creationTimestamp ?? '') <= (metadata.creationTimestamp ?? ''));
}
