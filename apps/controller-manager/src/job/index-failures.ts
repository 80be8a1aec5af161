import type { Job, Pod } from '@wherry/api';
import { matchFailurePolicy } from './failure-policy.ts';
import { hasIndex, type CompletionIndexes } from './indexes.ts';
import { completionIndex, podFinishTimeMs, parseNaturalNumber } from './pod-facts.ts';

/**
 * Each pod of an Indexed job has an annotation with the number of earlier failures of its index. With
 * backoffLimitPerIndex, a failed pod therefore stays until the next pod of the index has taken over this number.
 */
const failuresKey = 'batch.kubernetes.io/job-index-failure-count';
const ignoredKey = 'batch.kubernetes.io/job-index-ignored-failure-count';

/** Whether a failed pod counts towards the backoff limits. The pod failure policy can exclude it. */
export function countsAsFailure(job: Job, pod: Pod): boolean {
  return matchFailurePolicy(job, pod)?.action !== 'Ignore';
}

/** Whether the completion index of a failed pod has failed, so that it is not retried. */
export function failsIndex(job: Job, pod: Pod): boolean {
  const limit = job.spec.backoffLimitPerIndex;
  if (limit === undefined) return false;
  if (matchFailurePolicy(job, pod)?.action === 'FailIndex') return true;
  return countsAsFailure(job, pod) && countOf(pod, failuresKey) >= limit;
}

/**
 * Returns the last failed pod of each completion index that must be retried. `taken` are the finished indexes and those
 * with an active pod.
 */
export function lastFailedPodByIndex(job: Job, failed: readonly Pod[], taken: CompletionIndexes): Map<number, Pod> {
  const last = new Map<number, Pod>();
  for (const pod of failed) {
    const index = completionIndex(job, pod);
    if (index === undefined || hasIndex(taken, index)) continue;
    const other = last.get(index);
    if (
      other === undefined ||
      (indexFailuresOf(pod) - indexFailuresOf(other) || podFinishTimeMs(pod) - podFinishTimeMs(other)) >= 0
    ) {
      last.set(index, pod);
    }
  }
  return last;
}

/**
 * Returns the failure counts for the annotations of the next pod of an index. `last` is the last failed pod of the
 * index.
 */
export function failureCountAnnotations(job: Job, last: Pod | undefined): Record<string, string> {
  if (last === undefined) return { [failuresKey]: '0' };
  let failures = countOf(last, failuresKey);
  let ignored = countOf(last, ignoredKey);
  if (countsAsFailure(job, last)) failures++;
  else ignored++;
  return { [failuresKey]: String(failures), ...(ignored > 0 ? { [ignoredKey]: String(ignored) } : {}) };
}

/** Returns the number of earlier failures of the pod's index, including ignored ones. */
export function indexFailuresOf(pod: Pod): number {
  return countOf(pod, failuresKey) + countOf(pod, ignoredKey);
}

function countOf({ metadata }: Pod, key: string): number {
  return parseNaturalNumber(metadata.annotations?.[key]) ?? 0;
}
