import { isPodActive, isPodTerminal, pods, type Pod, type ReplicaSet, type Resource } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { claimObjects } from '../ownership/claim.ts';
import { podFromTemplate } from '../ownership/pod-from-template.ts';
import { createPod, deletePod } from '../ownership/pod-steps.ts';
import type { CreateStep, DeleteStep, StepFailure, Plan } from '../runner/plan.ts';
import { resourceName } from '../runner/resource-name.ts';
import { comparePodsForDeletion } from './rank.ts';
import { replicaSetStatusDiffers, nextAvailableMs, replicaSetStatus } from './status.ts';
import { limitBurst } from '../ownership/burst.ts';
import { replacementDelayMs } from './back-off.ts';

export interface ReplicaSetView {
  /**
   * The resource of the original object: replicasets, or replicationcontrollers, whose objects are converted to
   * ReplicaSets.
   */
  readonly resource: Resource;
  readonly set: ReplicaSet;
  /** The pods that the ReplicaSet owns or may adopt. */
  readonly pods: readonly Pod[];
  /**
   * The pods of all ReplicaSets with the same owner. When scaling down, pods on nodes with many of them are deleted
   * first.
   */
  readonly related: readonly Pod[];
  readonly failure: StepFailure | undefined;
}

/** Maximum number of pods that one reconcile creates or deletes. */
const burstReplicas = 500;

/** Creates or deletes pods to match spec.replicas, and updates the status. */
export function reconcileReplicaSet(view: ReplicaSetView, now: number): Plan {
  const { resource, set, failure } = view;
  const candidates = view.pods.filter(isPodActive);
  const { claimed, patches } = claimObjects(set, resource, candidates, pods);
  const leaving = set.metadata.deletionTimestamp !== undefined;
  const missing = leaving ? 0 : (set.spec.replicas ?? 1) - claimed.length;
  const status = replicaSetStatus(set, claimed, terminatingCount(view), failure, now);
  const delayMs = missing > 0 ? replacementDelayMs(set, view.pods, now) : undefined;
  const waits = [delayMs, nextAvailableMs(set, claimed, now)].filter((ms) => ms !== undefined);
  return {
    patch: patches,
    create: missing > 0 && delayMs === undefined ? creations(view, Math.min(missing, burstReplicas)) : [],
    delete: missing < 0 ? deletions(set, claimed, view.related, Math.min(-missing, burstReplicas), now) : [],
    status: replicaSetStatusDiffers(set, status)
      ? [{ resource: resourceName(resource), object: { ...set, status } as ReplicaSet }]
      : [],
    requeueAfterMs: waits.length === 0 ? undefined : Math.min(...waits),
  };
}

/** Counts the pods that are being deleted. The status of a ReplicationController does not have this field. */
function terminatingCount({ resource, set, pods: all }: ReplicaSetView): number | undefined {
  if (resource.kind !== 'ReplicaSet') return undefined;
  return all.filter(
    (pod) =>
      pod.metadata.deletionTimestamp !== undefined &&
      !isPodTerminal(pod) &&
      controllerOf(pod)?.uid === set.metadata.uid,
  ).length;
}

function creations({ resource, set }: ReplicaSetView, count: number): CreateStep[] {
  const template = set.spec.template ?? { spec: { containers: [] } };
  return Array.from({ length: limitBurst(count, template) }, () =>
    createPod(set, podFromTemplate(set, resource, template)),
  );
}

function deletions(
  set: ReplicaSet,
  claimed: readonly Pod[],
  related: readonly Pod[],
  count: number,
  now: number,
): DeleteStep[] {
  const onNode = new Map<string, number>();
  for (const { spec } of related) {
    if (spec.nodeName !== undefined) onNode.set(spec.nodeName, (onNode.get(spec.nodeName) ?? 0) + 1);
  }
  const ranked = claimed.map((pod) => ({ pod, related: onNode.get(pod.spec.nodeName ?? '') ?? 0 }));
  const chosen = ranked.toSorted((a, b) => comparePodsForDeletion(a, b, now)).slice(0, count);
  return chosen.map(({ pod }) => deletePod(set, pod));
}
