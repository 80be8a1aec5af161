import { clone, semanticEqual, type ObjectMeta } from '@wherry/apimachinery';
import {
  cronJobs,
  isTimeZone,
  parseCronSchedule,
  formatTimeInZone,
  type CronJob,
  type CronJobStatus,
  type Job,
} from '@wherry/api';
import { formatTime, objectReference } from '@wherry/client';
import { finishedCondition } from '../job/finished.ts';
import { controllerRef } from '../ownership/controller-ref.ts';
import type { CreateStep, DeleteStep, StepFailure, Plan, PlannedEvent } from '../runner/plan.ts';
import { scheduledTimesOf } from './due.ts';

export interface CronJobView {
  readonly cronJob: CronJob;
  /** All jobs that the CronJob controls. */
  readonly jobs: readonly Job[];
  readonly memory: CronJobMemory | undefined;
  readonly failure: StepFailure | undefined;
}
/**
 * The last known schedule of a CronJob, and the time at which it changed. No jobs are created for times before this
 * change.
 */
export interface CronJobMemory {
  readonly schedule: string;
  readonly since: number;
  /** The scheduled time of the last job, until the status has it. The job may be deleted before that. */
  readonly unrecorded?: number | undefined;
}

const scheduledKey = 'batch.kubernetes.io/cronjob-scheduled-timestamp';
/**
 * Delay between a scheduled time and the creation of its job, because clocks differ. A job that is created before its
 * scheduled time would be created a second time.
 */
const paddingMs = 100;

type Say = (type: PlannedEvent['type'], reason: string, message: string) => void;

/** Creates a job at each scheduled time. */
export function reconcileCronJob(view: CronJobView, now: number): Plan<CronJobMemory> {
  const { cronJob, failure } = view;
  const memory = rememberSchedule(view, now);
  const events: PlannedEvent[] = [];
  const say: Say = (type, reason, message) => events.push({ about: cronJob, type, reason, message });
  const active = activeJobs(view, say);
  const unrecorded = latestUnrecordedTime(view, now);
  const lastScheduleTime = unrecorded === undefined ? cronJob.status?.lastScheduleTime : formatTime(unrecorded);
  const current = { ...cronJob, status: { ...cronJob.status, lastScheduleTime } };
  const { next, scheduledAt, replaced = [] } = begin(current, active, memory.since, now, say);
  const left = replaced.length > 0 ? [] : active;
  const references = new Map(cronJob.status?.active?.map((reference) => [reference.uid, reference]));
  const status: CronJobStatus = {
    ...cronJob.status,
    active: left.length === 0 ? undefined : left.map((job) => references.get(job.metadata.uid) ?? objectReference(job)),
    lastScheduleTime: scheduledAt === undefined || failure !== undefined ? lastScheduleTime : formatTime(scheduledAt),
    lastSuccessfulTime: lastSuccess(view),
  };
  return {
    create: scheduledAt === undefined ? [] : [creation(cronJob, scheduledAt)],
    // Until the status has the time of a job, only the job itself prevents a second run after a restart.
    delete: [...replaced, ...outdated(view).filter((job) => scheduledTimeOf(cronJob, job) !== unrecorded)].map((job) =>
      deletion(cronJob, job),
    ),
    status: semanticEqual(status, cronJob.status)
      ? []
      : [{ resource: 'cronjobs.batch', object: { ...cronJob, status } as CronJob }],
    events,
    requeueAfterMs: next === undefined ? undefined : next + paddingMs - now,
    remember: { ...memory, unrecorded: scheduledAt ?? unrecorded },
  };
}

function rememberSchedule({ cronJob: { spec }, memory }: CronJobView, now: number): CronJobMemory {
  const schedule = `${spec.timeZone ?? ''} ${spec.schedule}`;
  if (memory?.schedule === schedule) return memory;
  return { schedule, since: memory === undefined ? -Infinity : now };
}

/** Returns the scheduled time of the last job, if the status was not written after its creation. */
function latestUnrecordedTime({ cronJob, jobs, memory }: CronJobView, now: number): number | undefined {
  const latest = jobs
    .map((job) => scheduledTimeOf(cronJob, job))
    .filter((time) => time <= now)
    .reduce((a, b) => Math.max(a, b), memory?.unrecorded ?? -Infinity);
  const recorded = Date.parse(cronJob.status?.lastScheduleTime ?? cronJob.metadata.creationTimestamp ?? '');
  // The status has whole seconds.
  return latest >= recorded + 1_000 ? latest : undefined;
}

/** Returns -Infinity for a job that this controller has not created. */
export function scheduledTimeOf(cronJob: CronJob, { metadata }: Job): number {
  const time = Date.parse(metadata.annotations?.[scheduledKey] ?? '');
  return metadata.name === jobName(cronJob, time) ? time : -Infinity;
}

