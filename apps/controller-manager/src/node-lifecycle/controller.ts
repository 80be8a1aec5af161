import { deepEqual } from '@wherry/apimachinery';
import { leases, nodes, pods, type Lease, type Node } from '@wherry/api';
import { changeInput, type Controller } from '../runner/controller.ts';
import { registerNodeMetrics } from './metrics.ts';
import {
  reconcileNodeLifecycle,
  type NodeLifecycleSettings,
  type NodeLifecycleView,
  type NodeMemory,
} from './reconcile.ts';

const heartbeats = 'kube-node-lease';

export function nodeLifecycleController(settings: NodeLifecycleSettings): Controller<NodeLifecycleView, NodeMemory> {
  return {
    name: 'node-lifecycle-controller',
    component: 'node-controller',
    workers: 1,
    inputs: [
      changeInput(nodes, (old, node) =>
        old !== undefined && node !== undefined && sameMeaning(old, node) ? [] : ['nodes'],
      ),
      changeInput(pods, () => []),
      changeInput(leases, () => []),
    ],
    outputs: { nodes: ['patch', 'status'], pods: ['status'] },
    keys: ['nodes'],
    // A taint may have been written, so it counts for the rate of its zone.
    memoryAfterFailure: (planned, before) => planned && { ...(before ?? planned), limits: planned.limits },
    async view(_key, { cache, live, memory }) {
      const storedRenewals = new Map<string, string | undefined>();
      for (const name of memory?.overdue ?? []) {
        const lease = await live.get(leases, heartbeats, name);
        storedRenewals.set(name, lease?.spec.renewTime);
      }
      const byNode = new Map<string, Lease>();
      for (const lease of cache.byIndex(leases, 'namespace', heartbeats)) byNode.set(lease.metadata.name, lease);
      return {
        nodes: cache.list(nodes),
        leases: byNode,
        storedRenewals,
        podsOf: (node) => cache.byIndex(pods, 'node', node),
        memory,
        listening: cache.isWatching(leases),
        settings,
      };
    },
    reconcile: reconcileNodeLifecycle,
    registerMetrics: registerNodeMetrics,
  };
}

/**
 * Whether two versions of a node are equal except for their heartbeats. The periodic check processes heartbeats, so
 * they need no reconcile of their own.
 */
function sameMeaning(a: Node, b: Node): boolean {
  const states = (node: Node): unknown => node.status?.conditions?.map(({ type, status }) => [type, status]);
  return (
    a.spec.unschedulable === b.spec.unschedulable &&
    deepEqual(a.spec.taints, b.spec.taints) &&
    deepEqual(states(a), states(b))
  );
}
