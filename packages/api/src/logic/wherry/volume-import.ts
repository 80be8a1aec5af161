import type { PersistentVolumeClaim } from '../../types/core/persistent-volume-claim.ts';
import type { PersistentVolume } from '../../types/core/persistent-volume.ts';
import { isVolumeBoundToClaim } from '../upstream/volume-binding.ts';
import { parseAnnotation } from './json-annotation.ts';

/** Annotation of a PersistentVolume: its `VolumeImport`, as JSON. */
export const volumeImportAnnotation = 'local-path.wherry.io/import';

/** The record of `wherry volume import`. */
export interface VolumeImport {
  readonly version: 1;
  /**
   * - `copying`: the claim gets no volume, and no pod starts with it.
   * - `reserved`: the data is complete. The volume binder will fit the volume to its claim.
   * - `done`: the volume is an ordinary one.
   */
  readonly step: 'copying' | 'reserved' | 'done';
  /** The folder with the original data, and its node. */
  readonly source: string;
  readonly node: string;
  /** Identifies the state of the source that was copied. */
  readonly fingerprint: string;
  /** The policy that the volume gets together with its claim. Until then, it has `Retain`. */
  readonly reclaimPolicy: string;
}

/** Returns undefined also for a record that is damaged or has another version. */
export function volumeImportOf({ metadata }: PersistentVolume): VolumeImport | undefined {
  const record = parseAnnotation<VolumeImport>(metadata.annotations?.[volumeImportAnnotation]);
  const isValid = record?.version === 1 && typeof record.source === 'string' && record.source.startsWith('/');
  return isValid ? record : undefined;
}

export function importAnnotations(record: VolumeImport): Record<string, string> {
  return { [volumeImportAnnotation]: JSON.stringify(record) };
}

export function isBeingImported(volume: PersistentVolume): boolean {
  return volumeImportOf(volume)?.step === 'copying';
}

/** Returns the volume of an import for which a claim has to wait. The claim must get no other volume. */
export function findAwaitedImport(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
): PersistentVolume | undefined {
  return volumes.find((volume) => {
    if (!isVolumeBoundToClaim(volume, claim) || volume.metadata.deletionTimestamp !== undefined) return false;
    const step = volumeImportOf(volume)?.step;
    return step === 'copying' || (step === 'reserved' && !volume.spec.claimRef?.uid);
  });
}
