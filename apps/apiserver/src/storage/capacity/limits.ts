import { defaultLimits } from '@wherry/store';

const mib = 1024 * 1024;
/** Memory of an apiserver with an empty store. */
const baseBytes = 48 * mib;
/** Share of the memory for stored objects. The rest is for requests, recent events and the garbage collector. */
const objectsShare = 0.75;
/** The default quota as a share of the memory. Small objects need about twice their size on disk. */
const quotaShare = 1 / 3;
/** Share of a default limit from which a store of an earlier version keeps larger limits. */
const inheritShare = 0.8;
/** Share of the memory by which the objects of an earlier version may always grow after the upgrade. */
const inheritedGrowthShare = 0.05;

/** The size of a store, or the limits of that size. */
export interface StoreSize {
  /** The size of all records on disk, with the history. */
  readonly diskBytes: number;
  /** The estimated memory of the objects and their indexes in an apiserver. */
  readonly memoryBytes: number;
}

export interface CapacitySettings {
  /** The memory that this apiserver may use. */
  readonly memoryBytes: number;
  /** The value of --etcd-quota-backend-bytes; 0 if the quota follows from the memory. */
  readonly quotaBytes: number;
}

/**
 * Returns the limits of one apiserver.
 * @param inherited the size of the store at its upgrade, if it was too large for the limits of the settings
 */
export function limitsOf({ memoryBytes, quotaBytes }: CapacitySettings, inherited?: StoreSize): StoreSize {
  const forObjects = Math.floor(memoryBytes * objectsShare - baseBytes);
  if (inherited === undefined)
    return { diskBytes: quotaBytes || Math.floor(memoryBytes * quotaShare), memoryBytes: forObjects };
  return {
    diskBytes: quotaBytes || Math.max(defaultLimits.quotaBytes, Math.floor(memoryBytes * quotaShare)),
    memoryBytes: Math.max(forObjects, Math.ceil(inherited.memoryBytes + memoryBytes * inheritedGrowthShare)),
  };
}

/** Whether a store is too close to the limits that follow from the memory. Earlier versions did not have them. */
export function needsInheritedLimits(settings: CapacitySettings, size: StoreSize): boolean {
  const limits = limitsOf(settings);
  const diskBytes = settings.quotaBytes === 0 ? limits.diskBytes : Infinity;
  return usedShare(size, { ...limits, diskBytes }) > inheritShare;
}

/** Returns the used share of the limit that is nearer. It is above 1 if a limit is exceeded. */
export function usedShare(size: StoreSize, limits: StoreSize): number {
  return Math.max(size.diskBytes / limits.diskBytes, size.memoryBytes / limits.memoryBytes);
}

export function smallestLimits(all: readonly StoreSize[]): StoreSize {
  return {
    diskBytes: Math.min(...all.map(({ diskBytes }) => diskBytes)),
    memoryBytes: Math.min(...all.map(({ memoryBytes }) => memoryBytes)),
  };
}

export function formatMib(bytes: number): string {
  return `${Math.round(bytes / mib)} MiB`;
}
