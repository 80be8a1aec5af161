import { isPodTerminal, readyCondition, type Lease, type Node, type Pod } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { PatchStep, Plan, PlannedEvent, UpdateStep } from '../runner/plan.ts';
import {
  initialHealth,
  updateNodeHealth,
  lacksHeartbeats,
  unknownConditions,
  withStoredRenewal,
  type GracePeriods,
  type NodeHealth,
} from './health.ts';
import { nodeTaintsOf } from './taints.ts';
import { grantEvictions, type EvictionRates, type ZoneLimits } from './zones.ts';

export interface NodeLifecycleView {
  readonly nodes: readonly Node[];
  /** Leases by node name. */
  readonly leases: ReadonlyMap<string, Lease>;
  /** The renewal times of the overdue nodes, read from the apiserver. Undefined for a node without a Lease. */
  readonly storedRenewals: ReadonlyMap<string, string | undefined>;
  /** Returns the pods of a node. Called only for nodes that are not ready. */
  readonly podsOf: (node: string) => readonly Pod[];
  readonly memory: NodeMemory | undefined;
  /**
   * Whether the watch of the Leases is connected. Without this connection, missing heartbeats do not mean that a node
   * has failed.
   */
  readonly listening: boolean;
  readonly settings: NodeLifecycleSettings;
}

export interface NodeLifecycleSettings extends GracePeriods {
  readonly periodMs: number;
  readonly rates: EvictionRates;
}

export interface NodeMemory {
  readonly health: Readonly<Record<string, NodeHealth>>;
  /** Nodes that seem silent. The cache may be outdated, so the next check reads their Leases before it marks them. */
  readonly overdue?: readonly string[];
  readonly limits: ZoneLimits;
  /** Time of the last check in milliseconds since the epoch. */
  readonly lookedAt: number;
}

/** Maximum delay of a check, as a multiple of `periodMs`. After a longer delay, this process must have been paused. */
const maxLatePeriods = 3;

/**
 * Marks nodes without heartbeats as not ready, and updates the taints of all nodes and the pods of nodes that are not
 * ready.
 */
export function reconcileNodeLifecycle(view: NodeLifecycleView, now: number): Plan<NodeMemory> {
  const { leases, storedRenewals, memory, settings } = view;
  const disconnectedMs = measureDisconnection(view, now);
  const known = memory?.health ?? initialHealth(view.nodes, leases, settings, now);
  const health: Record<string, NodeHealth> = {};
  const overdue: string[] = [];
  const status: UpdateStep[] = [];
  const patch: PatchStep[] = [];
  const events: PlannedEvent[] = [];
  // The nodes with the conditions that this plan writes.
  const nodes = view.nodes.map((node) => {
    const { name } = node.metadata;
    const cached = updateNodeHealth(node, leases.get(name), known[name], disconnectedMs, now);
    const heard = withStoredRenewal(cached, storedRenewals.get(name), now);
    health[name] = heard;
    const conditions = lacksHeartbeats(node, heard, settings, now) ? unknownConditions(node, now) : undefined;
    if (conditions === undefined) return node;
    if (!storedRenewals.has(name)) {
      overdue.push(name);
      return node;
    }
    const updated: Node = { ...node, status: { ...node.status, conditions } };
    status.push({ resource: 'nodes', object: updated });
    health[name] = { ...heard, ready: 'Unknown' };
    return updated;
  });
  const evictions = grantEvictions(nodes, settings.rates, memory?.limits ?? {}, now);
  for (const node of nodes) {
    const { name } = node.metadata;
    const ready = readyCondition(node)?.status;
    const before = memory?.health[name]?.ready;
    if (ready !== 'True' && ready !== undefined) {
      if (before === 'True') events.push(becameNotReady(node));
      for (const pod of view.podsOf(name)) patch.push(...markNotReady(pod, now));
    }
    const taints = nodeTaintsOf(node, evictions.granted.has(name), evictions.allowed, now);
    if (taints !== undefined) patch.push(taintPatch(node, taints));
  }
  const remember = { health, overdue, limits: evictions.limits, lookedAt: now };
  return { patch, status, events, requeueAfterMs: overdue.length > 0 ? 0 : settings.periodMs, remember };
}

/**
 * Returns the time since the last check in which no heartbeat could arrive, because the apiserver was not reachable, or
 * this process or its host was paused. This time does not count against the nodes.
 */
function measureDisconnection({ memory, listening, settings }: NodeLifecycleView, now: number): number {
  if (memory === undefined) return 0;
  const elapsedMs = now - memory.lookedAt;
  return listening ? Math.max(0, elapsedMs - maxLatePeriods * settings.periodMs) : elapsedMs;
}

/**
 * Returns the patch with the taints of a node. It contains the resource version, because the taints depend on the
 * conditions of the node, which may have changed.
 */
function taintPatch({ metadata: { name, uid, resourceVersion } }: Node, taints: Node['spec']['taints']): PatchStep {
  const patch = { metadata: { uid, resourceVersion }, spec: { taints } };
  return { resource: 'nodes', namespace: undefined, name, uid, type: 'merge', patch };
}

function becameNotReady(node: Node): PlannedEvent {
  const message = `Node ${node.metadata.name} status is now: NodeNotReady`;
  return { about: node, type: 'Normal', reason: 'NodeNotReady', message };
}

/** Sets the condition Ready of a pod to False, so that Services send no traffic to a node that is not ready. */
function markNotReady(pod: Pod, now: number): PatchStep[] {
  const ready = readyCondition(pod);
  if (ready?.status !== 'True' || isPodTerminal(pod)) return [];
  const { namespace, name, uid } = pod.metadata;
  const conditions = [{ type: 'Ready', status: 'False', lastTransitionTime: formatTime(now) }];
  const patch = { metadata: { uid }, status: { conditions } };
  return [{ resource: 'pods', namespace, name, uid, type: 'strategic', subresource: 'status', patch }];
}
