import { expect, test } from 'vitest';
import type { Job, JobCondition, JobSpec, JobStatus, Pod, PodStatus } from '@wherry/api';
import { golden } from '../testing/print-plan.ts';
import type { Plan } from '../runner/plan.ts';
import type { JobMemory } from './back-off.ts';
import { reconcileJob } from './reconcile.ts';

const now = Date.parse('2026-01-01T12:00:00Z');
const at = (secondsAgo: number): string => `${new Date(now - secondsAgo * 1000).toISOString().slice(0, 19)}Z`;

const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'one' }] } };
const selector = { matchLabels: { job: 'work' } };
const started: JobStatus = { startTime: at(100) };

function job(spec: Partial<JobSpec>, status: JobStatus = started, leaving = false): Job {
  const metadata = { name: 'work', namespace: 'ns', uid: 'job', deletionTimestamp: leaving ? at(1) : undefined };
  return { metadata, spec: { selector, template, parallelism: 1, backoffLimit: 6, ...spec } as JobSpec, status };
}

interface PodFacts {
  readonly index?: number;
  readonly failures?: number;
  readonly leaving?: boolean;
  readonly counted?: boolean;
  readonly status?: PodStatus;
}

function pod(name: string, phase: string, { index, failures, leaving, counted, status }: PodFacts = {}): Pod {
  const failureCount = failures === undefined ? {} : { 'batch.kubernetes.io/job-index-failure-count': `${failures}` };
  return {
    metadata: {
      name,
      namespace: 'ns',
      uid: name,
      labels: { job: 'work' },
      creationTimestamp: at(90),
      deletionTimestamp: leaving === true ? at(0) : undefined,
      annotations: {
        ...(index === undefined ? {} : { 'batch.kubernetes.io/job-completion-index': `${index}` }),
        ...failureCount,
      },
      finalizers: counted === true ? undefined : ['batch.kubernetes.io/job-tracking'],
      ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name: 'work', uid: 'job', controller: true }],
    },
    spec: { nodeName: 'n1', containers: [] },
    status: { phase, ...status },
  };
}

const ended = (exitCode: number, secondsAgo = 60): PodStatus => ({
  containerStatuses: [
    { name: 'c', ready: false, restartCount: 0, state: { terminated: { exitCode, finishedAt: at(secondsAgo) } } },
  ] as unknown as PodStatus['containerStatuses'],
});

const run = (of: Job, pods: readonly Pod[], memory?: JobMemory): Plan =>
  reconcileJob({ job: of, pods, memory, failure: undefined }, now);
const condition = (type: string, reason: string): JobCondition => ({ type, status: 'True', reason, message: 'why' });

test('the plans for counting pods match the golden file', async () => {
  const work = { completions: 3, parallelism: 2 };
  const known = { uncountedTerminatedPods: { succeeded: ['a'], failed: ['b'] } };
  const pods = [pod('a', 'Succeeded'), pod('b', 'Failed', { status: ended(1) })];
  const failure = {
    verb: 'create',
    resource: 'pods',
    namespace: 'ns',
    name: 'work-',
    reason: 'Forbidden',
    message: 'exceeded quota',
  } as const;
  await golden('job-count', {
    'a new Job starts': run(job(work, {}), []),
    'finished pods are recorded as uncounted first': run(job(work), pods),
    'recorded pods lose their finalizer and are then counted': run(job(work, { ...started, ...known }), pods),
    'after a crash, recorded pods without a finalizer are counted': run(job(work, { ...started, ...known }), [
      pod('a', 'Succeeded', { counted: true }),
    ]),
    'a pod could not be created: pods that still have their finalizer are not counted': {
      status: reconcileJob({ job: job(work, { ...started, ...known }), pods, memory: undefined, failure }, now).status,
    },
    'all pods have succeeded: sets SuccessCriteriaMet first': run(job({ completions: 1 }), [pod('a', 'Succeeded')]),
    'all succeeded pods are counted: sets Complete': run(
      job(
        { completions: 1 },
        { ...started, ...known, conditions: [condition('SuccessCriteriaMet', 'CompletionsReached')] },
      ),
      [pod('a', 'Succeeded')],
    ),
    'a work queue creates no pods after the first success': run(job({ parallelism: 3 }), [
      pod('a', 'Succeeded'),
      pod('b', 'Running'),
    ]),
    'being deleted: removes finalizers and deletes no pods': run(job(work, started, true), [
      pod('a', 'Running'),
      pod('b', 'Succeeded'),
    ]),
    'a matching orphan is adopted, and an owned pod that does not match is released': run(job(work), [
      { ...pod('orphan', 'Running'), metadata: { ...pod('orphan', '').metadata, ownerReferences: undefined } },
      { ...pod('changed', 'Running'), metadata: { ...pod('changed', '').metadata, labels: {} } },
    ]),
  });
});