/** Returns the running jobs, including those that are not in status.active because the controller was interrupted. */
function activeJobs({ cronJob, jobs }: CronJobView, say: Say): Job[] {
  const listed = new Map(cronJob.status?.active?.map((reference) => [reference.uid, reference]));
  const active: Job[] = [];
  for (const job of jobs) {
    const { name, uid, annotations } = job.metadata;
    const end = finishedCondition(job);
    const isListed = listed.delete(uid);
    if (end !== undefined) {
      if (isListed) say('Normal', 'SawCompletedJob', `Saw completed job: ${name}, condition: ${end.type}`);
    } else if (isListed || annotations?.[scheduledKey] !== undefined) active.push(job);
    else say('Warning', 'UnexpectedJob', `Saw a job that the controller did not create or forgot: ${name}`);
  }
  for (const { name = '' } of listed.values()) say('Normal', 'MissingJob', `Active job went missing: ${name}`);
  // The order of the cache changes with each update of a job, and would cause needless writes of the status.
  return active.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

interface Beginning {
  /** The next scheduled time. */
  readonly next?: number | undefined;
  /** The scheduled time of the job to create. */
  readonly scheduledAt?: number | undefined;
  readonly replaced?: readonly Job[] | undefined;
}

function begin(cronJob: CronJob, active: readonly Job[], since: number, now: number, say: Say): Beginning {
  const { schedule: text, timeZone, suspend, concurrencyPolicy } = cronJob.spec;
  if (cronJob.metadata.deletionTimestamp !== undefined) return {};
  if (timeZone !== undefined && !isTimeZone(timeZone)) {
    say('Warning', 'UnknownTimeZone', `invalid timeZone: "${timeZone}": unknown time zone ${timeZone}`);
    return {};
  }
  if (suspend === true) return {};
  if (text.includes('TZ')) {
    const see = 'see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details';
    say(
      'Warning',
      'UnsupportedSchedule',
      `CRON_TZ or TZ used in schedule "${text}" is not officially supported, ${see}`,
    );
  }
  const schedule = parseCronSchedule(text);
  if (typeof schedule === 'string') {
    say('Warning', 'UnparseableSchedule', `unparseable schedule: "${text}" : ${schedule}`);
    return {};
  }
  const { at, next, tooManyMissed } = scheduledTimesOf(cronJob, schedule, since, now);
  if (next === undefined) {
    const why = 'time difference between two schedules is less than 1 second';
    say('Warning', 'InvalidSchedule', `invalid schedule: ${text} : ${why}`);
  }
  if (tooManyMissed) {
    const advice = 'Set or decrease .spec.startingDeadlineSeconds or check clock skew';
    say('Warning', 'TooManyMissedTimes', `too many missed start times. ${advice}`);
  }
  // Job names contain the minute, so a schedule creates at most one job in a minute.
  if (at === undefined || active.some((job) => job.metadata.name === jobName(cronJob, at))) return { next };
  if (concurrencyPolicy === 'Forbid' && active.length > 0) {
    const why = 'prior execution is running and concurrency policy is Forbid';
    say('Normal', 'JobAlreadyActive', `Not starting job because ${why}`);
    return { next };
  }
  // The new job is created when the cache shows that the old ones are being deleted.
  if (concurrencyPolicy === 'Replace' && active.length > 0) return { next, replaced: active };
  return { next, scheduledAt: at };
}

/** Returns the name of the job for a scheduled time. It contains the minute, which prevents duplicates. */
function jobName({ metadata }: CronJob, scheduledAt: number): string {
  return `${metadata.name}-${Math.floor(scheduledAt / 60_000)}`;
}

function creation(cronJob: CronJob, scheduledAt: number): CreateStep {
  const { metadata, spec } = clone(cronJob.spec.jobTemplate);
  const scheduled = formatTimeInZone(scheduledAt, cronJob.spec.timeZone);
  const object: Job = {
    metadata: {
      name: jobName(cronJob, scheduledAt),
      namespace: cronJob.metadata.namespace,
      labels: metadata?.labels,
      annotations: { ...metadata?.annotations, [scheduledKey]: scheduled },
      ownerReferences: [controllerRef(cronJob, cronJobs)],
    } as ObjectMeta,
    spec,
  };
  const done = { reason: 'SuccessfulCreate', message: 'Created job {name}' };
  const failed = { reason: 'FailedCreate', message: 'Error creating job: {error}' };
  const isExclusive = (cronJob.spec.concurrencyPolicy ?? 'Allow') !== 'Allow';
  return { resource: 'jobs.batch', object, mayExist: true, isExclusive, announce: { about: cronJob, done, failed } };
}

function deletion(cronJob: CronJob, { metadata: { namespace, name, uid } }: Job): DeleteStep {
  const done = { reason: 'SuccessfulDelete', message: 'Deleted job {name}' };
  const failed = { reason: 'FailedDelete', message: 'Deleted job: {error}' };
  const announce = { about: cronJob, done, failed };
  return { resource: 'jobs.batch', namespace, name, uid, propagationPolicy: 'Background', announce };
}

function lastSuccess({ cronJob, jobs }: CronJobView): string | undefined {
  const times = jobs
    .filter((job) => finishedCondition(job)?.type === 'Complete')
    .map((job) => job.status?.completionTime);
  return [...times, cronJob.status?.lastSuccessfulTime]
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);
}

/** Returns the oldest finished jobs above the history limits. */
function outdated({ cronJob: { spec }, jobs }: CronJobView): Job[] {
  const beyond = (limit: number | undefined, end: string): Job[] => {
    const finished = jobs.filter(
      (job) => finishedCondition(job)?.type === end && job.metadata.deletionTimestamp === undefined,
    );
    const started = ({ metadata, status }: Job): string => `${status?.startTime ?? '~'} ${metadata.name}`;
    const byStart = finished.toSorted((a, b) => (started(a) < started(b) ? -1 : 1));
    return byStart.slice(0, Math.max(0, finished.length - (limit ?? Infinity)));
  };
  return [...beyond(spec.successfulJobsHistoryLimit, 'Complete'), ...beyond(spec.failedJobsHistoryLimit, 'Failed')];
}
