import { getCondition, readyCondition, type Lease, type Node, type NodeCondition } from '@wherry/api';
import { formatTime } from '@wherry/client';

/** The last heartbeat of a node. Its time is that of the controller's clock, because the clocks of nodes may differ. */
export interface NodeHealth {
  readonly uid?: string | undefined;
  /** Time at which the controller saw the last new heartbeat, in milliseconds since the epoch. */
  readonly lastHeartbeatAt: number;
  readonly heartbeat: string | undefined;
  readonly leaseRenewal: string | undefined;
  /** The last renewal that the apiserver had before the cache. */
  readonly storedRenewal?: string | undefined;
  /** Status of the node's condition Ready at the last check. */
  readonly ready: string | undefined;
}

export interface GracePeriods {
  readonly gracePeriodMs: number;
  readonly startupGracePeriodMs: number;
}

const watched = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure'] as const;

/** Updates the health of a node. @param disconnectedMs time since the last check in which no heartbeat could arrive */
export function updateNodeHealth(
  node: Node,
  lease: Lease | undefined,
  before: NodeHealth | undefined,
  disconnectedMs: number,
  now: number,
): NodeHealth {
  const ready = readyCondition(node);
  const heartbeat = ready?.lastHeartbeatTime;
  const leaseRenewal = lease?.spec.renewTime ?? before?.leaseRenewal;
  // Conditions that this controller has written are no heartbeat.
  const alive =
    before === undefined ||
    (before.uid !== undefined && before.uid !== node.metadata.uid) ||
    leaseRenewal !== before.leaseRenewal ||
    (heartbeat !== before.heartbeat && ready?.status !== 'Unknown');
  return {
    uid: node.metadata.uid,
    lastHeartbeatAt: alive ? now : before.lastHeartbeatAt + disconnectedMs,
    heartbeat,
    leaseRenewal,
    storedRenewal: before?.storedRenewal,
    ready: ready?.status,
  };
}

/** Counts a renewal of the Lease that was read from the apiserver as a heartbeat, unless it is known already. */
export function withStoredRenewal(health: NodeHealth, renewal: string | undefined, now: number): NodeHealth {
  if (renewal === undefined || renewal === health.leaseRenewal || renewal === health.storedRenewal) return health;
  return { ...health, lastHeartbeatAt: now, storedRenewal: renewal };
}

/**
 * Returns the health of the nodes for a controller that has just started. The last leader may have failed together with
 * its node, so the silence before the election counts. Only the clock of a node shows that time, and it may be wrong. Each
 * node therefore keeps half the duration of its Lease, which is enough for two heartbeats.
 */
export function initialHealth(
  nodes: readonly Node[],
  leases: ReadonlyMap<string, Lease>,
  { gracePeriodMs }: GracePeriods,
  now: number,
): Record<string, NodeHealth> {
  const renewals = nodes.flatMap((node) => {
    const lease = leases.get(node.metadata.name);
    const { renewTime, leaseDurationSeconds } = lease?.spec ?? {};
    if (!renewTime || !leaseDurationSeconds) return [];
    return [{ node, lease, ageMs: now - Date.parse(renewTime), twoHeartbeatsMs: (leaseDurationSeconds * 1_000) / 2 }];
  });
  // Without any recent renewal, the API was down or the clock of this host is wrong.
  if (!renewals.some(({ ageMs, twoHeartbeatsMs }) => Math.abs(ageMs) < twoHeartbeatsMs)) return {};
  const health: Record<string, NodeHealth> = {};
  for (const { node, lease, ageMs, twoHeartbeatsMs } of renewals) {
    const silentMs = Math.max(0, Math.min(ageMs, gracePeriodMs - twoHeartbeatsMs));
    health[node.metadata.name] = updateNodeHealth(node, lease, undefined, 0, now - silentMs);
  }
  return health;
}

export function lacksHeartbeats(
  node: Node,
  health: NodeHealth,
  { gracePeriodMs, startupGracePeriodMs }: GracePeriods,
  now: number,
): boolean {
  const started = readyCondition(node) !== undefined;
  return now > health.lastHeartbeatAt + (started ? gracePeriodMs : startupGracePeriodMs);
}

/** Sets the conditions of a node without heartbeats to Unknown. Returns undefined if they already are. */
export function unknownConditions(node: Node, now: number): NodeCondition[] | undefined {
  const conditions = node.status?.conditions ?? [];
  let changed = false;
  const result = conditions.map((one) => {
    if (!watched.some((type) => type === one.type) || one.status === 'Unknown') return one;
    changed = true;
    const reason = 'NodeStatusUnknown';
    const message = 'Kubelet stopped posting node status.';
    return { ...one, status: 'Unknown', reason, message, lastTransitionTime: formatTime(now) };
  });
  for (const type of watched) {
    if (getCondition(conditions, type) !== undefined) continue;
    changed = true;
    result.push({
      type,
      status: 'Unknown',
      reason: 'NodeStatusNeverUpdated',
      message: 'Kubelet never posted node status.',
      lastHeartbeatTime: node.metadata.creationTimestamp,
      lastTransitionTime: formatTime(now),
    });
  }
  return changed ? result : undefined;
}
