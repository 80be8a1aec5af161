import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  VolumeAttachment,
} from '@wherry/api';
import { storageClassOf } from '@wherry/api/pod-logic';
import { matchesLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { keyOf } from '@wherry/apimachinery/metadata-fields';
import type { VolumeStorage } from './plugins/volume-binding.ts';

/** The objects that the volume plugins read. A missing list counts as empty. */
export interface StorageObjects {
  readonly claims?: readonly PersistentVolumeClaim[];
  readonly volumes?: readonly PersistentVolume[];
  readonly classes?: readonly StorageClass[];
  readonly csiDrivers?: readonly CSIDriver[];
  readonly csiNodes?: readonly CSINode[];
  readonly capacities?: readonly CSIStorageCapacity[];
  readonly attachments?: readonly VolumeAttachment[];
}

/** Returns a storage that reads from lists, and cannot bind volumes. */
export function listedStorage(objects: StorageObjects): VolumeStorage {
  const { volumes = [], capacities = [], attachments = [] } = objects;
  return {
    claim: lookUpIn(objects.claims),
    volume: lookUpIn(volumes),
    storageClass: lookUpIn(objects.classes),
    csiDriver: lookUpIn(objects.csiDrivers),
    csiNode: lookUpIn(objects.csiNodes),
    volumesOf: (className) => volumes.filter((volume) => storageClassOf(volume) === className),
    attachmentsOn: (nodeName) => attachments.filter(({ spec }) => spec.nodeName === nodeName),
    capacitiesOf: (className, { metadata }) =>
      capacities.filter(
        (one) => one.storageClassName === className && matchesLabelSelector(one.nodeTopology, metadata.labels),
      ),
    bind: () => Promise.reject(new Error('volumes from a list cannot be bound')),
  };
}

function lookUpIn<T extends KubeObject>(objects: readonly T[] = []): (key: string) => T | undefined {
  const byKey = new Map(objects.map((object) => [keyOf(object), object]));
  return (key) => byKey.get(key);
}
