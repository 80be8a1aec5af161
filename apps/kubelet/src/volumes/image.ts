import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isMounted, mount } from './disk/mounts.ts';

/**
 * Returns the directories of an image's layers, highest layer first. Returns undefined if Docker does not use its
 * storage driver overlay2.
 * @param driver the field GraphDriver in Docker's description of the image
 */
export function overlayLayers(
  driver: { readonly Name?: string; readonly Data?: unknown } | undefined,
): string[] | undefined {
  const { UpperDir: upper, LowerDir: lower } = (driver?.Data ?? {}) as { UpperDir?: string; LowerDir?: string };
  if (driver?.Name !== 'overlay2' || upper === undefined) return undefined;
  return [upper, ...(lower ? lower.split(':') : [])];
}

/** Mounts the layers of an image read-only at `dir`, unless it is a mount point already. */
export async function mountLayers(dir: string, layers: readonly string[]): Promise<void> {
  await mkdir(dir, { recursive: true });
  if (await isMounted(dir)) return;
  // A read-only overlay needs at least two layers, so an empty one is added.
  const empty = `${dir}.empty`;
  await mkdir(empty, { recursive: true });
  const [first = ''] = layers;
  // Mount options have a maximum length of one memory page. The short links that Docker creates for layers make an
  // image with many layers fit.
  const root = dirname(dirname(first));
  const lower = await Promise.all(layers.map(async (layer) => readFile(join(dirname(layer), 'link'), 'utf8')));
  const options = `ro,lowerdir=${[empty, ...lower.map((link) => `l/${link.trim()}`)].join(':')}`;
  await mount({ flags: ['-t', 'overlay', '-o', options], source: 'overlay', dir, relativeTo: root });
}
