import { withoutUnusedVolumes, type PodToPrepare } from '@wherry/api';
import { prepareHostPath } from '../volumes/host-path.ts';
import type { KubeletComponents } from './kubelet-components.ts';
import { findLogins } from './pull-image.ts';

/**
 * Gets this node ready for a pod that still runs on another one, and will follow its volume.
 * @throws {Error} if a host path or an image is not available
 */
export async function prepareArrival(
  parts: KubeletComponents,
  { pod, pullSecrets }: PodToPrepare,
  signal: AbortSignal,
): Promise<void> {
  for (const { hostPath } of withoutUnusedVolumes(pod).spec.volumes ?? [])
    if (hostPath !== undefined && !hostPath.type?.endsWith('OrCreate'))
      await prepareHostPath(hostPath.path, hostPath.type);
  const ofContainers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map(
    ({ image, imagePullPolicy }) => ({ reference: image, pullPolicy: imagePullPolicy }),
  );
  const ofVolumes = pod.spec.volumes?.flatMap(({ image }) => image ?? []) ?? [];
  for (const { reference: image = '', pullPolicy } of [...ofContainers, ...ofVolumes]) {
    const local = await parts.images.findLocally(image, pullPolicy, async () => pullSecrets);
    if (local.outcome === 'refused') throw new Error(local.message);
    if (local.outcome === 'present') continue;
    const failure = await parts.images.pull(image, await findLogins(parts, { image }, pullSecrets), signal);
    if (failure !== undefined) throw new Error(`cannot pull ${image}: ${failure.error}`);
  }
}