test('the plans for failed Jobs and replaced pods match the golden file', async () => {
  const failed = (exitCode: number, secondsAgo?: number): Pod =>
    pod('a', 'Failed', { status: ended(exitCode, secondsAgo) });
  const rule = (action: string): JobSpec['podFailurePolicy'] => ({
    rules: [{ action, onExitCodes: { operator: 'In', values: [42] } }],
  });
  const evicted = { conditions: [{ type: 'DisruptionTarget', status: 'True' }] };
  const target = { ...started, conditions: [condition('FailureTarget', 'DeadlineExceeded')] };
  await golden('job-failure', {
    'a failed pod is replaced after a delay': run(job({ completions: 1 }), [failed(1, 4)]),
    'the delay doubles with each consecutive failure': run(job({ completions: 1 }), [failed(1, 4)], {
      job: 'job',
      lastSuccess: now - 30_000,
      failures: { x: now - 40_000, y: now - 20_000 },
    }),
    'too many failures: the remaining pods are deleted': run(job({ completions: 3, parallelism: 2, backoffLimit: 0 }), [
      failed(1),
      pod('b', 'Running'),
    ]),
    'container restarts count as failures': run(
      job({ completions: 1, backoffLimit: 3, template: { spec: { ...template.spec, restartPolicy: 'OnFailure' } } }),
      [
        pod('a', 'Running', {
          status: { containerStatuses: [{ restartCount: 3 }] as unknown as PodStatus['containerStatuses'] },
        }),
      ],
    ),
    'the active deadline has passed': run(job({ completions: 1, activeDeadlineSeconds: 100 }), [pod('a', 'Running')]),
    'the active deadline has not passed yet': run(job({ completions: 1, activeDeadlineSeconds: 130 }), [
      pod('a', 'Running'),
    ]),
    'sets Failed when no pod is running': run(job({ completions: 1 }, { ...target, failed: 1 }), []),
    'does not set Failed while a pod is terminating': run(job({ completions: 1 }, { ...target, failed: 1 }), [
      pod('a', 'Running', { leaving: true, counted: true }),
    ]),
    'an exit code that fails the Job': run(job({ completions: 1, podFailurePolicy: rule('FailJob') }), [failed(42)]),
    'an exit code that is ignored': run(job({ completions: 1, podFailurePolicy: rule('Ignore') }), [failed(42)]),
    'a condition that is ignored': run(
      job({
        completions: 1,
        podFailurePolicy: { rules: [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] }] },
      } as Partial<JobSpec>),
      [pod('a', 'Failed', { status: evicted })],
    ),
    'a terminating pod counts as failed': run(job({ completions: 1 }), [pod('a', 'Running', { leaving: true })]),
    'podReplacementPolicy Failed: waits for a terminating pod': run(
      job({ completions: 1, podReplacementPolicy: 'Failed' }),
      [pod('a', 'Running', { leaving: true })],
    ),
  });
});

test('the plans for suspended, resumed and scaled Jobs match the golden file', async () => {
  const suspended: JobStatus = { conditions: [condition('Suspended', 'JobSuspended')] };
  const two = [pod('a', 'Running'), pod('b', 'Pending')];
  await golden('job-scale', {
    'suspended: pods are deleted and do not count as failed': run(
      job({ completions: 2, parallelism: 2, suspend: true }),
      two,
    ),
    'resumed: starts again': run(job({ completions: 2, parallelism: 2 }, suspended), []),
    'lower parallelism: deletes the lowest-ranked pod': run(job({ completions: 5, parallelism: 1 }), two),
    'after a crash, a running pod without a finalizer is deleted': run(job({ completions: 2, parallelism: 2 }), [
      pod('a', 'Running', { counted: true }),
      pod('b', 'Running'),
    ]),
  });
});

