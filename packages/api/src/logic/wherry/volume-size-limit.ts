import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import type { StorageClass } from '../../types/storage.ts';

/** Parameter of a local-path class: "true" or "false". */
export const enforceSizeParameter = 'enforceSize';

/** Annotation of a local-path volume: "true" if its class asks for a project quota of the volume's capacity. */
export const enforceSizeAnnotation = 'local-path.wherry.io/enforce-size';

export function classEnforcesSize({ parameters }: StorageClass): boolean {
  return parameters?.[enforceSizeParameter] === 'true';
}

/** No pod starts with such a volume until its limit is set. While it grows, the limit is the capacity of the claim. */
export function enforcesSize({ metadata }: PersistentVolume): boolean {
  return metadata.annotations?.[enforceSizeAnnotation] === 'true';
}
