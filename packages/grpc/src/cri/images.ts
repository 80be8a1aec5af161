import { ignoreNotFound } from '../index.ts';
import type { Cri } from './connect.ts';
import type { CriImage } from './messages/image-service.ts';

/** The fields of an image's configuration, as the OCI image specification names them. */
export interface ImageConfiguration {
  readonly User?: string;
  readonly Env?: readonly string[];
  readonly Entrypoint?: readonly string[];
  readonly WorkingDir?: string | undefined;
  readonly Labels?: Readonly<Record<string, string>>;
}

export interface InspectedImage extends CriImage {
  readonly configuration: ImageConfiguration;
  /** Digests of the uncompressed layers, lowest layer first. */
  readonly layers: readonly string[];
}

interface VerboseImage {
  readonly imageSpec?: { readonly config?: ImageConfiguration; readonly rootfs?: { readonly diff_ids?: string[] } };
}

/** Returns an image by its name or id, or undefined. containerd and CRI-O describe it in the same way. */
export async function inspectImage({ images }: Cri, name: string): Promise<InspectedImage | undefined> {
  const found = await images
    .call('ImageStatus', { image: { image: qualifiedName(name) }, verbose: true })
    .catch(ignoreNotFound);
  if (!found?.image) return undefined;
  const { imageSpec } = JSON.parse(found.info['info'] ?? '{}') as VerboseImage;
  return { ...found.image, configuration: imageSpec?.config ?? {}, layers: imageSpec?.rootfs?.diff_ids ?? [] };
}

/** Adds Docker Hub to a short name. CRI-O would refuse it, or search in other registries with the login for Docker Hub. */
export function qualifiedName(name: string): string {
  if (/^(sha256:[a-f\d]+$|[a-f\d]{64}$|localhost\/)/.test(name)) return name;
  const [first = '', second] = name.split('/', 2);
  if (second === undefined) return `docker.io/library/${name}`;
  return /[.:A-Z]/.test(first) ? name : `docker.io/${name}`;
}
