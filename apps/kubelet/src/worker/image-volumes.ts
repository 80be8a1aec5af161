import type { Container, Pod } from '@wherry/api';
import { containerLabels, dockerName, podLabels } from '../runtime/docker/settings/labels.ts';
import { engineStatusCode } from '../runtime/docker/engine/engine-error.ts';
import { imageVolumeKey } from '../pod/state/pod-history.ts';
import { overlayLayers } from '../volumes/image.ts';
import type { VolumeImage } from '../volumes/volume-manager.ts';
import { findImage } from './find-image.ts';
import type { PodHandle } from './pod-handle.ts';
import { recordPodEvent } from '../events.ts';

/** The mounted image volumes of a pod by name. A volume is missing while its image is not available. */
export type ImageVolumes = ReadonlyMap<string, VolumeImage>;

/**
 * Pulls and mounts the images of a pod's image volumes. They have the same back-off and events as images of containers.
 */
export async function findImageVolumes(worker: PodHandle, pod: Pod): Promise<ImageVolumes> {
  const { history, parts } = worker;
  const found = new Map<string, VolumeImage>();
  await Promise.all(
    (pod.spec.volumes ?? []).map(async ({ name, image: source }) => {
      if (source === undefined) return;
      const key = imageVolumeKey(name);
      const hold = history.holds[key];
      if (history.pulling[key] || (hold !== undefined && parts.now() < hold.untilMs)) return;
      const id = await findImage(worker, pod, {
        key,
        image: source.reference ?? '',
        pullPolicy: source.pullPolicy,
        record: (type, reason, message) => recordPodEvent(parts, pod, type, reason, message),
      });
      if (id === undefined) return;
      delete history.holds[key];
      // The image id is kept, because the image of a volume must not change while the pod exists.
      history.pulled[key] = id;
      found.set(name, await mountVolumeImage(worker, pod, name, id));
    }),
  );
  return found;
}

/**
 * Reports whether all image volumes of the container are mounted, so that it can start. If not, the container's status
 * shows the reason why the image is not available.
 */
export function hasImageVolumes({ history }: PodHandle, pod: Pod, container: Container, found: ImageVolumes): boolean {
  const mounted = new Set(container.volumeMounts?.map(({ name }) => name));
  const missing = (pod.spec.volumes ?? []).filter(({ name, image }) => image && mounted.has(name) && !found.has(name));
  const hold = missing.map(({ name }) => history.holds[imageVolumeKey(name)]).find((one) => one !== undefined);
  if (hold !== undefined) history.holds[container.name] = hold;
  return missing.length === 0;
}

async function mountVolumeImage(worker: PodHandle, pod: Pod, name: string, id: string): Promise<VolumeImage> {
  const { docker, volumes } = worker.parts;
  await protectImage(worker, pod, name, id);
  const layers = overlayLayers((await docker.getImage(id).inspect()).GraphDriver);
  return { id, path: layers && (await volumes.mountImage(pod, name, layers)) };
}

/**
 * Creates a container that never starts. As long as it exists, Docker does not remove the image that the volume uses.
 */
async function protectImage({ parts }: PodHandle, pod: Pod, name: string, id: string): Promise<void> {
  try {
    await parts.docker.createContainer({
      name: dockerName(pod, `volume-${name}`, 0),
      Image: id,
      Cmd: ['-'],
      Labels: { ...podLabels(parts.owner, pod), [containerLabels.type]: 'image-volume' },
      HostConfig: { NetworkMode: 'none' },
    });
  } catch (error) {
    // 409: the container already exists from an earlier attempt.
    if (engineStatusCode(error) !== 409) throw error;
  }
}
