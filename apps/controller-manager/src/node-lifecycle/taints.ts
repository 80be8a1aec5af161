import { getCondition, readyCondition, type Node, type Taint } from '@wherry/api';
import { formatTime } from '@wherry/client';

export const notReadyTaint = 'node.kubernetes.io/not-ready';
export const unreachableTaint = 'node.kubernetes.io/unreachable';
const unschedulable = 'node.kubernetes.io/unschedulable';

/** The taint for each condition of a node: type and status of the condition, and key of the taint. */
const byCondition: readonly (readonly [string, string, string])[] = [
  ['Ready', 'False', notReadyTaint],
  ['Ready', 'Unknown', unreachableTaint],
  ['MemoryPressure', 'True', 'node.kubernetes.io/memory-pressure'],
  ['DiskPressure', 'True', 'node.kubernetes.io/disk-pressure'],
  ['NetworkUnavailable', 'True', 'node.kubernetes.io/network-unavailable'],
  ['PIDPressure', 'True', 'node.kubernetes.io/pid-pressure'],
];

const managed = new Set([...byCondition.map(([, , key]) => key), unschedulable]);

/** Returns the key of the NoExecute taint for a status of the condition Ready. */
export function evictionTaint(ready: string | undefined): string | undefined {
  if (ready === 'False') return notReadyTaint;
  return ready === 'Unknown' ? unreachableTaint : undefined;
}

/**
 * Returns the taints that a node should have according to its conditions, or undefined if they are unchanged. A
 * NoExecute taint is added only if `mayEvict` is true, and an existing one stays only if `keepEviction` is true.
 */
export function nodeTaintsOf(node: Node, mayEvict: boolean, keepEviction: boolean, now: number): Taint[] | undefined {
  const current = node.spec.taints ?? [];
  const wanted = wantedNoSchedule(node);
  const eviction = evictionTaint(readyCondition(node)?.status);
  const timeAdded = formatTime(now);
  const kept = current.filter((taint) => {
    if (taint.effect === 'NoSchedule' && managed.has(taint.key)) return wanted.has(taint.key);
    if (taint.effect === 'NoExecute' && (taint.key === notReadyTaint || taint.key === unreachableTaint)) {
      return keepEviction && taint.key === eviction;
    }
    return true;
  });
  const has = (key: string, effect: string): boolean =>
    kept.some((taint) => taint.key === key && taint.effect === effect);
  const result = [...kept];
  for (const key of wanted) if (!has(key, 'NoSchedule')) result.push({ key, effect: 'NoSchedule', timeAdded });
  if (eviction !== undefined && keepEviction && !has(eviction, 'NoExecute')) {
    // Replaces one NoExecute taint with the other, because the node already has one.
    const swap = hasEvictionTaint(node);
    if (mayEvict || swap) result.push({ key: eviction, effect: 'NoExecute', timeAdded });
  }
  return kept.length === current.length && result.length === current.length ? undefined : result;
}

export function hasEvictionTaint({ spec: { taints = [] } }: Node): boolean {
  return taints.some(
    ({ effect, key }) => effect === 'NoExecute' && (key === notReadyTaint || key === unreachableTaint),
  );
}

function wantedNoSchedule(node: Node): Set<string> {
  const wanted = new Set<string>();
  for (const [type, status, key] of byCondition) {
    if (getCondition(node.status?.conditions, type)?.status === status) wanted.add(key);
  }
  if (node.spec.unschedulable === true) wanted.add(unschedulable);
  return wanted;
}
