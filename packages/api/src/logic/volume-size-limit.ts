import type { PersistentVolume } from '../types/core/persistent-volume.ts';

/** Annotation of a local-path volume: "true" if its class asks for a project quota of the volume's capacity. */
export const enforceSizeAnnotation = 'local-path.wherry.io/enforce-size';

export function enforcesSize({ metadata }: PersistentVolume): boolean {
  return metadata.annotations?.[enforceSizeAnnotation] === 'true';
}
