import type { Job, Pod } from '@wherry/api';
import { formatLabels, formatLabelSelector, type LabelSelector, type Labels } from '@wherry/apimachinery';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { ascending } from '@wherry/basics/compare';
import type { KubeObject } from '../client/resource.ts';

/** The selector of a CronJob's pods must fit in a URL. */
const maxJobs = 20;
const maxPods = 500;

/** Returns the label selector of a workload's pods. Undefined for a CronJob without Jobs. */
export function podSelectorOf(workload: KubeObject, jobs: readonly Job[]): string | undefined {
  const { selector } = workload['spec'] as { selector?: LabelSelector & Labels };
  if (workload.kind === 'ReplicationController') return formatLabels(selector);
  if (selector !== undefined) return formatLabelSelector(selector);
  const own = jobs.filter((job) => controllerOf(job)?.uid === workload.metadata.uid).sort(newestFirst);
  const uids = own.slice(0, maxJobs).map(({ metadata }) => metadata.uid);
  return uids.length === 0 ? undefined : `batch.kubernetes.io/controller-uid in (${uids.join(',')})`;
}

/** Returns the pods to choose from. The first one is the newest that has started, because the others have no log yet. */
export function podsForLogs<T extends Pod>(pods: readonly T[]): T[] {
  const isPending = ({ status }: Pod): number => Number((status?.phase ?? 'Pending') === 'Pending');
  return pods.toSorted((a, b) => isPending(a) - isPending(b) || newestFirst(a, b)).slice(0, maxPods);
}

function newestFirst({ metadata: a }: Pod | Job, { metadata: b }: Pod | Job): number {
  return ascending(b.creationTimestamp ?? '', a.creationTimestamp ?? '') || ascending(a.name, b.name);
}