test('the plans for Indexed Jobs match the golden file', async () => {
  const indexed: Partial<JobSpec> = { completionMode: 'Indexed', completions: 6, parallelism: 3 };
  const perIndex: Partial<JobSpec> = { ...indexed, backoffLimitPerIndex: 1, parallelism: 6, completions: 3 };
  const completed = { ...started, completedIndexes: '0,2-4', succeeded: 4 };
  const failedAt = (index: number, failures: number, code = 1): Pod =>
    pod(`p${index}`, 'Failed', { index, failures, status: ended(code) });
  const failIndex = { rules: [{ action: 'FailIndex', onExitCodes: { operator: 'In', values: [42] } }] };
  await golden('job-indexed', {
    'creates pods for the lowest missing indexes': run(job(indexed), [pod('a', 'Running', { index: 1 })]),
    'a succeeded index is recorded immediately': run(job(indexed, completed), [
      pod('a', 'Succeeded', { index: 1 }),
      pod('b', 'Running', { index: 5 }),
    ]),
    'pods with a duplicate or invalid index are deleted': run(job(indexed), [
      pod('a', 'Running', { index: 0 }),
      pod('b', 'Pending', { index: 0 }),
      pod('c', 'Running'),
      pod('d', 'Running', { index: 6 }),
    ]),
    'scaled down: indexes above completions do not count': run(
      job({ ...indexed, completions: 3, parallelism: 3 }, completed),
      [],
    ),
    'the success policy is met': run(
      job({ ...indexed, successPolicy: { rules: [{ succeededIndexes: '0,5' }, { succeededCount: 4 }] } }, completed),
      [pod('a', 'Running', { index: 1 })],
    ),
    'each index has its own limit, and the next pod inherits its failure count': run(job(perIndex), [
      failedAt(0, 0),
      failedAt(1, 1),
      pod('c', 'Running', { index: 2 }),
    ]),
    'an exit code that fails the index': run(job({ ...perIndex, podFailurePolicy: failIndex }), [
      failedAt(0, 0, 42),
      pod('b', 'Running', { index: 1 }),
      pod('c', 'Running', { index: 2 }),
    ]),
    'too many indexes have failed': run(job({ ...perIndex, maxFailedIndexes: 0 }), [
      failedAt(0, 1),
      pod('b', 'Running', { index: 1 }),
      pod('c', 'Running', { index: 2 }),
    ]),
    'all indexes have finished, and one has failed': run(job(perIndex, { ...started, completedIndexes: '0,1' }), [
      failedAt(2, 1),
    ]),
  });
});

/** Returns the reason for which the controller ends a job, or undefined if the job continues. */
const endOf = (of: Job, pods: readonly Pod[]): string | undefined =>
  (run(of, pods).status?.[0]?.object as Job | undefined)?.status?.conditions?.[0]?.reason;

test('the first rule of a pod failure policy that matches the container, exit code or condition decides', () => {
  const status = { ...ended(42), conditions: [{ type: 'Stuck', status: 'False' }] };
  const end = (...rules: object[]) =>
    endOf(job({ backoffLimit: 0, podFailurePolicy: { rules } } as Partial<JobSpec>), [pod('a', 'Failed', { status })]);
  const failJob = (operator: string, code: number, containerName?: string) => ({
    action: 'FailJob',
    onExitCodes: { operator, values: [code], containerName },
  });
  const ignore = (value: string) => ({ action: 'Ignore', onPodConditions: [{ type: 'Stuck', status: value }] });
  expect(end(failJob('NotIn', 1))).toBe('PodFailurePolicy');
  expect(end(failJob('NotIn', 42))).toBe('BackoffLimitExceeded');
  expect(end(failJob('In', 42, 'c'))).toBe('PodFailurePolicy');
  expect(end(failJob('In', 42, 'other'))).toBe('BackoffLimitExceeded');
  expect(end({ ...failJob('In', 42), action: 'Count' }, failJob('In', 42))).toBe('BackoffLimitExceeded');
  expect(end(ignore('False'))).toBeUndefined();
  expect(end(ignore('True'))).toBe('BackoffLimitExceeded');
});

test('a success policy ends a job when the named indexes, or enough of them, have succeeded', () => {
  const end = (rule: object) => {
    const spec = { completionMode: 'Indexed', completions: 6, successPolicy: { rules: [rule] } };
    return endOf(job(spec, { ...started, completedIndexes: '0,2' }), []);
  };
  expect(end({ succeededIndexes: '0,2' })).toBe('SuccessPolicy');
  expect(end({ succeededIndexes: '0-2' })).toBeUndefined();
  expect(end({ succeededIndexes: '0-2', succeededCount: 2 })).toBe('SuccessPolicy');
  expect(end({ succeededCount: 3 })).toBeUndefined();
});
