import { jobs, type Job } from '@wherry/api';
import { Counter, Histogram, type Registry } from '@wherry/daemon/metrics';
import type { ReconcileObserver } from '../runner/controller.ts';
import type { Plan } from '../runner/plan.ts';
import { recordedEnding } from './ending.ts';
import { finishedCondition } from './finished.ts';
import type { JobView } from './reconcile.ts';
import type { UncountedPodView } from './uncounted-pod.ts';

/** The reasons that this controller gives. Other clients may write any reason into a status, which is no label. */
const knownReasons = new Set([
  'BackoffLimitExceeded',
  'CompletionsReached',
  'DeadlineExceeded',
  'FailedIndexes',
  'MaxFailedIndexesExceeded',
  'PodFailurePolicy',
  'SuccessPolicy',
]);

export function registerJobMetrics(registry: Registry): ReconcileObserver<JobView | UncountedPodView> {
  const metric = (name: string, help: string, ...labels: string[]) => ({
    name: `job_controller_${name}`,
    help,
    labelNames: ['completion_mode', 'result', ...labels],
    registers: [registry],
  });
  const syncs = new Counter(metric('job_syncs_total', 'Number of reconciles of jobs.', 'action'));
  const duration = new Histogram({
    ...metric('job_sync_duration_seconds', 'Duration of the reconciles of jobs in seconds.', 'action'),
    buckets: Array.from({ length: 15 }, (_, i) => 0.004 * 2 ** i),
  });
  const finishedPods = new Counter(metric('job_pods_finished_total', 'Number of ended pods that jobs have counted.'));
  const finishedJobs = new Counter(metric('jobs_finished_total', 'Number of jobs that have ended.', 'reason'));
  return {
    reconciled({ view, plan, hasFailed, seconds, written }) {
      if ('stray' in view) return;
      const before = view.job;
      const after = written(jobs).at(-1) ?? before;
      const mode = { completion_mode: before.spec.completionMode ?? 'NonIndexed' };
      const labels = { ...mode, result: hasFailed ? 'error' : 'success', action: actionOf(after, plan) };
      syncs.inc(labels);
      duration.observe(labels, seconds);
      for (const result of ['succeeded', 'failed'] as const) {
        const added = (after.status?.[result] ?? 0) - (before.status?.[result] ?? 0);
        // An indexed job loses successes when it is scaled down.
        finishedPods.inc({ ...mode, result }, Math.max(0, added));
      }
      const condition = finishedCondition(after);
      if (condition === undefined) return;
      const { type, reason = '' } = condition;
      const result = type === 'Complete' ? 'succeeded' : 'failed';
      finishedJobs.inc({ ...mode, result, reason: knownReasons.has(reason) ? reason : '' });
    },
  };
}

/** Returns upstream's label `action`, which is `reconciling` if the controller does not adjust the number of pods. */
function actionOf(job: Job, plan: Plan): string {
  if (recordedEnding(job) !== undefined || job.metadata.deletionTimestamp !== undefined) return 'reconciling';
  if (plan.delete?.length) return 'pods_deleted';
  return plan.create?.length ? 'pods_created' : 'tracking';
}
