import type { ImageService } from '../runtime/image-service.ts';

/** The response to GET /images. `wherry image load` uses it to send only what this node lacks. */
export interface NodeImages {
  /** Whether an archive may lack layers that this node already has. */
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

export async function listNodeImages(service: ImageService): Promise<NodeImages> {
  const [reusesLayers, listed] = await Promise.all([service.reusesLayers(), service.list()]);
  const images: NodeImage[] = [];
  for (const { id } of listed) {
    // The image may have been removed in the meantime.
    const found = await service.status(id);
    if (found !== undefined) images.push({ id, names: found.tags, sizeBytes: found.sizeBytes, layers: found.layers });
  }
  return { reusesLayers, images };
}
