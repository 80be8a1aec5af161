import type { ControllerRevision, Pod, ReplicaSet } from '@wherry/api';
import { readyCondition } from '@wherry/api/pod-logic';
import { revisionNumber } from '../../actions/revisions.ts';

/** Properties of a pod that the apiserver's trace does not contain. */
export interface PodMark {
  /** The reason why the pod does not work, such as CrashLoopBackOff. */
  readonly fault: string | undefined;
  /** Whether the pod's workload has pods of a newer template. */
  readonly isOld: boolean;
}

/** A pod that is not ready after this time has a fault, even if no container reports one. */
const maxStartMs = 30_000;
const normalWaits = new Set(['ContainerCreating', 'PodInitializing']);

/**
 * Returns the marks of pods, by UID. The age of a pod does not tell its version: an old ReplicaSet also replaces its
 * pods, and times have only whole seconds.
 */
export function markPods(
  pods: readonly Pod[],
  revisions: readonly (ReplicaSet | ControllerRevision)[],
  nowMs: number,
): ReadonlyMap<string, PodMark> {
  const numbers = new Map(
    revisions.map((one) => [`${one.metadata.namespace}/${one.metadata.name}`, revisionNumber(one)]),
  );
  const numberOf = (pod: Pod): number | undefined => numbers.get(`${pod.metadata.namespace}/${revisionNameOf(pod)}`);
  const newest = new Map<string, number>();
  for (const pod of pods) newest.set(workloadOf(pod), Math.max(newest.get(workloadOf(pod)) ?? 0, numberOf(pod) ?? 0));
  return new Map(
    pods.map((pod) => {
      const isOld = (numberOf(pod) ?? Infinity) < newest.get(workloadOf(pod))!;
      return [pod.metadata.uid ?? '', { fault: faultOf(pod, nowMs), isOld }];
    }),
  );
}

function faultOf({ metadata, spec, status = {} }: Pod, nowMs: number): string | undefined {
  const { phase, conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  const ready = readyCondition({ status });
  if (metadata.deletionTimestamp !== undefined || phase === 'Succeeded' || ready?.status === 'True') return undefined;
  for (const { state: { waiting, terminated, running } = {}, lastState, ready: isReady } of [
    ...initContainerStatuses,
    ...containerStatuses,
  ]) {
    if (waiting?.reason !== undefined && !normalWaits.has(waiting.reason)) return waiting.reason;
    // A container that has failed before is not well again until it is ready.
    const ended = running !== undefined && !isReady ? lastState?.terminated : terminated;
    if (ended !== undefined && ended.exitCode !== 0) return ended.reason ?? 'Error';
  }
  if (phase === 'Failed') return status.reason ?? 'Failed';
  if (conditions.some(({ reason }) => reason === 'Unschedulable')) return 'Unschedulable';
  if (nowMs - Date.parse(ready?.lastTransitionTime ?? metadata.creationTimestamp ?? '') < maxStartMs) return undefined;
  if (spec.nodeName === undefined) return 'NotScheduled';
  return phase === 'Running' ? 'NotReady' : 'NotStarted';
}

/** Returns the name of the ReplicaSet or ControllerRevision that has the pod's template. */
function revisionNameOf({ metadata: { labels = {}, ownerReferences: [owner] = [] } }: Pod): string | undefined {
  const hash = labels['controller-revision-hash'];
  return owner?.kind === 'DaemonSet' ? `${owner.name}-${hash}` : (hash ?? owner?.name);
}

/** Returns a key that the pods of all versions of a workload share. A ReplicaSet's name ends with the version. */
function workloadOf({ metadata }: Pod): string {
  const { namespace, uid = '', labels = {}, ownerReferences: [owner] = [] } = metadata;
  return owner === undefined
    ? uid
    : `${namespace}/${owner.kind}/${owner.name.replace(`-${labels['pod-template-hash']}`, '')}`;
}
