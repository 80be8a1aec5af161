import { test } from 'vitest';
import type { CronJob, CronJobSpec, Job } from '@wherry/api';
import { golden } from '../testing/print-plan.ts';
import type { Plan } from '../runner/plan.ts';
import { reconcileCronJob } from './reconcile.ts';

const now = Date.parse('2026-01-01T12:00:30Z');
const at = (secondsAgo: number): string => `${new Date(now - secondsAgo * 1000).toISOString().slice(0, 19)}Z`;

function cron(spec: Partial<CronJobSpec>, status?: CronJob['status']): CronJob {
  const jobTemplate = { metadata: { labels: { app: 'tick' } }, spec: { template: { spec: { containers: [] } } } };
  return {
    metadata: { name: 'tick', namespace: 'ns', uid: 'cron', creationTimestamp: at(600) },
    spec: { schedule: '*/5 * * * *', jobTemplate, ...spec } as CronJobSpec,
    status,
  };
}

function job(name: string, end?: 'Complete' | 'Failed', secondsAgo = 300): Job {
  const conditions = end && [{ type: end, status: 'True' }];
  const completionTime = end === 'Complete' ? at(secondsAgo - 10) : undefined;
  return {
    metadata: {
      name,
      namespace: 'ns',
      uid: name,
      annotations: { 'batch.kubernetes.io/cronjob-scheduled-timestamp': '' },
    },
    spec: { template: { spec: { containers: [] } } },
    status: { startTime: at(secondsAgo), completionTime, conditions },
  };
}

const run = (cronJob: CronJob, ...jobs: Job[]): Plan =>
  reconcileCronJob({ cronJob, jobs, memory: undefined, failure: undefined }, now);
const lists = (name: string) => ({ apiVersion: 'batch/v1', kind: 'Job', name, namespace: 'ns', uid: name });

test('the plans for CronJobs match the golden file', async () => {
  const done = { lastScheduleTime: at(30) };
  const due = { lastScheduleTime: at(330) };
  const running = { ...due, active: [lists('old')] };
  const manual = job('by-hand');
  manual.metadata.annotations = {};
  const plans = {
    'a run is due': run(cron({}, due)),
    'a run is due in the time zone of the CronJob': run(cron({ schedule: '0 13 * * *', timeZone: 'Europe/Berlin' })),
    'nothing is due': run(cron({}, done)),
    'the schedule has changed: no Job for times before the change': reconcileCronJob(
      { cronJob: cron({}, due), jobs: [], memory: { schedule: ' @daily', since: -Infinity }, failure: undefined },
      now,
    ),
    'suspended: creates no Job': run(cron({ suspend: true }, due)),
    'the starting deadline has passed': run(cron({ startingDeadlineSeconds: 20 }, due)),
    'many missed runs: creates the last one, with a warning': run(
      cron({ schedule: '* * * * *' }, { lastScheduleTime: at(86_400) }),
    ),
    'a created Job that is not in the status yet': run(cron({}, done), job('new')),
    'Allow: runs beside the active Job': run(cron({ concurrencyPolicy: 'Allow' }, running), job('old')),
    'Forbid: waits for the active Job': run(cron({ concurrencyPolicy: 'Forbid' }, running), job('old')),
    'Replace: deletes the active Job first': run(cron({ concurrencyPolicy: 'Replace' }, running), job('old')),
    'finished, missing and manually created Jobs': run(
      cron({}, { ...done, active: [lists('over'), lists('gone')] }),
      job('over', 'Complete'),
      manual,
    ),
    'finished Jobs above the history limits are deleted': run(
      cron({ successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 0 }, done),
      job('a', 'Complete', 600),
      job('b', 'Complete', 900),
      job('c', 'Failed'),
    ),
    'a stored schedule with TZ, which is invalid now': run(cron({ schedule: 'TZ=UTC 0 0 * * *' }, done)),
    'a date that does not exist': run(cron({ schedule: '0 0 30 2 *' })),
    '@every counts from the last scheduled time': run(cron({ schedule: '@every 7m' }, { lastScheduleTime: at(1_000) })),
  };
  await golden('cron-job', plans);
});
