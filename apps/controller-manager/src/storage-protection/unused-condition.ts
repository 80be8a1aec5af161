import { getCondition, withCondition, type PersistentVolumeClaim } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { Plan } from '../runner/plan.ts';

const type = 'Unused';
const used = { type, status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' };
const unused = {
  type,
  status: 'True',
  reason: 'NoPodsUsingPVC',
  message: 'No pods are currently referencing this PVC',
};

/** Keeps the condition Unused of a claim current. Before the claim is bound, a write would conflict with the binder. */
export function reconcileUnusedCondition(claim: PersistentVolumeClaim, isUsed: boolean, now: number): Plan {
  const { metadata, status } = claim;
  const wasBound = status?.phase === 'Bound' || status?.phase === 'Lost';
  if (!wasBound || metadata.deletionTimestamp !== undefined) return {};
  const wanted = isUsed ? used : unused;
  if (getCondition(status.conditions, type)?.status === wanted.status) return {};
  const conditions = withCondition(status.conditions, wanted, formatTime(now));
  const object: PersistentVolumeClaim = { ...claim, status: { ...status, conditions } };
  return { status: [{ resource: 'persistentvolumeclaims', object }] };
}
