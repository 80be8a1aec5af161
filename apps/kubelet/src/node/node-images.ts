import type { ContainerImage } from '@wherry/api';
import type { ImageService } from '../runtime/image-service.ts';

const maxImages = 50;
const maxNames = 5;

/** Returns the largest images of the node for its status, with at most five names each. The limits are upstream's. */
export async function nodeImages(service: ImageService): Promise<ContainerImage[]> {
  return (await service.list())
    .map(({ digests, tags, sizeBytes }) => ({ names: [...digests, ...tags].slice(0, maxNames), sizeBytes }))
    .filter((image) => image.names.length > 0)
    .sort((a, b) => b.sizeBytes - a.sizeBytes || ((a.names[0] ?? '') < (b.names[0] ?? '') ? -1 : 1))
    .slice(0, maxImages);
}
