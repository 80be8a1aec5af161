import { deepEqual } from '@wherry/apimachinery';
import type { PodCondition, PodStatus } from '@wherry/api';
import { resizeConditionTypes } from './conditions.ts';

/** Fields of PodStatus that the kubelet writes. Other fields, such as nominatedNodeName, have other writers. */
const kubeletFields = [
  'phase',
  'reason',
  'message',
  'observedGeneration',
  'hostIP',
  'hostIPs',
  'podIP',
  'podIPs',
  'startTime',
  'initContainerStatuses',
  'containerStatuses',
  'ephemeralContainerStatuses',
  'qosClass',
  'allocatedResources',
  'resources',
] as const satisfies readonly (keyof PodStatus)[];

/**
 * Creates a strategic merge patch from the stored status to the new one, or returns undefined if they are equal. Each
 * condition is patched separately, so that conditions of other writers stay.
 */
export function statusPatch(stored: PodStatus | undefined, wanted: PodStatus): Record<string, unknown> | undefined {
  const from = plain(stored ?? {});
  const to = plain(wanted);
  const patch: Record<string, unknown> = {};
  for (const field of kubeletFields) {
    if (deepEqual(from[field], to[field])) continue;
    const value = to[field];
    if (value === undefined) patch[field] = null;
    else if (field === 'podIPs' || field === 'hostIPs') patch[field] = [...(value as object[]), { $patch: 'replace' }];
    else patch[field] = value;
  }
  const conditions = changedConditions(from.conditions as PodCondition[] | undefined, to.conditions as PodCondition[]);
  if (conditions.length > 0) patch.conditions = conditions;
  // Upstream's apiserver 1.34 drops allocatedResources, so its absence alone must not cause a write at each sync.
  const isNeeded = Object.keys(patch).some((field) => field !== 'allocatedResources' || field in from);
  return isNeeded ? patch : undefined;
}

function changedConditions(
  from: readonly PodCondition[] | undefined,
  to: readonly PodCondition[] | undefined,
): unknown[] {
  const changed: unknown[] = [];
  for (const condition of to ?? []) {
    const before = from?.find((other) => other.type === condition.type);
    if (before !== undefined && deepEqual(before, condition)) continue;
    const gone = Object.keys(before ?? {}).filter((key) => !(key in condition));
    changed.push({ ...Object.fromEntries(gone.map((key) => [key, null])), ...condition });
  }
  for (const type of resizeConditionTypes) {
    const isStored = from?.some((condition) => condition.type === type);
    const isWanted = to?.some((condition) => condition.type === type);
    if (isStored && !isWanted) changed.push({ type, $patch: 'delete' });
  }
  return changed;
}

function plain(status: PodStatus): Record<string, unknown> {
  return JSON.parse(JSON.stringify(status)) as Record<string, unknown>;
}
