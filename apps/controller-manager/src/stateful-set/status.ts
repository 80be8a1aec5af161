import { isPodAvailable, isPodReady, type Pod, type StatefulSet, type StatefulSetStatus } from '@wherry/api';
import type { RevisionHistory } from '../controller-revision/history.ts';
import { revisionNameLabel } from './identity.ts';

/**
 * Computes the status of a StatefulSet. `current` is the name of the revision that a running update replaces. Without
 * an update, it is the name of the newest revision.
 */
export function statefulSetStatus(
  set: StatefulSet,
  pods: readonly Pod[],
  current: string,
  { newest, collisionCount }: RevisionHistory,
  now: number,
): StatefulSetStatus {
  const { replicas = 1, minReadySeconds = 0 } = set.spec;
  const count = (counts: (pod: Pod) => boolean): number => pods.filter(counts).length;
  const ofRevision = (name: string): number =>
    count(({ metadata }) => metadata.deletionTimestamp === undefined && metadata.labels?.[revisionNameLabel] === name);
  const updateRevision = newest.metadata.name;
  const ready = count(isPodReady);
  const updated = ofRevision(updateRevision);
  const isComplete = [updated, ready, pods.length].every((number) => number === replicas);
  const currentRevision = isComplete ? updateRevision : current;
  // Upstream's type omits zeros, except for replicas, availableReplicas and collisionCount.
  return {
    ...set.status,
    observedGeneration: set.metadata.generation,
    replicas: pods.length,
    readyReplicas: ready || undefined,
    availableReplicas: count((pod) => isPodAvailable(pod, minReadySeconds, new Date(now))),
    currentReplicas: ofRevision(currentRevision) || undefined,
    updatedReplicas: updated || undefined,
    currentRevision,
    updateRevision,
    collisionCount,
  };
}
