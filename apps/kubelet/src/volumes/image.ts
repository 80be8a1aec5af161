import { mkdir } from 'node:fs/promises';
import type { ImageLayers } from '../runtime/container-runtime.ts';
import { isMounted, mount } from './disk/mounts.ts';

/**
 * Mounts the layers of an image read-only at `dir`, unless it is a mount point already, and returns `dir`. Image
 * volumes have no plugin, because the worker first pulls their images, and only containers that mount them wait for
 * this.
 */
export async function mountImage(dir: string, { root, paths }: ImageLayers): Promise<string> {
  await mkdir(dir, { recursive: true });
  if (await isMounted(dir)) return dir;
  // A read-only overlay needs at least two layers, so an empty one is added.
  const empty = `${dir}.empty`;
  await mkdir(empty, { recursive: true });
  const options = `ro,lowerdir=${[empty, ...paths].join(':')}`;
  await mount({ flags: ['-t', 'overlay', '-o', options], source: 'overlay', dir, cwd: root });
  return dir;
}
