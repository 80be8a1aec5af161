import {
  claimKeysOfPod,
  localPath,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
  storageClassOf,
  volumeAnnotations,
  withoutUnusedVolumes,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Cache, type Controller, type LiveReader } from '../runner/controller.ts';
import { reconcileClaim, reconcileVolume, type VolumeProvisioningView, type LocalVolumeView } from './reconcile.ts';
import { hasStarted, isMarkedUsed } from './first-use.ts';

/**
 * Creates volumes for claims whose StorageClass has the local path provisioner. It works like an external provisioner:
 * the volume binder requests a volume with annotations on the claim. Queue keys of claims contain a slash, those of
 * volumes do not.
 */
export function localPathProvisioner(): Controller<VolumeProvisioningView | LocalVolumeView> {
  return {
    name: 'local-path-provisioner-controller',
    component: localPath.provisioner,
    workers: 1,
    inputs: [
      objectInput(persistentVolumeClaims, (claim) => [keyOf(claim)]),
      objectInput(persistentVolumes, (volume) => [volume.metadata.name]),
      changeInput(nodes, (old, node, cache) =>
        node === undefined ? volumesOn(old, cache) : [old, node].flatMap(removals),
      ),
      changeInput(pods, (old, pod, cache) =>
        pod !== undefined && hasStarted(pod) && !hasStarted(old) ? volumesOf(pod, cache) : [],
      ),
      changeInput(storageClasses, () => []),
    ],
    outputs: {
      persistentvolumes: ['create', 'update', 'patch', 'delete'],
      persistentvolumeclaims: ['update'],
      nodes: ['patch'],
    },
    async view(key, { cache, live }) {
      if (!key.includes('/')) {
        const volume = cache.get(persistentVolumes, key);
        return volume && isOurs(volume)
          ? { volume, users: usersOf(volume, cache), node: await nodeOf(volume, cache, live) }
          : undefined;
      }
      const claim = cache.get(persistentVolumeClaims, key);
      if (claim === undefined || !isWaitingForUs(claim)) return undefined;
      const storageClass = cache.get(storageClasses, storageClassOf(claim));
      if (storageClass?.provisioner !== localPath.provisioner) return undefined;
      return { claim, storageClass, node: await nodeOf(claim, cache, live) };
    },
    reconcile: (view) => ('volume' in view ? reconcileVolume(view) : reconcileClaim(view)),
  };
}

function isWaitingForUs({ metadata, spec }: PersistentVolumeClaim): boolean {
  const provisioner = metadata.annotations?.[volumeAnnotations.provisioner];
  return provisioner === localPath.provisioner && !spec.volumeName && metadata.deletionTimestamp === undefined;
}

function isOurs({ metadata }: PersistentVolume): boolean {
  return metadata.annotations?.[volumeAnnotations.provisionedBy] === localPath.provisioner;
}

function selectedNode({ metadata }: Pick<PersistentVolume, 'metadata'>): string | undefined {
  return metadata.annotations?.[volumeAnnotations.selectedNode];
}

async function nodeOf(
  object: Pick<PersistentVolume, 'metadata'>,
  cache: Cache,
  live: LiveReader,
): Promise<Node | undefined> {
  const name = selectedNode(object);
  return name === undefined ? undefined : (cache.get(nodes, name) ?? (await live.get(nodes, undefined, name)));
}

export function volumesOf(pod: Pod, cache: Cache): string[] {
  return claimKeysOfPod(pod).flatMap((key) => cache.byIndex(persistentVolumes, 'claim', key).map(keyOf));
}

export function usersOf(volume: PersistentVolume, cache: Cache): Pod[] {
  if (isMarkedUsed(volume)) return [];
  const { namespace = '', name = '' } = volume.spec.claimRef ?? {};
  const key = `${namespace}/${name}`;
  // A kubelet creates no folder for a volume that no container of the pod mounts.
  return cache.byIndex(pods, 'claim', key).filter((pod) => claimKeysOfPod(withoutUnusedVolumes(pod)).includes(key));
}

function volumesOn(node: Node | undefined, cache: Cache): string[] {
  const here = cache.list(persistentVolumes).filter((volume) => selectedNode(volume) === node?.metadata.name);
  return here.map(({ metadata }) => metadata.name);
}

/** Returns the names of the volumes whose directories the kubelet of this node was asked to delete. */
function removals(node: Node | undefined): string[] {
  const keys = Object.keys(node?.metadata.annotations ?? {}).filter((key) =>
    key.startsWith(localPath.removalAnnotationPrefix),
  );
  return keys.map((key) => key.slice(localPath.removalAnnotationPrefix.length));
}
