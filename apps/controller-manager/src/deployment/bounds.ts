import type { Deployment } from '@wherry/api';

/** The largest number that the fields for replicas can hold. */
export const maxInt32 = 2 ** 31 - 1;

/** The number of pods that a Deployment may have during a rolling update. */
export function maxPods(deployment: Deployment): number {
  return Math.min((deployment.spec.replicas ?? 1) + maxSurge(deployment), maxInt32);
}

/** The number of pods that a rolling update may have in addition to the replicas. */
export function maxSurge(deployment: Deployment): number {
  return usesRollingUpdate(deployment) ? fenceposts(deployment).surge : 0;
}

/** The number of replicas that may be unavailable during a rolling update. */
export function maxUnavailable(deployment: Deployment): number {
  const replicas = deployment.spec.replicas ?? 1;
  if (!usesRollingUpdate(deployment) || replicas === 0) return 0;
  return Math.min(fenceposts(deployment).unavailable, replicas);
}

export function usesRollingUpdate(deployment: Deployment): boolean {
  return deployment.spec.strategy?.type !== 'Recreate';
}

/**
 * Returns maxSurge and maxUnavailable as numbers of pods. If both are 0, one pod may be unavailable, because the update
 * could not proceed otherwise.
 */
function fenceposts(deployment: Deployment): { surge: number; unavailable: number } {
  const replicas = deployment.spec.replicas ?? 1;
  const rolling = deployment.spec.strategy?.rollingUpdate;
  const surge = scaledValue(rolling?.maxSurge ?? 0, replicas, Math.ceil);
  const unavailable = scaledValue(rolling?.maxUnavailable ?? 0, replicas, Math.floor);
  return surge === 0 && unavailable === 0 ? { surge, unavailable: 1 } : { surge, unavailable };
}

/** Converts an int-or-percent value, such as maxSurge, to a number. A percentage refers to `total`. */
export function scaledValue(value: number | string, total: number, round: (value: number) => number): number {
  if (typeof value === 'number') return value;
  return round((Number.parseInt(value, 10) * total) / 100);
}
