import type { Job, Pod } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { History } from './history.ts';

// The rules have their own definitions of these terms, so that a bug in the product's functions cannot hide itself.

export interface Violation {
  readonly rule: string;
  readonly detail: string;
  /** The objects whose writes explain the violation. */
  readonly about: readonly KubeObject[];
}

interface WithConditions {
  status?: { conditions?: { type: string; status: string }[] | undefined } | undefined;
}

export function isTrue({ status }: WithConditions, condition: string): boolean {
  return status?.conditions?.some((one) => one.type === condition && one.status === 'True') ?? false;
}

export function isReady(pod: Pod): boolean {
  return isTrue(pod, 'Ready');
}

export function isLeaving({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

export function isActive(pod: Pod): boolean {
  return !isLeaving(pod) && !hasEnded(pod);
}

export function isFinished(job: Job): boolean {
  return isTrue(job, 'Complete') || isTrue(job, 'Failed');
}

export function millicores(quantity = '0'): number {
  return Number.parseInt(quantity, 10) * (quantity.endsWith('m') ? 1 : 1_000);
}

export function requestedMillicores(pods: readonly Pod[]): number {
  return sum(pods.map(({ spec }) => millicores(spec.containers[0]!.resources?.requests?.['cpu'])));
}

export function sum(numbers: readonly (number | undefined)[]): number {
  return numbers.reduce<number>((total, one = 0) => total + one, 0);
}

/** Returns the node for which a DaemonSet has created a pod. */
export function targetNode({ spec }: Pod): string | undefined {
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0];
}

export function usesClaim({ metadata, spec }: Pod, claim: string | undefined): boolean {
  const names = spec.volumes?.map((one) =>
    one.ephemeral ? `${metadata.name}-${one.name}` : one.persistentVolumeClaim?.claimName,
  );
  return claim !== undefined && (names?.includes(claim) ?? false);
}

/**
 * Whether the result of a pod counts for its Job. To give a pod up, the controller first removes its finalizer, and the
 * pod may still succeed before it is deleted (deleteJobPods in pkg/controller/job).
 */
export function isTracked(pod: Pod, history: History): boolean {
  return history.writesOf(pod).every(({ object }) => hasEnded(object) || object.metadata.finalizers?.length);
}
