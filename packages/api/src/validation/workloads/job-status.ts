import { fieldDuplicate, fieldInvalid, fieldRequired, omittedValue } from '@wherry/apimachinery';
import type { Job, JobStatus } from '../../types/batch.ts';
import { validateNonNegative, type FieldErrors } from '../rules.ts';
import { countIndexes, overlappingIndexesError } from './completed-indexes.ts';

const isConditionTrue = ({ conditions }: JobStatus, type: string): boolean =>
  conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false;
const isBefore = (a: string, b: string): boolean => Date.parse(a) < Date.parse(b);

/** Validates the status that the Job controller reports, or another controller named by spec.managedBy. */
export function* validateJobStatus(job: Job, old: Job): FieldErrors {
  const status = job.status ?? {};
  const oldStatus = old.status ?? {};
  for (const name of ['active', 'succeeded', 'failed', 'ready', 'terminating'] as const) {
    yield* validateNonNegative(status[name], `status.${name}`);
  }
  yield* validateUncountedTerminatedPods(status);
  yield* validateJobConditions(status);
  yield* validateCompletionTime(status);
  yield* validateFinishedJobStatus(status);
  yield* validateJobIndexes(job, status);
  if ((status.ready ?? 0) > (status.active ?? 0)) {
    yield fieldInvalid('status.ready', status.ready, 'cannot set more ready pods than active');
  }
  if (
    job.spec.successPolicy !== undefined &&
    isConditionTrue(status, 'Complete') &&
    !isConditionTrue(status, 'SuccessCriteriaMet')
  ) {
    const detail = 'cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True';
    yield fieldInvalid('status.conditions', omittedValue, detail);
  }
  yield* validateJobStatusTransition(job, status, oldStatus);
}

function* validateUncountedTerminatedPods({ uncountedTerminatedPods: pods }: JobStatus): FieldErrors {
  const seen = new Set<string>();
  for (const list of ['succeeded', 'failed'] as const) {
    for (const [index, uid] of (pods?.[list] ?? []).entries()) {
      const path = `status.uncountedTerminatedPods.${list}[${index}]`;
      if (uid === '') yield fieldInvalid(path, uid, 'must not be empty');
      else if (seen.has(uid)) yield fieldDuplicate(path, uid);
      seen.add(uid);
    }
  }
}

function* validateJobConditions(status: JobStatus): FieldErrors {
  const conditionError = (detail: string) => fieldInvalid('status.conditions', omittedValue, detail);
  const complete = isConditionTrue(status, 'Complete');
  const failed = isConditionTrue(status, 'Failed');
  const target = isConditionTrue(status, 'FailureTarget');
  const criteria = isConditionTrue(status, 'SuccessCriteriaMet');
  if (complete && failed) yield conditionError('cannot set Complete=True and Failed=true conditions');
  if (complete && target) yield conditionError('cannot set Complete=True and FailureTarget=true conditions');
  if (failed && !target)
    yield conditionError('cannot set Failed=True condition without the FailureTarget=true condition');
  if (complete && !criteria) {
    yield conditionError('cannot set Complete=True condition without the SuccessCriteriaMet=true condition');
  }
  if (criteria && failed) yield conditionError('cannot set SuccessCriteriaMet=True and Failed=true conditions');
  if (criteria && target) yield conditionError('cannot set SuccessCriteriaMet=True and FailureTarget=true conditions');
}

function* validateCompletionTime(status: JobStatus): FieldErrors {
  const { startTime, completionTime } = status;
  const field = 'status.completionTime';
  const complete = isConditionTrue(status, 'Complete');
  if (completionTime !== undefined && !complete) {
    const detail = 'cannot set completionTime when there is no Complete=True condition';
    yield fieldInvalid(field, completionTime, detail);
  }
  if (completionTime === undefined && complete)
    yield fieldRequired(field, 'completionTime is required for Complete jobs');
  if (startTime !== undefined && completionTime !== undefined && isBefore(completionTime, startTime)) {
    yield fieldInvalid(field, completionTime, 'completionTime cannot be set before startTime');
  }
}

