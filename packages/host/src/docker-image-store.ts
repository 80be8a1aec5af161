import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The fields of Docker's response to GET /info that describe where images are stored. */
export interface ImageStoreInfo {
  readonly DockerRootDir?: string | undefined;
  /** The storage driver, or the snapshotter of containerd. */
  readonly Driver?: string | undefined;
  readonly DriverStatus?: readonly (readonly string[])[] | null | undefined;
  /** Reported by Docker 27 and newer. */
  readonly Containerd?: { readonly Address?: string | undefined } | undefined;
}

/** Reports whether containerd stores the images, which is the default of Docker 29. */
export function usesContainerdStore({ DriverStatus }: ImageStoreInfo): boolean {
  return DriverStatus?.some(([, value]) => value?.startsWith('io.containerd.snapshotter')) === true;
}

/**
 * Returns the directory with the layers of images and containers. With containerd's store, this is outside Docker's
 * own directory, unless Docker has started containerd itself.
 * @param root the folder that contains /etc and /var
 */
export function findImageStore(info: ImageStoreInfo, root = ''): string {
  const { DockerRootDir: dockerRoot = '', Driver: snapshotter = '' } = info;
  if (!usesContainerdStore(info)) return dockerRoot;
  const isOfHost = /^(\/var)?\/run\/containerd\//.test(info.Containerd?.Address ?? '');
  const stores = [...(isOfHost ? [] : [join(dockerRoot, 'containerd/daemon')]), containerdRoot(root)];
  const layers = stores.map((store) => join(store, `io.containerd.snapshotter.v1.${snapshotter}`));
  return layers.find((path) => existsSync(`${root}${path}`)) ?? dockerRoot;
}

/** Returns the data directory of the host's containerd, which Docker does not report. */
function containerdRoot(root: string): string {
  const file = `${root}/etc/containerd/config.toml`;
  // The key must precede the first table, because plugins have keys with the same name.
  const [topLevel = ''] = existsSync(file) ? readFileSync(file, 'utf8').split(/^\s*\[/m) : [];
  return /^\s*root\s*=\s*(["'])(\/.*?)\1/m.exec(topLevel)?.[2] ?? '/var/lib/containerd';
}
