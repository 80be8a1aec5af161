import { jobs } from '@wherry/api';
import { Histogram, type Registry } from '@wherry/daemon/metrics';
import type { ReconcileObserver } from '../runner/controller.ts';
import { scheduledTimeOf, type CronJobView } from './reconcile.ts';

export function registerCronJobMetrics(registry: Registry): ReconcileObserver<CronJobView> {
  const skew = new Histogram({
    name: 'cronjob_controller_job_creation_skew_duration_seconds',
    help: 'Seconds from a scheduled time of a CronJob to the creation of its job.',
    buckets: Array.from({ length: 10 }, (_, i) => 2 ** i),
    registers: [registry],
  });
  return {
    reconciled({ view, written }) {
      for (const job of written(jobs)) {
        const delayMs = Date.parse(job.metadata.creationTimestamp ?? '') - scheduledTimeOf(view.cronJob, job);
        // A webhook may have removed the scheduled time.
        if (Number.isFinite(delayMs)) skew.observe(delayMs / 1000);
      }
    },
  };
}
