import {
  claimKeysOfPod,
  isDefaultStorageClass,
  isPodTerminal,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  replacementRecordName,
  storageClasses,
  storageClassOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Cache, type Controller, type LiveReader } from '../runner/controller.ts';
import { reconcileClaim, type ClaimView } from './claim.ts';
import { registerVolumeMetrics } from './metrics.ts';
import { VolumeOperationMetrics } from './operation-metrics.ts';
import { reconcileVolume, type VolumeView } from './volume.ts';

/**
 * Binds claims to volumes. There is only one worker, because two claims at the same time would often select the same
 * volume, and one write would fail. Keys of claims have a slash, keys of volumes have none.
 */
export function volumeBinder(): Controller<ClaimView | VolumeView> {
  let metrics: VolumeOperationMetrics | undefined;
  return {
    name: 'persistentvolume-binder-controller',
    component: 'persistentvolume-controller',
    workers: 1,
    inputs: [
      objectInput(persistentVolumeClaims, (claim, cache) => [keyOf(claim), ...reservedFor(claim, cache).map(keyOf)]),
      objectInput(persistentVolumes, (volume, cache) => [volume.metadata.name, ...claimsFor(volume, cache)]),
      objectInput(storageClasses, ({ metadata }, cache) => [
        ...waitingFor(metadata.name, cache),
        ...waitingFor('', cache),
      ]),
      changeInput(pods, (old, pod) => (old === undefined && pod !== undefined ? claimKeysOfPod(pod) : [])),
      changeInput(persistentVolumeClaims, (old, claim, cache) => {
        metrics?.claimChanged(old, claim, cache);
        return [];
      }),
      changeInput(persistentVolumes, (old, volume) => {
        metrics?.volumeChanged(old, volume);
        return [];
      }),
    ],
    outputs: { persistentvolumes: ['update', 'status'], persistentvolumeclaims: ['update', 'status'] },
    async view(key, { cache, live }) {
      if (key.includes('/')) {
        const claim = cache.get(persistentVolumeClaims, key);
        return claim && (await claimView(claim, cache, live));
      }
      const volume = cache.get(persistentVolumes, key);
      return volume && { volume, claim: await claimOf(volume, cache, live) };
    },
    reconcile: (view) => ('volumes' in view ? reconcileClaim(view) : reconcileVolume(view)),
    registerMetrics(registry, cache) {
      registerVolumeMetrics(registry, cache);
      metrics = new VolumeOperationMetrics(registry);
      return metrics;
    },
  };
}

async function claimView(claim: PersistentVolumeClaim, cache: Cache, live: LiveReader): Promise<ClaimView | undefined> {
  const { volumeName } = claim.spec;
  if (volumeName) {
    // The apiserver is asked, because an outdated cache must not set the phase of a claim to Lost.
    const volume =
      cache.get(persistentVolumes, volumeName) ?? (await live.get(persistentVolumes, undefined, volumeName));
    // A volume that moves to another node is missing for a moment.
    if (volume === undefined && (await live.get(persistentVolumes, undefined, replacementRecordName(volumeName))))
      return undefined;
    return { claim, volumes: volume === undefined ? [] : [volume], waitingPods: [] };
  }
  const className = storageClassOf(claim);
  const hasClass = className !== '' || claim.spec.storageClassName !== undefined;
  return {
    claim,
    volumes: [...new Set([...reservedFor(claim, cache), ...cache.byIndex(persistentVolumes, 'class', className)])],
    storageClass: cache.get(storageClasses, className),
    defaultClass: hasClass ? undefined : defaultClass(cache)?.metadata.name,
    waitingPods: cache
      .byIndex(pods, 'claim', keyOf(claim))
      .filter((pod) => !pod.spec.nodeName && !isPodTerminal(pod))
      .map(({ metadata }) => metadata.name),
  };
}

/**
 * Finds the claim of a volume. If the cache does not have the claim, asks the apiserver, because the volume must not be
 * released while the claim still exists.
 */
async function claimOf(
  volume: PersistentVolume,
  cache: Cache,
  live: LiveReader,
): Promise<PersistentVolumeClaim | undefined> {
  const { namespace = '', name = '', uid } = volume.spec.claimRef ?? {};
  if (!uid) return undefined;
  const cached = cache.get(persistentVolumeClaims, `${namespace}/${name}`);
  if (cached?.metadata.uid === uid) return cached;
  const claim = await live.get(persistentVolumeClaims, namespace, name);
  return claim?.metadata.uid === uid ? claim : undefined;
}

/** Returns the default StorageClass. If there are several, returns the newest one. */
function defaultClass(cache: Cache): StorageClass | undefined {
  const age = ({ metadata }: StorageClass): number => Date.parse(metadata.creationTimestamp ?? '');
  const marked = cache.list(storageClasses).filter(isDefaultStorageClass);
  return marked.toSorted((a, b) => age(b) - age(a) || (a.metadata.name < b.metadata.name ? -1 : 1))[0];
}

/** Returns the claims that refer to a volume, or that could use it while it is free. */
function claimsFor(volume: PersistentVolume, cache: Cache): string[] {
  const { claimRef } = volume.spec;
  const asking = cache.byIndex(persistentVolumeClaims, 'volume', volume.metadata.name).map(keyOf);
  if (claimRef !== undefined) return [...asking, `${claimRef.namespace}/${claimRef.name}`];
  return [...asking, ...waitingFor(storageClassOf(volume), cache)];
}

function reservedFor(claim: PersistentVolumeClaim, cache: Cache): PersistentVolume[] {
  return cache.byIndex(persistentVolumes, 'claim', keyOf(claim));
}

function waitingFor(className: string, cache: Cache): string[] {
  return cache.byIndex(persistentVolumeClaims, 'waiting', className).map(keyOf);
}
