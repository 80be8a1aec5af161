import type { PersistentVolumeClaim } from '@wherry/api';
import { requestedStorageOf, storageClassOf } from '@wherry/api/pod-logic';
import { quantityValue } from '@wherry/apimachinery';
import { scoreByShape, type ShapePoint } from './scoring-strategy.ts';

/** A claim, and the PersistentVolume or CSIStorageCapacity from which it would get its space. */
export interface StorageUse {
  readonly claim: PersistentVolumeClaim;
  /** The key of that object. The capacity of a source counts once, also if several claims share it. */
  readonly source: string;
  readonly capacity: string | undefined;
}

/** Scores the utilization of each StorageClass, and returns the mean. */
export function scoreStorage(uses: readonly StorageUse[], shape: readonly ShapePoint[]): number {
  const byClass = Map.groupBy(uses, ({ claim }) => storageClassOf(claim));
  if (byClass.size === 0) return 0;
  let sum = 0;
  for (const ofClass of byClass.values()) {
    const requested = totalBytes(ofClass.map(({ claim }) => requestedStorageOf(claim)));
    const capacities = new Map(ofClass.map(({ source, capacity = '0' }) => [source, capacity]));
    sum += scoreByShape(shape, requested, totalBytes([...capacities.values()]));
  }
  return Math.round(sum / byClass.size);
}

function totalBytes(quantities: readonly string[]): number {
  return quantities.reduce((total, quantity) => total + quantityValue(quantity), 0);
}
