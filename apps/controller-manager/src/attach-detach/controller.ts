import {
  claimKeysOfPod,
  csiDrivers,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  volumeAttachments,
  isNodeOutOfService,
  isNodeReady,
  type Node,
  type Pod,
  type VolumeAttachment,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { attachedVolumeAnnotation, csiVolumesOf } from '../runner/indexes.ts';
import { AttachmentMetrics } from './metrics.ts';
import { attachedVolumesOf, isManaged } from './node-volumes.ts';
import { reconcileAttachments, type DetachOptions } from './reconcile.ts';
import { needsVolumes, readAttachView, type AttachMemory, type AttachView } from './view.ts';

/**
 * Requests the attachment of CSI volumes from the external attacher of their driver. A key is the unique name of a
 * volume in its storage system, so one worker decides about all nodes and all PersistentVolumes of that volume.
 */
export function attachDetachController(options: DetachOptions): Controller<AttachView, AttachMemory> {
  let metrics: AttachmentMetrics | undefined;
  return {
    name: 'persistentvolume-attach-detach-controller',
    component: 'attachdetach-controller',
    workers: 5,
    inputs: [
      changeInput(pods, (old, pod, cache) => {
        if (old?.metadata.uid === pod?.metadata.uid && needsVolumes(old) === needsVolumes(pod)) return [];
        return [old, pod].flatMap((one) => (one !== undefined && needsVolumes(one) ? volumesOfPod(one, cache) : []));
      }),
      objectInput(persistentVolumeClaims, (claim, cache) => volumesOfClaim(keyOf(claim), cache)),
      objectInput(persistentVolumes, csiVolumesOf),
      objectInput(volumeAttachments, volumesOfAttachment),
      objectInput(csiDrivers, ({ metadata }, cache) =>
        cache.byIndex(persistentVolumes, 'driver', metadata.name).flatMap(csiVolumesOf),
      ),
      changeInput(nodes, affectedByNode),
      changeInput(volumeAttachments, (old, attachment) => {
        metrics?.attachmentChanged(old, attachment);
        return [];
      }),
    ],
    outputs: { 'volumeattachments.storage.k8s.io': ['create', 'delete'], nodes: ['status'] },
    // A creation that has failed may still have taken place.
    memoryAfterFailure: (planned) => planned,
    view: readAttachView,
    reconcile: (view, now) => reconcileAttachments(view, options, now),
    registerMetrics(registry, cache) {
      metrics = new AttachmentMetrics(registry, cache);
      return metrics;
    },
  };
}

function affectedByNode(old: Node | undefined, node: Node | undefined, cache: Cache): string[] {
  const changed = [
    ...difference(attachedVolumesOf(old), attachedVolumesOf(node)),
    ...difference(old?.status?.volumesInUse ?? [], node?.status?.volumesInUse ?? []),
  ];
  if (stateOf(old) === stateOf(node)) return changed;
  const name = (node ?? old)?.metadata.name ?? '';
  return [
    ...changed,
    ...attachedVolumesOf(node),
    ...cache.byIndex(volumeAttachments, 'node', name).flatMap((attachment) => volumesOfAttachment(attachment, cache)),
    ...cache.byIndex(pods, 'node', name).flatMap((pod) => volumesOfPod(pod, cache)),
  ];
}

/** The properties of a node that affect all its volumes. */
function stateOf(node: Node | undefined): string {
  return node === undefined
    ? ''
    : [isNodeReady(node), isNodeOutOfService(node), node.metadata.uid, isManaged(node)].join();
}

function difference(a: readonly string[], b: readonly string[]): Set<string> {
  return new Set(a).symmetricDifference(new Set(b));
}

function volumesOfPod(pod: Pod, cache: Cache): string[] {
  return claimKeysOfPod(pod).flatMap((key) => volumesOfClaim(key, cache));
}

function volumesOfClaim(key: string, cache: Cache): string[] {
  return cache.byIndex(persistentVolumes, 'claim', key).flatMap(csiVolumesOf);
}

function volumesOfAttachment({ metadata, spec }: VolumeAttachment, cache: Cache): string[] {
  const annotated = metadata.annotations?.[attachedVolumeAnnotation];
  const volume = cache.get(persistentVolumes, spec.source.persistentVolumeName ?? '');
  const names = volume === undefined ? [] : csiVolumesOf(volume);
  return annotated === undefined ? names : [annotated, ...names];
}
