import type { Pod } from '@wherry/api';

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

/** Returns the marks of pods, by UID. */
export function markPods(pods: readonly Pod[], nowMs: number): ReadonlyMap<string, PodMark> {
  const newest = new Map<string, Pod>();
  for (const pod of pods) {
    const other = newest.get(workloadOf(pod));
    if (other === undefined || createdAt(pod) > createdAt(other)) newest.set(workloadOf(pod), pod);
  }
  return new Map(
    pods.map((pod) => {
      const isOld = versionOf(pod) !== versionOf(newest.get(workloadOf(pod)) ?? pod);
      return [pod.metadata.uid ?? '', { fault: faultOf(pod, nowMs), isOld }];
    }),
  );
}

function faultOf({ metadata, spec, status = {} }: Pod, nowMs: number): string | undefined {
  const { phase, conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  const ready = conditions.find(({ type }) => type === 'Ready');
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
  return spec.nodeName === undefined ? 'NotScheduled' : phase === 'Running' ? 'NotReady' : 'NotStarted';
}

function versionOf({ metadata: { labels = {} } }: Pod): string {
  return labels['pod-template-hash'] ?? labels['controller-revision-hash'] ?? '';
}

/** Returns a key that the pods of all versions of a workload share. A ReplicaSet's name ends with the version. */
function workloadOf({ metadata }: Pod): string {
  const { namespace, uid = '', labels = {}, ownerReferences: [owner] = [] } = metadata;
  return owner === undefined
    ? uid
    : `${namespace}/${owner.kind}/${owner.name.replace(`-${labels['pod-template-hash']}`, '')}`;
}

function createdAt({ metadata }: Pod): string {
  return metadata.creationTimestamp ?? '';
}
