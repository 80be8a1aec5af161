import type { CronJob } from '@wherry/api';
import { isTimeZone, nextCronTime, parseCronSchedule } from '@wherry/api/pod-logic';
import { quantityValue } from '@wherry/apimachinery';
import { humanDuration } from '@wherry/basics/duration';
import { eventTimeMs, type ClusterView } from '../../cluster-view.ts';
import { faultOf, noteOn, refOf, type Fault } from '../../finding.ts';
import { commandOn, editCommands, kubectl, note, replaceCommand } from '../../repairs/commands.ts';
import { sentence, titleOf } from '../../wording.ts';

const recentMs = 3_600_000;
/** The policy Forbid exists to skip runs, so a shorter Job is not reported. */
const longRunMs = 600_000;
/** Time in which the controller normally creates a Job that is due. */
const creationMs = 60_000;
/** The controller may need this long to notice that a run is due. */
const minDeadlineSeconds = 10;
const maxCountedRuns = 10;

/** Reports CronJobs whose runs are refused, skipped or cut short. The controller has no warning for most of these. */
export function* checkCronJob(view: ClusterView, cronJob: CronJob): Iterable<Fault> {
  yield* checkRefusal(view, cronJob);
  yield* checkOverlap(cronJob);
  if (cronJob.spec.suspend || cronJob.metadata.deletionTimestamp) return;
  yield* checkSchedule(view, cronJob);
  yield* checkStartingDeadline(view, cronJob);
  if (cronJob.spec.concurrencyPolicy === 'Forbid') yield* checkBlockingRun(view, cronJob);
  if (cronJob.spec.concurrencyPolicy === 'Replace') yield* checkReplacedRuns(view, cronJob);
}

function* checkRefusal(view: ClusterView, cronJob: CronJob): Iterable<Fault> {
  const event = view.lastEvent(cronJob, 'FailedCreate');
  if (event === undefined || view.snapshot.nowMs - eventTimeMs(event) > recentMs) return;
  if (Date.parse(cronJob.status?.lastScheduleTime ?? '') > eventTimeMs(event)) return;
  const quota = /exceeded quota: ([\w.-]+),/.exec(event.message ?? '')?.[1];
  yield faultOf(cronJob, {
    reason: 'JobRefused',
    cause: `${titleOf(cronJob)} cannot create its Job: ${sentence(event.message)}`,
    evidence: [`Event: ${event.message}`],
    repair: quota ? quotaCommands(view, cronJob, quota) : editCommands(cronJob, 'change the setting in the message'),
  });
}

function quotaCommands(view: ClusterView, { metadata, spec }: CronJob, name: string): string {
  const key = 'count/jobs.batch';
  const quota = view.get('ResourceQuota', name, metadata.namespace);
  if (quota === undefined)
    return `${note('In the editor, allow more Jobs:')}\n${kubectl(metadata.namespace, 'edit', `quota/${name}`)}`;
  const { successfulJobsHistoryLimit = 3, failedJobsHistoryLimit = 1 } = spec;
  const needed =
    quantityValue(quota.status?.used?.[key] ?? '0') + successfulJobsHistoryLimit + failedJobsHistoryLimit + 1;
  const hard = { [key]: String(Math.max(needed, quantityValue(quota.spec?.hard?.[key] ?? '0'))) };
  const advice = note('Finished Jobs count too. Make room for one run and the history:');
  return `${advice}\n${commandOn('patch', quota, '-p', JSON.stringify({ spec: { hard } }))}`;
}

function* checkOverlap(cronJob: CronJob): Iterable<Fault> {
  const count = cronJob.status?.active?.length ?? 0;
  if (count < 3) return;
  const advice = note('If the Jobs hang: with this policy, each run deletes the unfinished Jobs and their logs.');
  const repair = `${advice}\n${replaceCommand(cronJob, '/spec/concurrencyPolicy', 'Replace')}`;
  yield noteOn(
    cronJob,
    'JobsOverlap',
    `has ${count} active Jobs, because they do not finish before the next run`,
    repair,
  );
}

/** Some charts use an impossible date on purpose, for a Job that is only started by hand. */
function* checkSchedule(view: ClusterView, cronJob: CronJob): Iterable<Fault> {
  const { schedule } = cronJob.spec;
  // The apiserver has accepted the schedule, so its controller may know more forms.
  if (typeof parseCronSchedule(schedule) === 'string') return;
  if (nextRunMs(cronJob, view.snapshot.nowMs) === Infinity) {
    const text = `never runs, because no date matches its schedule "${schedule}"`;
    yield noteOn(cronJob, 'UnusualSchedule', text, replaceCommand(cronJob, '/spec/schedule', 'SCHEDULE'));
  } else if (/^\* (\*\/(?!1 ))?\d+ /.test(schedule)) {
    const text = `runs 60 times in each matching hour, because the minute of its schedule "${schedule}" is *`;
    yield noteOn(
      cronJob,
      'UnusualSchedule',
      text,
      replaceCommand(cronJob, '/spec/schedule', schedule.replace('*', '0')),
    );
  }
}

