import { isConflict, isNotFound } from '@wherry/apimachinery';
import { ConnectionError, isUnknownOutcome } from '@wherry/client';
import type { PodInfo } from '@wherry/scheduling';
import type { Profile } from '../framework/profile.ts';
import { BindError } from './binding-cycle.ts';

/**
 * A binding with an unknown outcome. The pod stays assumed, so that no other pod gets its resources, and its next
 * attempt repeats the binding to the same node.
 */
export interface UnconfirmedBinding {
  readonly info: PodInfo;
  readonly nodeName: string;
  readonly profile: Profile;
  /** Time of the first failure. */
  readonly sinceMs: number;
}

/** Time after which a pod is scheduled again if the apiserver keeps rejecting its binding. */
const maxRejectedMs = 60_000;

/** Whether a pod may be bound after this error. `sinceMs` is given if an earlier binding is unconfirmed. */
export function staysUnconfirmed(error: unknown, sinceMs: number | undefined, nowMs: number): boolean {
  if (!(error instanceof BindError) || isNotFound(error.cause)) return false;
  if (sinceMs === undefined) return isUnknownOutcome(error.cause);
  // After a conflict, the watch will report that the pod is bound or deleted.
  const hasNoAnswer = error.cause instanceof ConnectionError || error.cause instanceof DOMException;
  return isConflict(error.cause) || hasNoAnswer || nowMs - sinceMs < maxRejectedMs;
}
