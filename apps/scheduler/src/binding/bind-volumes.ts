import { isConflict, type KubeObject } from '@wherry/apimachinery';
import {
  isClaimFullyBound,
  nodeReachesVolume,
  persistentVolumeClaims,
  persistentVolumes,
  volumeAnnotations,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '@wherry/api';
import { keyOf, type Clock, type RestClient } from '@wherry/client';
import type { VolumeAssignments, VolumeStorage } from '@wherry/scheduling';

/** The cached claims and volumes, with a notification after each change. */
export interface WatchedVolumeStorage extends Pick<VolumeStorage, 'claim' | 'volume'> {
  readonly clock: Clock;
  /** The number of pods whose requests are written, and that only wait for their claims to be bound. */
  waitingPods: number;
  /** Calls the listener after each change. @returns a function that removes the listener */
  onChange(listener: () => void): () => void;
}

export interface VolumeBindingTask {
  readonly wanted: VolumeAssignments;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * Reserves existing volumes for the claims of a pod, and requests new ones. Resolves when the volume controller has
 * bound all claims. @throws {Error} after the timeout
 */
export async function bindVolumes(
  storage: WatchedVolumeStorage,
  client: RestClient,
  { wanted, timeoutMs, signal }: VolumeBindingTask,
): Promise<void> {
  const nodeName = wanted.node.metadata.name;
  const volumes = await Promise.all(wanted.bind.map(({ volume }) => reserve(client, volume, signal)));
  const claims = await Promise.all(wanted.provision.map((claim) => selectNode(client, claim, nodeName, signal)));
  const keys = [...wanted.bind.map(({ claim }) => claim), ...wanted.provision].map(keyOf);
  await until(storage, { timeoutMs, signal }, () => {
    const gone = keys.find((key) => storage.claim(key) === undefined);
    if (gone !== undefined) throw new Error(`binding volumes: could not find v1.PersistentVolumeClaim "${gone}"`);
    for (const written of volumes) {
      const { name } = written.metadata;
      const volume = storage.volume(name);
      if (isBehind(volume, written)) return false;
      if (!volume?.spec.claimRef?.uid) throw new Error(`binding volumes: ClaimRef got reset for pv "${name}"`);
    }
    for (const written of claims) {
      const claim = storage.claim(keyOf(written));
      if (isBehind(claim, written)) return false;
      if (claim?.metadata.annotations?.[volumeAnnotations.selectedNode] !== nodeName)
        throw new Error(`binding volumes: provisioning failed for PVC "${written.metadata.name}"`);
    }
    return keys.every((key) => isUsableOn(wanted.node, storage.claim(key), storage));
  });
}

/** Whether a claim is bound. @throws {Error} if its volume was created where the node cannot reach it */
function isUsableOn(node: Node, claim: PersistentVolumeClaim | undefined, storage: WatchedVolumeStorage): boolean {
  const volume =
    claim !== undefined && isClaimFullyBound(claim) ? storage.volume(claim.spec.volumeName ?? '') : undefined;
  if (volume === undefined) return false;
  if (nodeReachesVolume(node, volume)) return true;
  const problem = `pv "${volume.metadata.name}" node affinity doesn't match node "${node.metadata.name}"`;
  throw new Error(`binding volumes: ${problem}: no matching NodeSelectorTerms`);
}

/** Writes the reservation of a volume. Another pod with the same claim may already have written it. */
async function reserve(client: RestClient, volume: PersistentVolume, signal: AbortSignal): Promise<PersistentVolume> {
  const resource = client.resource(persistentVolumes);
  try {
    return await resource.update(volume, { signal });
  } catch (error) {
    if (!isConflict(error)) throw error;
    const found = await resource.get(volume.metadata.name, { signal });
    if (found.spec.claimRef?.uid !== volume.spec.claimRef?.uid) throw error;
    return found;
  }
}

function selectNode(
  client: RestClient,
  { metadata: { name, namespace, uid } }: PersistentVolumeClaim,
  nodeName: string,
  signal: AbortSignal,
): Promise<PersistentVolumeClaim> {
  const patch = { metadata: { uid, annotations: { [volumeAnnotations.selectedNode]: nodeName } } };
  return client.resource(persistentVolumeClaims).patch(name, patch, { type: 'merge', namespace, signal });
}

/** Waits until `holds` returns true. Calls it after every change of the storage. */
async function until(
  storage: WatchedVolumeStorage,
  { timeoutMs, signal }: Pick<VolumeBindingTask, 'timeoutMs' | 'signal'>,
  holds: () => boolean,
): Promise<void> {
  const done = Promise.withResolvers<void>();
  const check = (): void => {
    try {
      if (holds()) done.resolve();
    } catch (error) {
      done.reject(error);
    }
  };
  const abort = (): void => done.reject(signal.reason);
  const expire = (): void => done.reject(new Error('binding volumes: timed out waiting for the condition'));
  const timer = storage.clock.after(timeoutMs, expire);
  const end = storage.onChange(check);
  signal.addEventListener('abort', abort, { once: true });
  storage.waitingPods++;
  try {
    check();
    await done.promise;
  } finally {
    storage.waitingPods--;
    timer.cancel();
    end();
    signal.removeEventListener('abort', abort);
  }
}

/** Whether the cached object is older than the response to a write. */
function isBehind(cached: KubeObject | undefined, written: KubeObject): boolean {
  return Number(cached?.metadata.resourceVersion ?? 0) < Number(written.metadata.resourceVersion);
}