function* checkStartingDeadline(view: ClusterView, cronJob: CronJob): Iterable<Fault> {
  const { startingDeadlineSeconds: seconds = Infinity } = cronJob.spec;
  const { lastScheduleTime = cronJob.metadata.creationTimestamp, active = [] } = cronJob.status ?? {};
  if (seconds >= minDeadlineSeconds || active.length > 0) return;
  if (countRuns(cronJob, Date.parse(lastScheduleTime ?? ''), view.snapshot.nowMs - creationMs) === 0) return;
  const text = `has skipped a run. Its startingDeadlineSeconds of ${seconds} leaves the controller too little time to start a Job`;
  yield noteOn(
    cronJob,
    'RunsSkipped',
    text,
    replaceCommand(cronJob, '/spec/startingDeadlineSeconds', creationMs / 1000),
  );
}

function* checkBlockingRun(view: ClusterView, cronJob: CronJob): Iterable<Fault> {
  const jobs = view.ownedBy(cronJob, 'Job');
  const job = jobs.find(({ metadata }) => cronJob.status?.active?.some(({ uid }) => uid === metadata.uid));
  // A pod that cannot start has a finding of its own.
  const pod = job && view.podsOf(job).find(({ status }) => status?.phase === 'Running');
  const running = pod?.status?.containerStatuses?.find(({ state }) => state?.running);
  if (!job || !pod || !running) return;
  const { nowMs } = view.snapshot;
  const ranMs = view.ageMs(running.state?.running?.startedAt);
  const skipped = countRuns(cronJob, nowMs - ranMs, nowMs);
  if (skipped === 0 || ranMs < longRunMs) return;
  const isUsual = jobs.some(
    ({ status }) =>
      status?.completionTime && ranMs < 2 * (view.ageMs(status.startTime) - view.ageMs(status.completionTime)),
  );
  const seemsEndless = skipped === maxCountedRuns && !isUsual && !job.spec.activeDeadlineSeconds;
  const deadline = '{"spec":{"jobTemplate":{"spec":{"activeDeadlineSeconds":SECONDS}}}}';
  yield faultOf(cronJob, {
    reason: 'RunsSkipped',
    level: seemsEndless ? undefined : 'note',
    isLastResort: seemsEndless,
    cause: `${titleOf(cronJob)} skips its runs, because its concurrencyPolicy is Forbid and ${titleOf(job)} has been running for ${humanDuration(ranMs)}.`,
    evidence: [
      `The schedule is "${cronJob.spec.schedule}". Skipped runs: ${skipped}${skipped === maxCountedRuns ? ' or more' : ''}.`,
      `The container ${running.name} of ${titleOf(pod)} has not ended.`,
    ],
    affects: [job, pod].map(refOf),
    repair: [
      note('If the Job hangs, limit the time of later runs. This also deletes the Job, with its pods and their logs.'),
      `${commandOn('patch', cronJob, '-p', deadline)} && ${commandOn('delete', job, '--wait=false')}`,
    ].join('\n'),
  });
}

/** Replaced Jobs leave no trace, and a CronJob that was suspended for a while looks the same. So this is a note. */
function* checkReplacedRuns(view: ClusterView, cronJob: CronJob): Iterable<Fault> {
  const { lastSuccessfulTime: since = cronJob.metadata.creationTimestamp ?? '', active = [] } = cronJob.status ?? {};
  const hasFailed = view
    .ownedBy(cronJob, 'Job')
    .some(({ metadata, status }) => status?.failed && (metadata.creationTimestamp ?? '') > since);
  if (active.length === 0 || hasFailed || countRuns(cronJob, Date.parse(since), view.snapshot.nowMs) < 3) return;
  const text = `has completed no run for ${humanDuration(view.ageMs(since))}. Its concurrencyPolicy Replace ends each Job that still runs when the next one is due`;
  const repair = `${note('To let each run finish:')}\n${replaceCommand(cronJob, '/spec/concurrencyPolicy', 'Forbid')}`;
  yield noteOn(cronJob, 'RunsReplaced', text, repair);
}

function countRuns(cronJob: CronJob, afterMs: number, untilMs: number): number {
  let atMs = afterMs;
  for (let count = 0; count < maxCountedRuns; count++) {
    atMs = nextRunMs(cronJob, atMs);
    if (atMs > untilMs) return count;
  }
  return maxCountedRuns;
}

/** The API does not show the time zone of the controller. Most control planes use UTC. */
function nextRunMs({ spec: { schedule, timeZone = 'UTC' } }: CronJob, afterMs: number): number {
  const parsed = parseCronSchedule(schedule);
  if (typeof parsed === 'string') return Infinity;
  return nextCronTime(parsed, afterMs, isTimeZone(timeZone) ? timeZone : 'UTC') ?? Infinity;
}
