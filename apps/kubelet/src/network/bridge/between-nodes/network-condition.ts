import type { RouteBackend } from './network-annotations.ts';
import type { NetworkPlan, PodRoute } from './network-plan.ts';

/**
 * The condition NetworkUnavailable of the Node object. In upstream, the program that creates the routes between nodes
 * writes it.
 */
export interface NetworkCondition {
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

/** The reasons that this kubelet writes. A condition with another reason was written by another program. */
export const wherryConditionReasons: readonly string[] = [
  'PodNetworkIsUp',
  'NodeNotOnLink',
  'PodRangeChanged',
  'PodNetworkFailed',
  'NodesNotReadable',
  'NodeNotMember',
  'NoTunnel',
];

/**
 * Computes the condition NetworkUnavailable. It is True if this node's podCIDR has changed, or if this node cannot
 * reach most of the other nodes. If a single node is disconnected, only that node gets the condition.
 * @param missing routes that the kernel rejected
 */
export function computeNetworkCondition(
  backend: RouteBackend,
  plan: Pick<NetworkPlan, 'routes' | 'problems'>,
  missing: readonly Pick<PodRoute, 'dst'>[],
): NetworkCondition {
  const changed = plan.problems.find(({ kind }) => kind === 'own-range');
  if (changed !== undefined) return { status: 'True', reason: 'PodRangeChanged', message: changed.message };
  const unreachable = plan.problems.filter(({ kind }) => kind === 'off-link');
  const [first] = unreachable;
  if (first !== undefined && unreachable.length > plan.routes.length) {
    const others = unreachable.length > 1 ? ` (${unreachable.length} nodes are not reachable)` : '';
    return { status: 'True', reason: 'NodeNotOnLink', message: `${first.message}${others}` };
  }
  if (missing.length > plan.routes.length - missing.length) {
    const message = `${missing.length} of ${plan.routes.length} routes to pods of other nodes were rejected by the kernel: see "kernel rejected the pod routes" in the kubelet's log`;
    return { status: 'True', reason: 'PodNetworkFailed', message };
  }
  const message = `wherry's pod network (${backend}) is up on this node`;
  return { status: 'False', reason: 'PodNetworkIsUp', message };
}
