import {
  bindVolumeToClaim,
  findAwaitedImport,
  findMatchingVolume,
  importAnnotations,
  isVolumeBoundToClaim,
  storageClassOf,
  volumeAnnotations,
  volumeImportOf,
  volumeMismatchReason,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type PersistentVolumeClaimStatus,
  type StorageClass,
} from '@wherry/api';
import { isClaimFullyBound, requestedStorageOf } from '@wherry/api/pod-logic';
import type { Plan, PlannedEvent, UpdateStep } from '../runner/plan.ts';

export interface ClaimView {
  readonly claim: PersistentVolumeClaim;
  /**
   * Volumes that could be bound to the claim: the one in spec.volumeName, or else all of its class and those reserved
   * for the claim.
   */
  readonly volumes: readonly PersistentVolume[];
  readonly storageClass?: StorageClass | undefined;
  /** Name of the default StorageClass, for a claim that does not specify a class. */
  readonly defaultClass?: string | undefined;
  /** Names of the pods that use the claim and are not scheduled yet. */
  readonly waitingPods: readonly string[];
}

/**
 * Binds a claim to a volume. If there is none, requests one from the provisioner, or reports the reason in an Event.
 */
export function reconcileClaim(view: ClaimView): Plan {
  const { claim, volumes } = view;
  // A claim that was exported from another cluster may still have the annotation of its binding there.
  const imported = isClaimFullyBound(claim) ? undefined : findAwaitedImport(claim, volumes);
  if (imported !== undefined) return bindImported(claim, imported);
  if (claim.metadata.annotations?.[volumeAnnotations.bindCompleted] !== undefined) return keepBound(claim, volumes[0]);
  if (claim.spec.volumeName) return bindRequested(claim, volumes[0]);
  const delayed = view.storageClass?.volumeBindingMode === 'WaitForFirstConsumer';
  // With WaitForFirstConsumer, the scheduler selects and reserves the volume, because it must be reachable from the
  // pod's node.
  const volume = findMatchingVolume(
    claim,
    delayed ? volumes.filter((one) => isVolumeBoundToClaim(one, claim)) : volumes,
  );
  if (volume !== undefined) return bind(claim, volume);
  if (view.defaultClass !== undefined) {
    const object = { ...claim, spec: { ...claim.spec, storageClassName: view.defaultClass } };
    return { update: [{ resource: 'persistentvolumeclaims', object }] };
  }
  if (delayed && claim.metadata.annotations?.[volumeAnnotations.selectedNode] === undefined) {
    return pending(claim, waiting(claim, view.waitingPods));
  }
  if (storageClassOf(claim) !== '') return provision(claim, view.storageClass);
  const message = 'no persistent volumes available for this claim and no storage class is set';
  return pending(claim, { about: claim, type: 'Normal', reason: 'FailedBinding', message });
}

/** Binds a claim to the volume in its spec.volumeName. */
function bindRequested(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): Plan {
  if (volume === undefined) return pending(claim);
  if (isVolumeBoundToClaim(volume, claim)) return bind(claim, volume);
  const { name } = volume.metadata;
  if (volume.spec.claimRef !== undefined) {
    const message = `volume "${name}" already bound to a different claim.`;
    return pending(claim, { about: claim, type: 'Warning', reason: 'FailedBinding', message });
  }
  const mismatch = volumeMismatchReason(volume, claim);
  if (mismatch === undefined) return bind(claim, volume);
  const message = `Cannot bind to requested volume "${name}": ${mismatch}`;
  return pending(claim, { about: claim, type: 'Warning', reason: 'VolumeMismatch', message });
}

/** Fits the volume of `wherry volume import` to its claim, and binds both as soon as the data is complete. */
function bindImported(claim: PersistentVolumeClaim, volume: PersistentVolume): Plan {
  const { metadata, spec } = volume;
  const record = volumeImportOf(volume);
  if (record?.step !== 'reserved') {
    const message = `waiting for the import of volume "${metadata.name}" to finish`;
    return pending(claim, { about: claim, type: 'Normal', reason: 'WaitForImport', message });
  }
  if (claim.spec.volumeMode === 'Block') {
    const message = `Cannot bind to imported volume "${metadata.name}": incompatible volumeMode`;
    return pending(claim, { about: claim, type: 'Warning', reason: 'VolumeMismatch', message });
  }
  // The reclaim policy would delete the data together with this claim.
  if (claim.metadata.deletionTimestamp !== undefined) return pending(claim);
  const annotations = { ...metadata.annotations, ...importAnnotations({ ...record, step: 'done' }) };
  const fitted = {
    accessModes: claim.spec.accessModes,
    capacity: { storage: requestedStorageOf(claim) },
    persistentVolumeReclaimPolicy: record.reclaimPolicy,
  };
  return bind(claim, { ...volume, metadata: { ...metadata, annotations }, spec: { ...spec, ...fitted } });
}

function keepBound(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): Plan {
  if (!claim.spec.volumeName) {
    return lost(claim, 'ClaimLost', 'Bound claim has lost reference to PersistentVolume. Data on the volume is lost!');
  }
  if (volume === undefined) {
    return lost(claim, 'ClaimLost', 'Bound claim has lost its PersistentVolume. Data on the volume is lost!');
  }
  const holder = volume.spec.claimRef;
  if (holder === undefined || holder.uid === claim.metadata.uid) return bind(claim, volume);
  return lost(claim, 'ClaimMisbound', 'Two claims are bound to the same volume, this one is bound incorrectly');
}

