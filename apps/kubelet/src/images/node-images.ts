import type Docker from 'dockerode';
import { engineStatusCode } from '../runtime/docker/engine/engine-error.ts';

/** The response to GET /images. `wherry image load` uses it to send only what this node lacks. */
export interface NodeImages {
  /**
   * Whether Docker can load an archive that lacks layers which this node already has. With the containerd image store,
   * it cannot.
   */
  readonly reusesLayers: boolean;
  readonly images: readonly NodeImage[];
}

export interface NodeImage {
  readonly id: string;
  readonly names: readonly string[];
  readonly sizeBytes: number;
  /** Digests of the uncompressed layers, lowest layer first. */
  readonly layers: readonly string[];
}

export async function listNodeImages(docker: Docker): Promise<NodeImages> {
  const [{ DriverStatus }, found] = await Promise.all([
    docker.info() as Promise<{ DriverStatus?: readonly (readonly string[])[] | null }>,
    docker.listImages(),
  ]);
  const images: NodeImage[] = [];
  for (const { Id: id } of found) {
    try {
      const { RepoTags, Size, RootFS } = await docker.getImage(id).inspect();
      images.push({ id, names: RepoTags ?? [], sizeBytes: Size, layers: RootFS.Layers ?? [] });
    } catch (error) {
      // The image was removed in the meantime.
      if (engineStatusCode(error) !== 404) throw error;
    }
  }
  const usesContainerd = (DriverStatus ?? []).some(([, value]) => value?.startsWith('io.containerd.snapshotter'));
  return { reusesLayers: !usesContainerd, images };
}
