import {
  isSharedVolume,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  sharedVolumes,
  storageClasses,
  storageClassOf,
  volumeAnnotations,
  type Node,
  type PersistentVolumeClaim,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { usersOf, volumesOf } from '../local-path/controller.ts';
import { hasStarted } from '../local-path/first-use.ts';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { provision, type SharedClaimView } from './provision.ts';
import { reclaim, type RemovalAttempts, type SharedVolumeView } from './reclaim.ts';

/**
 * Creates and deletes the volumes of StorageClasses with the provisioner of shared volumes. It never contacts the NFS
 * server. Queue keys of claims contain a slash, those of volumes do not.
 */
export function sharedVolumeProvisioner(): Controller<SharedClaimView | SharedVolumeView, RemovalAttempts> {
  return {
    name: 'shared-volume-provisioner-controller',
    component: sharedVolumes.provisioner,
    workers: 1,
    inputs: [
      objectInput(persistentVolumeClaims, (claim) => (isWaiting(claim) ? [keyOf(claim)] : [])),
      objectInput(persistentVolumes, (volume) => (isSharedVolume(volume) ? [keyOf(volume)] : [])),
      objectInput(nodes, removals),
      changeInput(pods, (old, pod, cache) =>
        pod !== undefined && hasStarted(pod) && !hasStarted(old) ? volumesOf(pod, cache) : [],
      ),
      objectInput(storageClasses, ({ provisioner }, cache) =>
        provisioner === sharedVolumes.provisioner
          ? cache.list(persistentVolumeClaims).filter(isWaiting).map(keyOf)
          : [],
      ),
    ],
    outputs: { persistentvolumes: ['create', 'update', 'patch', 'delete'], nodes: ['patch'] },
    view(key, { cache, memory }) {
      if (key.includes('/')) return claimView(key, cache);
      const volume = cache.get(persistentVolumes, key);
      if (volume !== undefined && !isSharedVolume(volume)) return undefined;
      const users = volume === undefined ? [] : usersOf(volume, cache);
      return { name: key, volume, users, nodes: cache.list(nodes), attempts: memory };
    },
    reconcile: (view, now) => ('claim' in view ? provision(view) : reclaim(view, now)),
  };
}

function claimView(key: string, cache: Cache): SharedClaimView | undefined {
  const claim = cache.get(persistentVolumeClaims, key);
  if (claim === undefined || !isWaiting(claim)) return undefined;
  const storageClass = cache.get(storageClasses, storageClassOf(claim));
  // The owner of a claim can write its annotations, so only the class decides.
  return storageClass?.provisioner === sharedVolumes.provisioner ? { claim, storageClass } : undefined;
}

function isWaiting({ metadata, spec }: PersistentVolumeClaim): boolean {
  const provisioner = metadata.annotations?.[volumeAnnotations.provisioner];
  return provisioner === sharedVolumes.provisioner && !spec.volumeName && metadata.deletionTimestamp === undefined;
}

/** Returns the names of the volumes whose folders the kubelet of this node was asked to remove. */
function removals({ metadata }: Node): string[] {
  const prefix = sharedVolumes.removalAnnotationPrefix;
  const keys = Object.keys(metadata.annotations ?? {}).filter((key) => key.startsWith(prefix));
  return keys.map((key) => key.slice(prefix.length));
}