/**
 * Binds a claim and a volume to each other. The volume is written first, which reserves it. After an interruption, the
 * next reconcile finds the reserved volume.
 */
function bind(claim: PersistentVolumeClaim, volume: PersistentVolume): Plan {
  const boundVolume = bindVolumeToClaim(volume, claim);
  const boundClaim = withVolume(claim, volume.metadata.name);
  const update: UpdateStep[] = [];
  if (boundVolume !== volume) update.push({ resource: 'persistentvolumes', object: boundVolume });
  if (boundClaim !== claim) update.push({ resource: 'persistentvolumeclaims', object: boundClaim });
  const status: UpdateStep[] = [];
  if (volume.status?.phase !== 'Bound') {
    const object: PersistentVolume = { ...boundVolume, status: { ...volume.status, phase: 'Bound' } };
    status.push({ resource: 'persistentvolumes', object });
  }
  if (claim.status?.phase !== 'Bound') {
    const { accessModes, volumeAttributesClassName } = volume.spec;
    // The resizer has grown the volume, but no node has grown its file system yet. The smaller size makes a node do so.
    const storage = volume.metadata.annotations?.['volume.alpha.kubernetes.io/pre-resize-capacity'];
    const capacity = storage === undefined ? volume.spec.capacity : { ...volume.spec.capacity, storage };
    const now = { accessModes, capacity, currentVolumeAttributesClassName: volumeAttributesClassName };
    status.push(...claimStatus(boundClaim, { ...claim.status, phase: 'Bound', ...now }));
  }
  return { update, status };
}

function withVolume(claim: PersistentVolumeClaim, volumeName: string): PersistentVolumeClaim {
  const { annotations } = claim.metadata;
  const marks: Record<string, string> = { [volumeAnnotations.bindCompleted]: 'yes' };
  if (claim.spec.volumeName !== volumeName) marks[volumeAnnotations.boundByController] = 'yes';
  else if (annotations?.[volumeAnnotations.bindCompleted] !== undefined) return claim;
  return {
    ...claim,
    metadata: { ...claim.metadata, annotations: { ...annotations, ...marks } },
    spec: { ...claim.spec, volumeName },
  };
}

/** Requests a volume from the external provisioner, and reports this in an Event. */
function provision(claim: PersistentVolumeClaim, storageClass: StorageClass | undefined): Plan {
  const failed = (message: string): Plan => ({
    events: [{ about: claim, type: 'Warning', reason: 'ProvisioningFailed', message }],
  });
  if (storageClass === undefined) return failed(`storageclass.storage.k8s.io "${storageClassOf(claim)}" not found`);
  const { provisioner } = storageClass;
  if (provisioner.startsWith('kubernetes.io/')) return failed(`no volume plugin matched name: ${provisioner}`);
  const message = `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
  const events: PlannedEvent[] = [{ about: claim, type: 'Normal', reason: 'ExternalProvisioning', message }];
  const { annotations } = claim.metadata;
  const marks = {
    [volumeAnnotations.provisioner]: provisioner,
    'volume.beta.kubernetes.io/storage-provisioner': provisioner,
  };
  if (Object.keys(marks).every((key) => annotations?.[key] === provisioner)) return { events };
  const object = { ...claim, metadata: { ...claim.metadata, annotations: { ...annotations, ...marks } } };
  return { update: [{ resource: 'persistentvolumeclaims', object }], events };
}

function waiting(claim: PersistentVolumeClaim, pods: readonly string[]): PlannedEvent {
  const about = { about: claim, type: 'Normal' } as const;
  if (pods.length === 0) {
    const message = 'waiting for first consumer to be created before binding';
    return { ...about, reason: 'WaitForFirstConsumer', message };
  }
  const message = `waiting for pod${pods.length === 1 ? '' : 's'} ${pods.join(',')} to be scheduled`;
  return { ...about, reason: 'WaitForPodScheduled', message };
}

function pending(claim: PersistentVolumeClaim, event?: PlannedEvent): Plan {
  const events = event === undefined ? [] : [event];
  return { status: claim.status?.phase === 'Pending' ? [] : unboundStatus(claim, 'Pending'), events };
}

function lost(claim: PersistentVolumeClaim, reason: string, message: string): Plan {
  if (claim.status?.phase === 'Lost') return {};
  return {
    status: unboundStatus(claim, 'Lost'),
    events: [{ about: claim, type: 'Warning', reason, message }],
  };
}

function unboundStatus(claim: PersistentVolumeClaim, phase: string): UpdateStep[] {
  const none = { accessModes: undefined, capacity: undefined, currentVolumeAttributesClassName: undefined };
  return claimStatus(claim, { ...claim.status, ...none, phase });
}

function claimStatus(claim: PersistentVolumeClaim, status: PersistentVolumeClaimStatus): UpdateStep[] {
  const object: PersistentVolumeClaim = { ...claim, status };
  return [{ resource: 'persistentvolumeclaims', object }];
}
