import {
  clone,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  fieldTooLong,
  isDns1123Label,
  matchesLabelSelector,
} from '@wherry/apimachinery';
import { getCondition } from '../../logic/upstream/conditions.ts';
import type { Job, JobSpec } from '../../types/batch.ts';
import type { PodTemplateSpec } from '../../types/core/pod.ts';
import { validateImmutable, validateLabelSelector } from '../metadata.ts';
import { validatePodTemplateSpec } from '../pod/pod-spec.ts';
import { validateDomainPrefixedPath, validateNonNegative, type FieldErrors } from '../rules.ts';
import { validatePodFailurePolicy, validateSuccessPolicy } from './job-policies.ts';

const maxParallelismForIndexedJob = 100_000;
const maxFailedIndexesForIndexedJob = 100_000;
/**
 * Maximum number of completions for the normal limits. A Job with more completions and a backoffLimitPerIndex may have
 * fewer parallel pods and failed indexes, which keeps its status small.
 */
const completionsSoftLimit = 100_000;
const parallelismLimitForHighCompletions = 10_000;
const failedIndexesLimitForHighCompletions = 10_000;
const maxManagedByLength = 63;

export function* validateJob(object: Job): FieldErrors {
  const { metadata, spec } = object;
  yield* validateGeneratedSelector(object);
  yield* validateJobSpec(spec, 'spec');
  if (spec.selector === undefined) yield fieldRequired('spec.selector');
  else yield* validateLabelSelector(spec.selector, 'spec.selector');
  const labels = spec.template.metadata?.labels;
  if ([...validateLabelSelector(spec.selector, '')].length === 0 && !matchesLabelSelector(spec.selector, labels)) {
    yield fieldInvalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`');
  }
  if (spec.completionMode === 'Indexed' && (spec.completions ?? 0) > 0) {
    const hostname = `${metadata.name ?? ''}-${(spec.completions ?? 0) - 1}`;
    if (isDns1123Label(hostname).length > 0) {
      const detail = `will not able to create pod with invalid DNS label: ${hostname}`;
      yield fieldInvalid('metadata.name', metadata.name, detail);
    }
  }
}

/** Validates the selector and the pod labels of a Job, which the apiserver generates unless manualSelector is true. */
function* validateGeneratedSelector({ metadata, spec }: Job): FieldErrors {
  if (spec.manualSelector === true || spec.selector === undefined) return;
  // The static type requires a name, but invalid objects may lack it.
  const name = (metadata.name as string | undefined) ?? '';
  const uid = metadata.uid ?? '';
  if (uid === '') yield fieldRequired('metadata.uid');
  const expected: Record<string, string> = {
    'controller-uid': uid,
    'job-name': name,
    'batch.kubernetes.io/controller-uid': uid,
    'batch.kubernetes.io/job-name': name,
  };
  const labels = spec.template.metadata?.labels;
  for (const [key, value] of Object.entries(expected)) {
    const path = `spec.template.metadata.labels[${key}]`;
    if (labels?.[key] === undefined) yield fieldRequired(path, `must be '${value}'`);
    else if (labels[key] !== value) yield fieldInvalid(path, labels, `must be '${value}'`);
  }
  const readable = [...validateLabelSelector(spec.selector, '')].length === 0;
  if (readable && !matchesLabelSelector(spec.selector, expected)) {
    yield fieldInvalid('spec.selector', spec.selector, '`selector` not auto-generated');
  }
}

/** Validates the spec of a Job, or of the Job template of a CronJob. The template has no selector yet. */
export function* validateJobSpec(spec: JobSpec, field: string): FieldErrors {
  for (const name of ['parallelism', 'completions', 'activeDeadlineSeconds', 'backoffLimit'] as const) {
    yield* validateNonNegative(spec[name], `${field}.${name}`);
  }
  for (const name of ['ttlSecondsAfterFinished', 'backoffLimitPerIndex', 'maxFailedIndexes'] as const) {
    yield* validateNonNegative(spec[name], `${field}.${name}`);
  }
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    yield fieldRequired(`${field}.backoffLimitPerIndex`, 'when maxFailedIndexes is specified');
  }
  if (spec.managedBy !== undefined) {
    yield* validateDomainPrefixedPath(spec.managedBy, `${field}.managedBy`);
    if (spec.managedBy.length > maxManagedByLength) yield fieldTooLong(`${field}.managedBy`, maxManagedByLength);
  }
  yield* validateCompletionMode(spec, field);
  if (spec.podFailurePolicy !== undefined) yield* validatePodFailurePolicy(spec, `${field}.podFailurePolicy`);
  yield* validatePodReplacementPolicy(spec, `${field}.podReplacementPolicy`);
  yield* validatePodTemplateSpec(spec.template, `${field}.template`);
  yield* validateJobRestartPolicy(spec, `${field}.template.spec.restartPolicy`);
}

function* validateCompletionMode(spec: JobSpec, field: string): FieldErrors {
  const mode = spec.completionMode;
  if (mode === 'Indexed') {
    yield* validateIndexedJob(spec, field);
    if (spec.successPolicy !== undefined) yield* validateSuccessPolicy(spec, `${field}.successPolicy`);
    return;
  }
  if (mode !== undefined && mode !== 'NonIndexed') {
    yield fieldNotSupported(`${field}.completionMode`, mode, ['NonIndexed', 'Indexed']);
    return;
  }
  for (const name of ['backoffLimitPerIndex', 'maxFailedIndexes', 'successPolicy'] as const) {
    if (spec[name] !== undefined)
      yield fieldInvalid(`${field}.${name}`, spec[name], 'requires indexed completion mode');
  }
}

function* validateIndexedJob(spec: JobSpec, field: string): FieldErrors {
  const { completions, parallelism = 0, maxFailedIndexes: maxFailed } = spec;
  const atMost = (limit: number): string => `must be less than or equal to ${limit}`;
  if (completions === undefined) yield fieldRequired(`${field}.completions`, 'when completion mode is Indexed');
  if (parallelism > maxParallelismForIndexedJob) {
    const detail = `${atMost(maxParallelismForIndexedJob)} when completion mode is Indexed`;
    yield fieldInvalid(`${field}.parallelism`, parallelism, detail);
  }
  const path = `${field}.maxFailedIndexes`;
  if (completions !== undefined && maxFailed !== undefined && maxFailed > completions) {
    yield fieldInvalid(path, maxFailed, 'must be less than or equal to completions');
  }
  if (maxFailed !== undefined && maxFailed > maxFailedIndexesForIndexedJob)
    yield fieldInvalid(path, maxFailed, atMost(maxFailedIndexesForIndexedJob));
  if ((completions ?? 0) <= completionsSoftLimit || spec.backoffLimitPerIndex === undefined) return;
  const reason = `when completions are above ${completionsSoftLimit} and used with backoff limit per index`;
  if (maxFailed === undefined)
    yield fieldRequired(path, `must be specified when completions is above ${completionsSoftLimit}`);
  if (parallelism > parallelismLimitForHighCompletions) {
    yield fieldInvalid(`${field}.parallelism`, parallelism, `${atMost(parallelismLimitForHighCompletions)} ${reason}`);
  }
  if (maxFailed !== undefined && maxFailed > failedIndexesLimitForHighCompletions) {
    yield fieldInvalid(path, maxFailed, `${atMost(failedIndexesLimitForHighCompletions)} ${reason}`);
  }
}

function* validatePodReplacementPolicy(spec: JobSpec, field: string): FieldErrors {
  const policy = spec.podReplacementPolicy;
  if (policy === undefined) return;
  const supported = spec.podFailurePolicy === undefined ? ['Failed', 'TerminatingOrFailed'] : ['Failed'];
  if (!supported.includes(policy)) yield fieldNotSupported(field, policy, supported);
}

/**
 * Validates the restart policy of a Job. `Always` is the default of pod templates, so it is reported as a missing
 * value.
 */
function* validateJobRestartPolicy(spec: JobSpec, field: string): FieldErrors {
  const policy = spec.template.spec.restartPolicy ?? '';
  if (policy === '' || policy === 'Always') {
    yield fieldRequired(field, 'valid values: "OnFailure", "Never"');
  } else if (policy !== 'OnFailure' && policy !== 'Never') {
    yield fieldNotSupported(field, policy, ['OnFailure', 'Never']);
  } else if (spec.podFailurePolicy !== undefined && policy !== 'Never') {
    yield fieldInvalid(field, policy, 'only "Never" is supported when podFailurePolicy is specified');
  }
}

export function* validateJobUpdate(next: Job, old: Job): FieldErrors {
  yield* validateJob(next);
  yield* validateCompletionsUpdate(next.spec, old.spec);
  yield* validateImmutable(next.spec.selector, old.spec.selector, 'spec.selector');
  yield* validateImmutable(next.spec.template, withMutableTemplateFields(next, old), 'spec.template');
  for (const name of [
    'completionMode',
    'podFailurePolicy',
    'backoffLimitPerIndex',
    'managedBy',
    'successPolicy',
  ] as const) {
    yield* validateImmutable(next.spec[name], old.spec[name], `spec.${name}`);
  }
}

function* validateCompletionsUpdate(spec: JobSpec, old: JobSpec): FieldErrors {
  if (spec.completionMode !== 'Indexed') {
    yield* validateImmutable(spec.completions, old.completions, 'spec.completions');
  } else if (spec.completions !== undefined && spec.completions !== old.completions) {
    if (spec.completions === spec.parallelism) return;
    yield fieldInvalid('spec.completions', spec.completions, 'can only be modified in tandem with spec.parallelism');
  }
}

/**
 * Returns the old pod template with the new values of its mutable fields. Scheduling fields and resources are mutable
 * while a Job is suspended, if it has never started or its pods have stopped.
 */
function withMutableTemplateFields({ spec: { template } }: Job, { spec, status }: Job): PodTemplateSpec {
  const hasStopped = getCondition(status?.conditions, 'Suspended')?.status === 'True' && !status?.active;
  const isIdle = status?.startTime === undefined || hasStopped;
  if (spec.suspend !== true || !isIdle) return spec.template;
  const old = clone(spec.template);
  const newSpec = template.spec;
  const node = newSpec.affinity?.nodeAffinity;
  const affinity = { ...old.spec.affinity, nodeAffinity: node };
  const isEmpty = Object.values(affinity).every((value) => value === undefined);
  old.spec.affinity = isEmpty && newSpec.affinity === undefined ? undefined : affinity;
  for (const name of ['nodeSelector', 'tolerations', 'schedulingGates'] as const) {
    (old.spec as Record<string, unknown>)[name] = newSpec[name];
  }
  for (const [index, container] of newSpec.containers.entries()) {
    const oldContainer = old.spec.containers[index];
    if (oldContainer !== undefined) oldContainer.resources = container.resources;
  }
  if (template.metadata !== undefined || old.metadata !== undefined) {
    const { labels, annotations } = template.metadata ?? {};
    old.metadata = { ...old.metadata, labels, annotations } as PodTemplateSpec['metadata'];
  }
  return old;
}
