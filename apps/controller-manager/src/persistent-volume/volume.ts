import { volumeAnnotations, type PersistentVolume, type PersistentVolumeClaim } from '@wherry/api';
import type { Plan } from '../runner/plan.ts';

export interface VolumeView {
  readonly volume: PersistentVolume;
  /** The claim in spec.claimRef, if it exists and has the same uid. */
  readonly claim: PersistentVolumeClaim | undefined;
}

/** Updates the phase of a volume, and applies its reclaim policy after the deletion of its claim. */
export function reconcileVolume({ volume, claim }: VolumeView): Plan {
  // Without a uid, the volume is reserved for a claim that may not exist yet.
  if (!volume.spec.claimRef?.uid) return phase(volume, 'Available');
  if (claim === undefined) return reclaim(volume);
  if (claim.spec.volumeName === volume.metadata.name) return phase(volume, 'Bound');
  if (claim.spec.volumeName) return isProvisioned(volume) ? reclaim(volume) : unbind(volume);
  if ((claim.spec.volumeMode ?? 'Filesystem') === (volume.spec.volumeMode ?? 'Filesystem')) return {};
  const name = volume.metadata.name;
  const claimName = claim.metadata.name;
  const event = { type: 'Warning', reason: 'VolumeMismatch' } as const;
  const ofVolume = `Cannot bind PersistentVolume to requested PersistentVolumeClaim "${claimName}" due to incompatible volumeMode.`;
  const ofClaim = `Cannot bind PersistentVolume "${name}" to requested PersistentVolumeClaim due to incompatible volumeMode.`;
  return {
    events: [
      { ...event, about: volume, message: ofVolume },
      { ...event, about: claim, message: ofClaim },
    ],
  };
}

function isProvisioned({ metadata, spec }: PersistentVolume): boolean {
  const { provisionedBy } = volumeAnnotations;
  return metadata.annotations?.[provisionedBy] !== undefined && spec.persistentVolumeReclaimPolicy === 'Delete';
}

/**
 * Handles a volume whose claim was deleted. With the reclaim policy Delete, the external provisioner deletes the volume
 * and its data. With Retain, an administrator must do this.
 */
function reclaim(volume: PersistentVolume): Plan {
  const { metadata, spec } = volume;
  if (spec.persistentVolumeReclaimPolicy === 'Recycle') {
    return fail(volume, 'VolumeFailedRecycle', 'No recycler plugin found for the volume!');
  }
  if (spec.persistentVolumeReclaimPolicy === 'Delete' && !isProvisioned(volume) && spec.csi === undefined) {
    const message = `error getting deleter volume plugin for volume "${metadata.name}": no deletable volume plugin matched`;
    return fail(volume, 'VolumeFailedDelete', message);
  }
  return volume.status?.phase === 'Failed' ? {} : phase(volume, 'Released');
}

/**
 * Makes a volume available again after its claim was bound to another volume. If a user has written the reference to
 * the claim, the reference stays, but without the uid.
 */
function unbind(volume: PersistentVolume): Plan {
  const { [volumeAnnotations.boundByController]: ours, ...annotations } = volume.metadata.annotations ?? {};
  const claimRef = ours === undefined ? { ...volume.spec.claimRef, uid: undefined } : undefined;
  const object = {
    ...volume,
    metadata: { ...volume.metadata, annotations },
    spec: { ...volume.spec, claimRef },
  };
  return { update: [{ resource: 'persistentvolumes', object }], ...phase(object, 'Available') };
}

function fail(volume: PersistentVolume, reason: string, message: string): Plan {
  if (volume.status?.phase === 'Failed') return {};
  return { ...phase(volume, 'Failed', message), events: [{ about: volume, type: 'Warning', reason, message }] };
}

function phase(volume: PersistentVolume, wanted: string, message?: string): Plan {
  if (volume.status?.phase === wanted) return {};
  const object: PersistentVolume = { ...volume, status: { ...volume.status, phase: wanted, message } };
  return { status: [{ resource: 'persistentvolumes', object }] };
}
