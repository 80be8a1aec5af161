import { requestedStorageOf } from '@wherry/api/pod-logic';
import { compareQuantities } from '@wherry/apimachinery';
import {
  enforcesSize,
  isSharedVolume,
  localPath,
  type PersistentVolume,
  type PersistentVolumeClaim,
  persistentVolumeClaims,
  persistentVolumes,
  volumeAnnotations,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, objectInput, type Controller } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';

interface ExpansionView {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume | undefined;
}

/**
 * Grows the local-path volumes that have a size limit. For other claims, it only reports that they wait for more space,
 * and the external resizer of the volume's driver does the work.
 */
export function volumeExpander(): Controller<ExpansionView> {
  return {
    name: 'persistentvolume-expander-controller',
    component: 'volume_expand',
    workers: 1,
    inputs: [
      changeInput(persistentVolumeClaims, (old, claim, cache) => {
        if (claim === undefined) return [];
        const volume = cache.get(persistentVolumes, claim.spec.volumeName ?? '');
        const hasNewRequest = requestedStorageOf(claim) !== (old && requestedStorageOf(old));
        return hasNewRequest || (volume && enforcesSize(volume)) ? [keyOf(claim)] : [];
      }),
      objectInput(persistentVolumes, (volume) => {
        const { namespace, name } = volume.spec.claimRef ?? {};
        return enforcesSize(volume) ? [`${namespace}/${name}`] : [];
      }),
    ],
    outputs: { persistentvolumes: ['update'], persistentvolumeclaims: ['status'] },
    view(key, { cache }) {
      const claim = cache.get(persistentVolumeClaims, key);
      return claim && { claim, volume: cache.get(persistentVolumes, claim.spec.volumeName ?? '') };
    },
    reconcile: reconcileExpansion,
  };
}

export function reconcileExpansion({ claim, volume }: ExpansionView): Plan {
  const { phase, capacity } = claim.status ?? {};
  if (phase !== 'Bound' || compareQuantities(requestedStorageOf(claim), capacity?.['storage'] ?? '0') <= 0) return {};
  if (volume !== undefined && enforcesSize(volume)) return growLimitedVolume(claim, volume);
  if (volume?.metadata.annotations?.[volumeAnnotations.provisionedBy] === localPath.provisioner) {
    const message = `${localPath.provisioner} does not expand volumes without enforceSize; their size is limited only by the disk of the node`;
    return { events: [{ about: claim, type: 'Warning', reason: 'VolumeResizeFailed', message }] };
  }
  if (volume !== undefined && isSharedVolume(volume)) {
    const message = 'shared volumes are not expanded; their size is limited only by the disk of the server';
    return { events: [{ about: claim, type: 'Warning', reason: 'VolumeResizeFailed', message }] };
  }
  const message = 'waiting for an external controller to expand this PVC';
  return { events: [{ about: claim, type: 'Normal', reason: 'ExternalExpanding', message }] };
}

/** The kubelet then raises the limit, and after that the capacity of the claim. */
function growLimitedVolume(claim: PersistentVolumeClaim, volume: PersistentVolume): Plan {
  const storage = requestedStorageOf(claim);
  if (compareQuantities(storage, volume.spec.capacity?.['storage'] ?? '0') <= 0) return {};
  // The size is recorded first, so that a ResourceQuota still counts it if the request is lowered again.
  if (claim.status?.allocatedResources?.['storage'] !== storage) {
    const object = { ...claim, status: { ...claim.status, allocatedResources: { storage } } };
    return { status: [{ resource: 'persistentvolumeclaims', object }] };
  }
  const object = { ...volume, spec: { ...volume.spec, capacity: { storage } } };
  const message = `The node raises the limit to ${storage} as soon as a pod uses the volume`;
  const announce = { about: claim, done: { reason: 'FileSystemResizeRequired', message } };
  return { update: [{ resource: 'persistentvolumes', object, announce }] };
}
