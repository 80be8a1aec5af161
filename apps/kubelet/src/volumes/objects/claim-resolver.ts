import {
  ephemeralClaimOwnerError,
  isBeingImported,
  isHeldByMove,
  staleNodesOf,
  volumeClaimNameOf,
  persistentVolumeClaims,
  persistentVolumes,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { VolumeError } from '../disk/volume-error.ts';

/** Returns the PersistentVolume for a volume of the pod, by the name of the volume in the pod's spec. */
export type PersistentVolumeLookup = (name: string) => PersistentVolume;

/**
 * Finds the PersistentVolumes to which the claims of pods are bound. A bound claim never changes its volume, so each is
 * requested only once.
 */
export class ClaimResolver {
  readonly #client: RestClient;
  readonly #known = new Map<string, Map<string, PersistentVolume>>();

  constructor(client: RestClient) {
    this.#client = client;
  }

  /**
   * Fetches all PersistentVolumes of a pod. For a volume that could not be fetched, the returned function throws the
   * error.
   */
  async fetch(pod: Pod): Promise<PersistentVolumeLookup> {
    const { namespace = '', uid = '' } = pod.metadata;
    const known = this.#known.get(uid) ?? new Map<string, PersistentVolume>();
    const errors = new Map<string, VolumeError>();
    await Promise.all(
      (pod.spec.volumes ?? []).map(async (volume) => {
        const claim = volumeClaimNameOf(pod, volume);
        if (claim === undefined || known.has(volume.name)) return;
        try {
          const claimed = await this.#volumeOf(namespace, claim, volume.ephemeral && pod);
          checkNotMoved(claimed, pod.spec.nodeName ?? '');
          if (isBeingImported(claimed)) throw new VolumeError('the import of the volume is not finished');
          known.set(volume.name, claimed);
          this.#known.set(uid, known);
        } catch (error) {
          const reason = error instanceof Error ? error.message : String(error);
          const message = `error processing PVC ${namespace}/${claim}: ${reason}`;
          errors.set(volume.name, new VolumeError(message, { cause: error }));
        }
      }),
    );
    return (name) => {
      const found = known.get(name);
      if (found === undefined) throw errors.get(name) ?? new VolumeError(`volume ${name} has no claim`);
      return found;
    };
  }

  /** Removes the cached volumes of a pod after the pod was removed from this node. */
  forget(podUid: string): void {
    this.#known.delete(podUid);
  }

  /** @param owner the pod that must own the claim of an ephemeral volume */
  async #volumeOf(namespace: string, name: string, owner: Pod | undefined): Promise<PersistentVolume> {
    const claim = await this.#claim(namespace, name);
    const problemOfOwner = owner && ephemeralClaimOwnerError(owner, claim);
    if (problemOfOwner !== undefined) throw new VolumeError(problemOfOwner);
    const volumeName = boundVolumeName(claim);
    const volume = await this.#client.resource(persistentVolumes).get(volumeName);
    const uid = volume.spec.claimRef?.uid;
    if (uid === claim.metadata.uid) return volume;
    const problem = `found PV object ${volumeName} with a pv.Spec.ClaimRef.UID ${uid ?? ''}`;
    throw new VolumeError(`${problem} that does not point to the claim.UID ${claim.metadata.uid}`);
  }

  async #claim(namespace: string, name: string): Promise<PersistentVolumeClaim> {
    try {
      return await this.#client.resource(persistentVolumeClaims).get(name, { namespace });
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      throw new VolumeError(`failed to fetch PVC from API server: ${reason}`, { cause: error });
    }
  }
}

/** A move waits for the pods that have their volume already. No other pod may get it until the switch. */
function checkNotMoved(volume: PersistentVolume, nodeName: string): void {
  if (isHeldByMove(volume)) throw new VolumeError('the volume is being moved to another node');
  if (staleNodesOf(volume).includes(nodeName))
    throw new VolumeError('the volume is on another node, and its data on this node is outdated');
}

function boundVolumeName({ metadata, spec, status }: PersistentVolumeClaim): string {
  if (metadata.deletionTimestamp !== undefined) throw new VolumeError('PVC is being deleted');
  if (status?.phase !== 'Bound') throw new VolumeError('PVC is not bound');
  if (!spec.volumeName) throw new VolumeError('PVC has empty pvc.Spec.VolumeName');
  return spec.volumeName;
}
