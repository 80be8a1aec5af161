import type { Container, ContainerStatus, Job, Pod, StatefulSet } from '@wherry/api';
import { getCondition, isPodReady } from '@wherry/api/pod-logic';
import type { KubeObject } from '@wherry/apimachinery';
import type { ClusterView } from '../cluster-view.ts';

export interface PodContainer {
  readonly container: Container;
  readonly status: ContainerStatus;
  readonly isInit: boolean;
  /** JSON pointer from the pod's spec to the container. */
  readonly path: string;
}

/** Time after the grace period in which a node normally removes a pod. */
export const removalMs = 30_000;

/** Time for which a pod of a StatefulSet may be neither ready nor up to date. */
const replaceMs = 30_000;

/** Returns the init containers and app containers that have a status. */
export function containersOf({ spec, status }: Pod): PodContainer[] {
  const join = (field: 'initContainers' | 'containers', statuses: readonly ContainerStatus[] = []): PodContainer[] => {
    const byName = new Map(statuses.map((one) => [one.name, one]));
    return (spec[field] ?? []).flatMap((container, index) => {
      const found = byName.get(container.name);
      return found ? [{ container, status: found, isInit: field !== 'containers', path: `/${field}/${index}` }] : [];
    });
  };
  return [...join('initContainers', status?.initContainerStatuses), ...join('containers', status?.containerStatuses)];
}

/** Whether a failed pod still matters. Other controllers than Jobs replace their failed pods. */
export function isFailureCurrent(view: ClusterView, pod: Pod): boolean {
  const owner = view.ownerOf(pod);
  // The repair of a Job keeps its old pods for their logs.
  if (owner === undefined && pod.metadata.labels?.['batch.kubernetes.io/controller-uid'] !== undefined) return false;
  if (owner === undefined) return pod.metadata.ownerReferences?.some(({ controller }) => controller) !== true;
  return owner.kind === 'Job' && isJobUnresolved(view, owner as Job);
}

/** Whether neither a Job nor a later Job of its CronJob has completed. */
export function isJobUnresolved(view: ClusterView, job: Job): boolean {
  const cronJob = view.ownerOf(job);
  const runs = cronJob?.kind === 'CronJob' ? view.ownedBy(cronJob, 'Job') : [job];
  return !runs.some(({ metadata, status }) => {
    const isEarlier = (metadata.creationTimestamp ?? '') < (job.metadata.creationTimestamp ?? '');
    return !isEarlier && getCondition(status?.conditions, 'Complete')?.status === 'True';
  });
}

/** Whether a pod of a workload is ending in the normal time, and will soon free its resources. */
export function hasEndingPod(view: ClusterView, workload: KubeObject): boolean {
  return view.podsOf(workload).some(({ metadata: { deletionTimestamp } }) => {
    return deletionTimestamp !== undefined && view.ageMs(deletionTimestamp) < removalMs;
  });
}

/** With the policy OrderedReady, a StatefulSet does not replace an outdated pod as long as it is not ready. */
export function blocksItsReplacement(view: ClusterView, pod: Pod): boolean {
  const owner = view.ownerOf(pod);
  if (owner?.kind !== 'StatefulSet' || isPodReady(pod)) return false;
  const {
    spec: { updateStrategy, podManagementPolicy },
    status,
  } = owner as StatefulSet;
  const isRolling = updateStrategy?.type !== 'OnDelete' && !updateStrategy?.rollingUpdate?.partition;
  if (!isRolling || podManagementPolicy === 'Parallel' || status?.updateRevision === undefined) return false;
  const { labels, deletionTimestamp, creationTimestamp } = pod.metadata;
  const since = getCondition(pod.status?.conditions, 'Ready')?.lastTransitionTime ?? creationTimestamp;
  const isOld = labels?.['controller-revision-hash'] !== status.updateRevision && deletionTimestamp === undefined;
  return isOld && view.ageMs(since) > replaceMs;
}
