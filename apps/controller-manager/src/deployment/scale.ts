import type { Deployment, ReplicaSet } from '@wherry/api';
import { desiredReplicas, maxReplicas } from './annotations.ts';
import { maxPods, usesRollingUpdate, maxSurge, maxUnavailable } from './bounds.ts';
import { byCreation, bySizeNewer, bySizeOlder, hasReplicas, specReplicas, sumReplicas } from './sets.ts';

/** A ReplicaSet and its new number of replicas. */
export interface ReplicaSetScaling {
  readonly set: ReplicaSet;
  readonly replicas: number;
}

/**
 * Returns the number of replicas that the new ReplicaSet may have now. `sets` are all ReplicaSets that count towards
 * maxSurge.
 */
export function newReplicaSetReplicas(deployment: Deployment, sets: readonly ReplicaSet[], current: number): number {
  const wanted = deployment.spec.replicas ?? 1;
  if (!usesRollingUpdate(deployment)) return wanted;
  const room = wanted + maxSurge(deployment) - sumReplicas(sets);
  if (room <= 0) return current;
  return current + Math.min(room, wanted - current);
}

/** Returns the next step of a rolling update: scales up the new ReplicaSet first, then scales down the old ones. */
export function rollingUpdateStep(
  deployment: Deployment,
  newSet: ReplicaSet,
  oldSets: readonly ReplicaSet[],
): ReplicaSetScaling[] {
  const grown = growNewSet(deployment, newSet, oldSets);
  if (grown !== undefined) return [grown];
  return shrinkOldSets(deployment, newSet, oldSets.filter(hasReplicas));
}

function growNewSet(
  deployment: Deployment,
  newSet: ReplicaSet,
  oldSets: readonly ReplicaSet[],
): ReplicaSetScaling | undefined {
  const wanted = deployment.spec.replicas ?? 1;
  const current = specReplicas(newSet);
  const replicas = current > wanted ? wanted : newReplicaSetReplicas(deployment, [...oldSets, newSet], current);
  return replicas === current ? undefined : { set: newSet, replicas };
}

/** Scales down old ReplicaSets. Unavailable pods are removed first, because this does not reduce the availability. */
function shrinkOldSets(
  deployment: Deployment,
  newSet: ReplicaSet,
  oldSets: readonly ReplicaSet[],
): ReplicaSetScaling[] {
  const minAvailable = (deployment.spec.replicas ?? 1) - maxUnavailable(deployment);
  const newUnavailable = specReplicas(newSet) - remainingPods(newSet);
  const allowed = sumReplicas([...oldSets, newSet]) - minAvailable - newUnavailable;
  if (allowed <= 0) return [];
  const replicas = new Map(oldSets.map((set) => [set, specReplicas(set)]));
  const oldest = oldSets.toSorted(byCreation);
  let cleaned = 0;
  for (const set of oldest) {
    const unhealthy = Math.max(0, specReplicas(set) - (set.status?.availableReplicas ?? 0));
    const down = Math.min(allowed - cleaned, unhealthy);
    replicas.set(set, specReplicas(set) - down);
    cleaned += down;
  }
  let spare = [...oldSets, newSet].reduce((sum, set) => sum + remainingPods(set), 0) - minAvailable;
  for (const set of oldest) {
    if (spare <= 0) break;
    const down = Math.min(replicas.get(set) ?? 0, spare);
    replicas.set(set, (replicas.get(set) ?? 0) - down);
    spare -= down;
  }
  return oldest
    .map((set) => ({ set, replicas: replicas.get(set) ?? 0 }))
    .filter((scaling) => scaling.replicas !== specReplicas(scaling.set));
}

/**
 * Returns the number of available pods that a ReplicaSet keeps. Its status may still count pods that it is about to
 * delete. Upstream uses the status unchanged, and can go below the minimum if a ReplicaSet is slow.
 */
function remainingPods(set: ReplicaSet): number {
  return Math.min(specReplicas(set), set.status?.availableReplicas ?? 0);
}

/** Distributes a change of spec.replicas over the active ReplicaSets in proportion to their size. */
export function proportionalScaling(
  deployment: Deployment,
  newSet: ReplicaSet | undefined,
  oldSets: readonly ReplicaSet[],
): ReplicaSetScaling[] {
  const wanted = deployment.spec.replicas ?? 1;
  const sets = newSet === undefined ? oldSets : [...oldSets, newSet];
  const active = sets.filter(hasReplicas);
  if (active.length <= 1) {
    const only = active[0] ?? newSet ?? oldSets.toSorted(byCreation).at(-1);
    return only === undefined ? [] : [{ set: only, replicas: wanted }];
  }
  if (newSet !== undefined && isSaturated(deployment, newSet)) {
    return oldSets.filter(hasReplicas).map((set) => ({ set, replicas: 0 }));
  }
  return usesRollingUpdate(deployment) ? share(deployment, active) : [];
}

function isSaturated(deployment: Deployment, set: ReplicaSet): boolean {
  const wanted = deployment.spec.replicas ?? 1;
  return (
    specReplicas(set) === wanted && desiredReplicas(set) === wanted && (set.status?.availableReplicas ?? 0) === wanted
  );
}

function share(deployment: Deployment, active: readonly ReplicaSet[]): ReplicaSetScaling[] {
  const wanted = deployment.spec.replicas ?? 1;
  const allowed = wanted > 0 ? maxPods(deployment) : 0;
  const toAdd = allowed - sumReplicas(active);
  const ordered = active.toSorted(toAdd < 0 ? bySizeOlder : bySizeNewer);
  const shares = new Map<ReplicaSet, number>();
  let added = 0;
  for (const set of ordered) {
    const part = proportion(deployment, set, toAdd, added);
    shares.set(set, specReplicas(set) + part);
    added += part;
  }
  const first = ordered[0];
  // The largest ReplicaSet gets the remainder of the rounding.
  if (first !== undefined) shares.set(first, Math.max(0, (shares.get(first) ?? 0) + toAdd - added));
  return ordered.map((set) => ({ set, replicas: shares.get(set) ?? 0 }));
}

function proportion(deployment: Deployment, set: ReplicaSet, toAdd: number, added: number): number {
  if (specReplicas(set) === 0 || toAdd === 0 || toAdd === added) return 0;
  const fraction = fractionOf(deployment, set);
  return toAdd > 0 ? Math.min(fraction, toAdd - added) : Math.max(fraction, toAdd - added);
}

function fractionOf(deployment: Deployment, set: ReplicaSet): number {
  const wanted = deployment.spec.replicas ?? 1;
  if (wanted === 0) return -specReplicas(set);
  const before = maxReplicas(set) ?? deployment.status?.replicas ?? 0;
  if (before === 0) return 0;
  return Math.round((specReplicas(set) * maxPods(deployment)) / before) - specReplicas(set);
}
