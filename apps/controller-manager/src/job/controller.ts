import { matchesLabelSelector } from '@wherry/apimachinery';
import { jobs, pods, type Job, type Pod } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import { controlledOrMatchingObjects } from '../ownership/candidates.ts';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import type { JobMemory } from './back-off.ts';
import { finishedCondition } from './finished.ts';
import { registerJobMetrics } from './metrics.ts';
import { hasTrackingFinalizer } from './pod-facts.ts';
import { reconcileJob, type JobView } from './reconcile.ts';
import { releaseUncountedPod, type UncountedPodView } from './uncounted-pod.ts';

/**
 * Prefix of queue keys for single pods, whose tracking finalizer may have to be removed. Queue keys without it are for
 * jobs.
 */
const stray = 'stray:';

export function jobController(workers: number): Controller<JobView | UncountedPodView, JobMemory> {
  return {
    name: 'job-controller',
    component: 'job-controller',
    workers,
    inputs: [changeInput(jobs, wakesOfJob), objectInput(pods, wakesOfPod)],
    outputs: { pods: ['create', 'delete', 'patch'], 'jobs.batch': ['status'] },
    reportsFailures: true,
    view(key, { cache, memory, failure }) {
      if (key.startsWith(stray)) return strayView(cache.get(pods, key.slice(stray.length)), cache);
      const job = cache.get(jobs, key);
      if (job === undefined || isManagedElsewhere(job) || finishedCondition(job) !== undefined) return undefined;
      return { job, pods: controlledOrMatchingObjects(job, pods, cache), memory, failure };
    },
    reconcile: (view, now) => ('stray' in view ? releaseUncountedPod(view) : reconcileJob(view, now)),
    registerMetrics: registerJobMetrics,
  };
}

function isManagedElsewhere({ spec }: Job): boolean {
  return (spec.managedBy ?? 'kubernetes.io/job-controller') !== 'kubernetes.io/job-controller';
}

/**
 * Returns the queue keys after a change of a job. For a finished or deleted job, these include the pods that still have
 * the tracking finalizer: its own, and those that it could have adopted.
 */
function wakesOfJob(old: Job | undefined, job: Job | undefined, cache: Cache): string[] {
  const one = job ?? old;
  if (one === undefined) return [];
  if (job !== undefined && finishedCondition(job) === undefined) return [keyOf(job)];
  return [keyOf(one), ...controlledOrMatchingObjects(one, pods, cache).filter(hasTrackingFinalizer).map(strayKey)];
}

function wakesOfPod(pod: Pod, cache: Cache): string[] {
  const strays = strayView(pod, cache) === undefined ? [] : [strayKey(pod)];
  const owner = controllerOf(pod);
  if (owner === undefined) return [...jobsSelecting(pod, cache).map(keyOf), ...strays];
  return owner.kind === 'Job' ? [`${pod.metadata.namespace ?? ''}/${owner.name}`, ...strays] : strays;
}

function strayKey(pod: Pod): string {
  return `${stray}${keyOf(pod)}`;
}

/**
 * Returns a pod whose tracking finalizer no job will remove. Returns undefined if the job of the pod still counts it,
 * or if another job can adopt it.
 */
function strayView(pod: Pod | undefined, cache: Cache): UncountedPodView | undefined {
  if (pod === undefined || !hasTrackingFinalizer(pod)) return undefined;
  const owner = controllerOf(pod);
  if (owner === undefined) {
    const isAdoptable = pod.metadata.deletionTimestamp === undefined && jobsSelecting(pod, cache).length > 0;
    return isAdoptable ? undefined : { stray: pod, gone: undefined };
  }
  if (owner.kind !== 'Job' || !owner.apiVersion.startsWith('batch/')) return undefined;
  const job = cache.get(jobs, `${pod.metadata.namespace ?? ''}/${owner.name}`);
  if (job?.metadata.uid !== owner.uid) return { stray: pod, gone: owner };
  return finishedCondition(job) === undefined || isManagedElsewhere(job) ? undefined : { stray: pod, gone: undefined };
}

function jobsSelecting({ metadata: { namespace = '', labels } }: Pod, cache: Cache): Job[] {
  if (labels === undefined) return [];
  const all = cache.byIndex(jobs, 'namespace', namespace);
  return all.filter((job) => finishedCondition(job) === undefined && matchesLabelSelector(job.spec.selector, labels));
}
