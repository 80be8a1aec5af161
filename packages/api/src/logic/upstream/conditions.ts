import type { Condition } from '@wherry/apimachinery';
import type { Pod } from '../../types/core/pod.ts';
import type { PodDisruptionBudgetStatus } from '../../types/policy.ts';

export function getCondition<C extends { type: string }>(
  conditions: readonly C[] | undefined,
  type: string,
): C | undefined {
  return conditions?.find((condition) => condition.type === type);
}

/** Adds or replaces a condition in a list. Its lastTransitionTime only changes if its status changes. */
export function withCondition<C extends { type: string; status: string; lastTransitionTime?: string | undefined }>(
  conditions: readonly C[] | undefined,
  condition: Omit<C, 'lastTransitionTime'>,
  now: string,
): C[] {
  const oldCondition = getCondition(conditions, condition.type);
  const lastTransitionTime = oldCondition?.status === condition.status ? (oldCondition.lastTransitionTime ?? now) : now;
  const newCondition = { ...condition, lastTransitionTime } as C;
  if (oldCondition === undefined) return [...(conditions ?? []), newCondition];
  return (conditions ?? []).map((each) => (each === oldCondition ? newCondition : each));
}

export type PodPhase = 'Pending' | 'Running' | 'Succeeded' | 'Failed' | 'Unknown';

/** An object with conditions, or the part of it that a program keeps. */
interface WithConditions<C> {
  readonly status?: { readonly conditions?: readonly C[] | undefined } | undefined;
}

/** Returns the condition `Ready` of a pod, a node or any other object. */
export function readyCondition<C extends { readonly type?: string | undefined }>(
  object: WithConditions<C> | undefined,
): C | undefined {
  return object?.status?.conditions?.find(({ type }) => type === 'Ready');
}

export function isPodReady(pod: Pick<Pod, 'status'> | undefined): boolean {
  return readyCondition(pod)?.status === 'True';
}

export function isNodeReady(
  node: WithConditions<{ readonly type: string; readonly status: string }> | undefined,
): boolean {
  return readyCondition(node)?.status === 'True';
}

/** Whether a pod has been ready for at least minReadySeconds. */
export function isPodAvailable(pod: Pod, minReadySeconds: number, now: Date): boolean {
  const ready = readyCondition(pod);
  if (ready?.status !== 'True') return false;
  if (minReadySeconds === 0) return true;
  const since = ready.lastTransitionTime;
  return since !== undefined && Date.parse(since) + minReadySeconds * 1000 <= now.getTime();
}

/** Whether the phase of a pod is Succeeded or Failed. Its containers never run again. */
export function isPodTerminal(pod: Pod): boolean {
  return pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
}

/** Whether a pod is neither terminal nor being deleted. */
export function isPodActive(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
}

/** Returns the conditions of a PodDisruptionBudget, with DisruptionAllowed updated from status.disruptionsAllowed. */
export function withDisruptionAllowedCondition(status: PodDisruptionBudgetStatus, now: string): Condition[] {
  const allowed = (status.disruptionsAllowed ?? 0) > 0;
  const condition = {
    type: 'DisruptionAllowed',
    status: allowed ? 'True' : 'False',
    reason: allowed ? 'SufficientPods' : 'InsufficientPods',
    message: '',
    observedGeneration: status.observedGeneration,
  };
  return withCondition(status.conditions, condition, now);
}

/** Whether an autoscaler has itself scaled its target to zero. Only then does it start the target again. */
export function hasScaledToZero(autoscaler: WithConditions<{ type: string; status: string }> | undefined): boolean {
  return getCondition(autoscaler?.status?.conditions, 'ScaledToZero')?.status === 'True';
}