function* validateFinishedJobStatus(status: JobStatus): FieldErrors {
  if (!isConditionTrue(status, 'Complete') && !isConditionTrue(status, 'Failed')) return;
  const { active = 0, terminating = 0, startTime, uncountedTerminatedPods: pods } = status;
  if (active > 0) yield fieldInvalid('status.active', active, 'active>0 is invalid for finished job');
  if (startTime === undefined) yield fieldRequired('status.startTime', 'startTime is required for finished job');
  if ((pods?.failed ?? []).length + (pods?.succeeded ?? []).length > 0) {
    const detail = 'uncountedTerminatedPods needs to be empty for finished job';
    yield fieldInvalid('status.uncountedTerminatedPods', pods, detail);
  }
  if (terminating > 0) {
    yield fieldInvalid('status.terminating', terminating, 'terminating>0 is invalid for finished job');
  }
}

function* validateJobIndexes({ spec }: Job, { completedIndexes = '', failedIndexes }: JobStatus): FieldErrors {
  const { completions, backoffLimitPerIndex } = spec;
  const completedAt = 'status.completedIndexes';
  const failedAt = 'status.failedIndexes';
  if (completions !== undefined) {
    const completed = countIndexes(completedIndexes, completions);
    if (typeof completed === 'string') {
      yield fieldInvalid(completedAt, completedIndexes, `error parsing completedIndexes: ${completed}`);
    }
  }
  if (completedIndexes !== '' && spec.completionMode !== 'Indexed') {
    const detail = 'cannot set non-empty completedIndexes when non-indexed completion mode';
    yield fieldInvalid(completedAt, completedIndexes, detail);
  }
  if (failedIndexes === undefined) return;
  if (backoffLimitPerIndex === undefined) {
    const detail = 'cannot set non-null failedIndexes when backoffLimitPerIndex is null';
    yield fieldInvalid(failedAt, failedIndexes, detail);
  }
  if (completions === undefined) return;
  const failed = countIndexes(failedIndexes, completions);
  if (backoffLimitPerIndex !== undefined && typeof failed === 'string') {
    yield fieldInvalid(failedAt, failedIndexes, `error parsing failedIndexes: ${failed}`);
  }
  const overlapError = overlappingIndexesError(completedIndexes, failedIndexes, completions);
  if (overlapError !== undefined) yield fieldInvalid(failedAt, failedIndexes, overlapError);
}

function* validateJobStatusTransition({ spec }: Job, status: JobStatus, before: JobStatus): FieldErrors {
  for (const type of ['Failed', 'Complete', 'FailureTarget']) {
    if (!isConditionTrue(before, type) || isConditionTrue(status, type)) continue;
    yield fieldInvalid('status.conditions', omittedValue, `cannot disable the terminal ${type}=True condition`);
  }
  // An Indexed Job can be scaled down. Succeeded indexes beyond its new size are no longer counted.
  const mayShrink = spec.completionMode === 'Indexed' && spec.completions === spec.parallelism;
  for (const name of mayShrink ? (['failed'] as const) : (['failed', 'succeeded'] as const)) {
    const count = status[name] ?? 0;
    if (count < (before[name] ?? 0)) yield fieldInvalid(`status.${name}`, count, `cannot decrease the ${name} counter`);
  }
  const { completionTime, startTime } = status;
  if (completionTime !== undefined && before.completionTime !== undefined && completionTime !== before.completionTime) {
    yield fieldInvalid('status.completionTime', completionTime, 'completionTime cannot be mutated');
  }
  const isResumed = isConditionTrue(before, 'Suspended') && !isConditionTrue(status, 'Suspended');
  if (before.startTime !== undefined && startTime !== before.startTime && spec.suspend !== true && !isResumed) {
    yield fieldRequired('status.startTime', 'startTime cannot be removed for unsuspended job');
  }
  if (isConditionTrue(before, 'SuccessCriteriaMet') && !isConditionTrue(status, 'SuccessCriteriaMet')) {
    yield fieldInvalid('status.conditions', omittedValue, 'cannot disable the SuccessCriteriaMet=True condition');
  }
  if (
    isConditionTrue(before, 'Complete') &&
    !isConditionTrue(before, 'SuccessCriteriaMet') &&
    isConditionTrue(status, 'SuccessCriteriaMet')
  ) {
    const detail = 'cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions';
    yield fieldInvalid('status.conditions', omittedValue, detail);
  }
}
