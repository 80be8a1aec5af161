import type { CronJob, Job } from '@wherry/api';
import { humanDuration } from '@wherry/basics';
import type { Unstructured } from '../../resources/unstructured.ts';
import {
  writeAnnotations,
  writeControlledBy,
  formatLabelSelector,
  writeLabels,
  formatLocalTime,
  writeMetadata,
  type DescriptionWriter,
} from './description-writer.ts';
import { writePodTemplate } from './pod-template.ts';

export function describeJob(writer: DescriptionWriter, object: Unstructured): void {
  const { metadata, spec, status } = object as unknown as Job;
  writer.line(0, `Name:\t${metadata.name}`);
  writer.line(0, `Namespace:\t${metadata.namespace ?? ''}`);
  if (spec.selector) writer.line(0, `Selector:\t${formatLabelSelector(spec.selector)}`);
  writeLabels(writer, 'Labels', metadata.labels);
  writeAnnotations(writer, 'Annotations', metadata.annotations);
  writeControlledBy(writer, object);
  if (spec.parallelism !== undefined) writer.line(0, `Parallelism:\t${spec.parallelism}`);
  writer.line(0, `Completions:\t${spec.completions ?? '<unset>'}`);
  if (spec.completionMode) writer.line(0, `Completion Mode:\t${spec.completionMode}`);
  if (spec.suspend !== undefined) writer.line(0, `Suspend:\t${spec.suspend}`);
  if (spec.backoffLimit !== undefined) writer.line(0, `Backoff Limit:\t${spec.backoffLimit}`);
  if (spec.ttlSecondsAfterFinished !== undefined) {
    writer.line(0, `TTL Seconds After Finished:\t${spec.ttlSecondsAfterFinished}`);
  }
  if (status?.startTime) writer.line(0, `Start Time:\t${formatLocalTime(status.startTime)}`);
  if (status?.completionTime) writer.line(0, `Completed At:\t${formatLocalTime(status.completionTime)}`);
  if (status?.startTime && status.completionTime) {
    const durationMs = Date.parse(status.completionTime) - Date.parse(status.startTime);
    writer.line(0, `Duration:\t${humanDuration(durationMs)}`);
  }
  if (spec.activeDeadlineSeconds !== undefined) {
    writer.line(0, `Active Deadline Seconds:\t${spec.activeDeadlineSeconds}s`);
  }
  const { active = 0, ready, succeeded = 0, failed = 0 } = status ?? {};
  const readiness = ready === undefined ? '' : ` (${ready} Ready)`;
  writer.line(0, `Pods Statuses:\t${active} Active${readiness} / ${succeeded} Succeeded / ${failed} Failed`);
  if (spec.completionMode === 'Indexed') {
    // A long list ends at the first comma after 50 characters.
    const indexes = status?.completedIndexes?.replace(/^(.{50}[^,]*,).*/, '$1...');
    writer.line(0, `Completed Indexes:\t${indexes || '<none>'}`);
  }
  writePodTemplate(writer, spec.template);
}

export function describeCronJob(writer: DescriptionWriter, object: Unstructured): void {
  const { spec, status } = object as unknown as CronJob;
  writeMetadata(writer, object);
  writer.line(0, `Schedule:\t${spec.schedule}`);
  writer.line(0, `Concurrency Policy:\t${spec.concurrencyPolicy ?? ''}`);
  writer.line(0, `Suspend:\t${spec.suspend ? 'True' : 'False'}`);
  writer.line(0, `Time Zone:\t${spec.timeZone ?? '<unset>'}`);
  writer.line(0, `Successful Job History Limit:\t${spec.successfulJobsHistoryLimit ?? '<unset>'}`);
  writer.line(0, `Failed Job History Limit:\t${spec.failedJobsHistoryLimit ?? '<unset>'}`);
  const deadline = spec.startingDeadlineSeconds;
  writer.line(0, `Starting Deadline Seconds:\t${deadline === undefined ? '<unset>' : `${deadline}s`}`);
  const job = spec.jobTemplate.spec;
  writer.line(0, `Selector:\t${job?.selector ? formatLabelSelector(job.selector) : '<unset>'}`);
  writer.line(0, `Parallelism:\t${job?.parallelism ?? '<unset>'}`);
  writer.line(0, `Completions:\t${job?.completions ?? '<unset>'}`);
  if (job?.activeDeadlineSeconds !== undefined)
    writer.line(0, `Active Deadline Seconds:\t${job.activeDeadlineSeconds}s`);
  writePodTemplate(writer, job?.template);
  writer.line(
    0,
    `Last Schedule Time:\t${status?.lastScheduleTime ? formatLocalTime(status.lastScheduleTime) : '<unset>'}`,
  );
  const active = (status?.active ?? []).map((job) => job.name ?? '');
  writer.line(0, `Active Jobs:\t${active.length > 0 ? active.join(', ') : '<none>'}`);
}
