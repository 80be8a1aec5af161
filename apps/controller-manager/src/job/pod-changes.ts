import type { Pod } from '@wherry/api';
import { comparePodsForDeletion } from '../replica-set/rank.ts';
import { jobBackOffMs, indexBackOffMs, type JobMemory } from './back-off.ts';
import type { JobEnding } from './ending.ts';
import { countIndexes, freeIndexes, mergeIndexes } from './indexes.ts';
import { newIndexedPod, newJobPod } from './new-pod.ts';
import { completionIndex, indexesOfPods, isIndexed, replacesOnlyFailed } from './pod-facts.ts';
import type { JobState } from './job-state.ts';
import { limitBurst } from '../ownership/burst.ts';

export interface PodChanges {
  readonly create: readonly Pod[];
  readonly remove: readonly Pod[];
  /** Pods to delete that must not count as failed, such as surplus ones. Their tracking finalizer is removed first. */
  readonly uncount: readonly Pod[];
  /**
   * Milliseconds until the backoff after a failure ends and more pods can be created. Infinity if there is no backoff.
   */
  readonly waitMs: number;
}

/** Maximum number of pods that one reconcile creates or deletes, as upstream's MaxPodCreateDeletePerSync. */
const maxPods = 500;

const nothing: PodChanges = { create: [], remove: [], uncount: [], waitMs: Infinity };

/** Returns the pods to create and to delete for a job. */
export function podChangesOf(
  state: JobState,
  ending: JobEnding | undefined,
  memory: JobMemory,
  now: number,
): PodChanges {
  const { job, active, abandoned, terminating } = state;
  if (job.metadata.deletionTimestamp !== undefined) return nothing;
  if (ending !== undefined) return { ...nothing, remove: [...abandoned, ...active].slice(0, maxPods) };
  const wanted = wantedPods(state);
  const uncount = surplus(state, active.length - wanted, now).slice(0, maxPods);
  if (abandoned.length + uncount.length > 0) return { ...nothing, remove: [...abandoned, ...uncount], uncount };
  const occupied = replacesOnlyFailed(job) ? [...active, ...terminating] : active;
  const missing = Math.min(wanted - occupied.length, maxPods);
  if (missing <= 0) return nothing;
  const waitMs = job.spec.backoffLimitPerIndex === undefined ? jobBackOffMs(memory, now) : 0;
  if (waitMs > 0) return { ...nothing, waitMs };
  if (isIndexed(job)) return newIndexes(state, occupied, missing, now);
  return { ...nothing, create: Array.from({ length: limitBurst(missing, job.spec.template) }, () => newJobPod(job)) };
}

function wantedPods({ job: { spec }, succeeded, active }: JobState): number {
  const { parallelism = 1, completions, suspend } = spec;
  if (suspend === true) return 0;
  // In a job without `completions`, no new pods are created after the first success, but running ones may finish.
  if (completions === undefined) return succeeded > 0 ? active.length : parallelism;
  return Math.max(0, Math.min(parallelism, completions - succeeded));
}

/** Returns the pods to delete: `count` of them, and all with a duplicate or invalid completion index. */
function surplus({ job, active }: JobState, count: number, now: number): Pod[] {
  const areRight = !isIndexed(job) || countIndexes(indexesOfPods(job, active)) === active.length;
  if (count <= 0 && areRight) return [];
  const ranked = active.toSorted((a, b) => comparePodsForDeletion({ pod: a, related: 0 }, { pod: b, related: 0 }, now));
  if (areRight) return ranked.slice(0, count);
  const best = new Map(ranked.map((pod) => [completionIndex(job, pod), pod]));
  best.delete(undefined);
  const useful = ranked.filter((pod) => best.get(completionIndex(job, pod)) === pod);
  const useless = ranked.filter((pod) => best.get(completionIndex(job, pod)) !== pod);
  return [...useless, ...useful.slice(0, Math.max(0, count - useless.length))];
}

function newIndexes(state: JobState, occupied: readonly Pod[], count: number, now: number): PodChanges {
  const { job, succeededIndexes, failedIndexes, lastFailures } = state;
  const taken = mergeIndexes(succeededIndexes, failedIndexes, indexesOfPods(job, occupied));
  const create: Pod[] = [];
  const burst = limitBurst(count, job.spec.template);
  let leastMs = Infinity;
  for (const index of freeIndexes(taken, count, job.spec.completions ?? 0)) {
    const last = lastFailures.get(index);
    const waitMs = last === undefined ? 0 : indexBackOffMs(last, now);
    if (waitMs > 0) leastMs = Math.min(leastMs, waitMs);
    else if (create.length < burst) create.push(newIndexedPod(job, index, last));
  }
  return { ...nothing, create, waitMs: leastMs };
}
