import { cronJobs, jobs, type CronJob, type Job } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import { objectInput, type Controller, type LiveReader } from '../runner/controller.ts';
import { registerCronJobMetrics } from './metrics.ts';
import { reconcileCronJob, type CronJobMemory, type CronJobView } from './reconcile.ts';

export function cronJobController(workers: number): Controller<CronJobView, CronJobMemory> {
  return {
    name: 'cronjob-controller',
    component: 'cronjob-controller',
    workers,
    inputs: [objectInput(cronJobs, (cronJob) => [keyOf(cronJob)]), objectInput(jobs, cronJobOf)],
    outputs: { 'jobs.batch': ['create', 'delete'], 'cronjobs.batch': ['status'] },
    reportsFailures: true,
    memoryOwner: cronJobs,
    memoryAfterFailure: (planned, before, { verb }) => (verb === 'create' ? before : planned),
    async view(key, { cache, live, memory, failure }) {
      const cronJob = cache.get(cronJobs, key);
      if (cronJob === undefined) return undefined;
      const { uid = '' } = cronJob.metadata;
      const known = cache.byIndex(jobs, 'owner', uid).filter((job) => controllerOf(job)?.uid === uid);
      return { cronJob, jobs: [...known, ...(await unseen(cronJob, known, live))], memory, failure };
    },
    reconcile: reconcileCronJob,
    registerMetrics: registerCronJobMetrics,
  };
}

function cronJobOf(job: Job): string[] {
  const owner = controllerOf(job);
  return owner?.kind === 'CronJob' ? [`${job.metadata.namespace ?? ''}/${owner.name}`] : [];
}

/**
 * Reads the jobs that status.active lists but the cache does not have. Most of them are deleted, but the cache may also
 * be older than the status.
 */
async function unseen({ metadata, status }: CronJob, known: readonly Job[], live: LiveReader): Promise<Job[]> {
  const uids = new Set(known.map((job) => job.metadata.uid));
  const missing = (status?.active ?? []).filter(({ uid }) => !uids.has(uid));
  const found = await Promise.all(
    missing.map(async ({ name = '', uid }) => {
      const job = await live.get(jobs, metadata.namespace, name);
      return job?.metadata.uid === uid ? job : undefined;
    }),
  );
  return found.filter((job) => job !== undefined);
}
