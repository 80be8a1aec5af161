import { maxNodeScore, type Plugin } from '@wherry/scheduling';

const megabyte = 1024 * 1024;
const minBytes = 23 * megabyte;
const maxBytesPerImage = 1_000 * megabyte;

/**
 * Prefers nodes that already have the images of the pod. An image counts less if few nodes have it, because these nodes
 * would otherwise get all pods.
 */
export const imageLocality: Plugin = {
  name: 'ImageLocality',
  score(_cycle, info, node, view) {
    if (node.imageBytes.size === 0) return 0;
    const { initContainers = [], containers, volumes = [] } = info.pod.spec;
    const images = [...initContainers, ...containers].map(({ image }) => image);
    for (const { image } of volumes) if (image !== undefined) images.push(image.reference);
    let sum = 0;
    for (const image of images) {
      const name = normalizedImage(image ?? '');
      const bytes = node.imageBytes.get(name);
      if (bytes !== undefined) sum += Math.trunc(bytes * (view.imageNodes(name) / view.nodes.length));
    }
    const max = maxBytesPerImage * images.length;
    const bounded = Math.min(max, Math.max(minBytes, sum));
    return Math.trunc((maxNodeScore * (bounded - minBytes)) / (max - minBytes));
  },
};

function normalizedImage(name: string): string {
  return name.lastIndexOf(':') <= name.lastIndexOf('/') ? `${name}:latest` : name;
}
