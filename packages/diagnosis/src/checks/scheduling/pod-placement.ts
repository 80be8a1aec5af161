import type { Node, Pod } from '@wherry/api';
import { NodeFilters, type NodeRejection, type Placement, type StorageObjects } from '@wherry/scheduling';
import { ClusterView } from '../../cluster-view.ts';
import { describeRejection, excludeNodes } from './node-rules.ts';

/** Scores some nodes by the preferences that the successors of the pods will have. A higher score is better. */
export function preferencesOfPods(
  cluster: Placement,
  moving: readonly Pod[],
  nodes: readonly Node[],
): (node: Node) => number {
  const pods = cluster.pods.filter((pod) => !moving.includes(pod));
  return new NodeFilters({ ...cluster, pods }).preferences(moving, nodes);
}

/**
 * Returns the reason why the scheduler would not put the successors of some pods together on a node, or undefined.
 * Each of the pods is an object of `cluster.pods`, or is made from a template.
 * @param storage the objects for examining volumes. Leave out the claims whose volumes move with the pods.
 */
export function whyPodsDoNotFit(
  cluster: Placement,
  moving: readonly Pod[],
  node: Node,
  storage?: StorageObjects,
): string | undefined {
  const staying = { ...cluster, pods: cluster.pods.filter((pod) => !moving.includes(pod)) };
  const filters = new NodeFilters(staying, storage);
  const problemOf = (pod: Pod): string | undefined => {
    const [rejected] = filters.examine(pod)(node);
    if (rejected === undefined) return undefined;
    const reason = explain(staying, filters, { ...rejected, pod, node });
    return `the pod ${pod.metadata.name} cannot run on ${node.metadata.name}: ${reason.replace(/\.$/, '')}`;
  };
  // A pod with an affinity to another of the pods waits until that one has arrived.
  const removals = new Map<Pod, () => void>();
  for (let waiting = moving; waiting[0] !== undefined; ) {
    const next = waiting.find((pod) => filters.examine(pod)(node).length === 0);
    if (next === undefined) return problemOf(waiting[0]);
    removals.set(next, filters.add(next, node));
    waiting = waiting.filter((pod) => pod !== next);
  }
  // The order of their arrival is unknown, so each pod must also fit as the last one.
  for (const [pod, remove] of removals) {
    remove();
    const problem = problemOf(pod);
    if (problem !== undefined) return problem;
    filters.add(pod, node);
  }
  return undefined;
}

interface Refusal extends NodeRejection {
  readonly pod: Pod;
  readonly node: Node;
}

function explain(cluster: Placement, filters: NodeFilters, refusal: Refusal): string {
  const { pod, node, plugin, rejection } = refusal;
  const view = new ClusterView({ nowMs: 0, objects: [{ ...node, kind: 'Node' }], lists: [], logs: {}, unreadable: [] });
  const [exclusion] = excludeNodes(view, pod, filters);
  if (exclusion !== undefined) return exclusion.message;
  const hasRival = plugin === 'NodePorts' || (plugin === 'InterPodAffinity' && !rejection.unresolvable);
  const rival = hasRival ? findRival(cluster, filters, refusal)?.metadata.name : undefined;
  if (rival === undefined) return describeRejection(rejection);
  return plugin === 'NodePorts'
    ? `the pod ${rival} uses its host port`
    : `anti-affinity keeps it away from the pod ${rival}`;
}

/** Returns a pod on the node that causes the rejection all by itself. */
function findRival(
  { namespaces }: Placement,
  filters: NodeFilters,
  { pod, node, rejection }: Refusal,
): Pod | undefined {
  const neighbours = [...filters.nodeInfo(node).pods.values()].map((info) => info.pod);
  return neighbours.find((other) => {
    const pair = new NodeFilters({ nodes: [node], pods: [], namespaces });
    pair.add(other, node);
    const rejections = pair.examine(pod)(node);
    return rejections.some((one) => one.rejection === rejection);
  });
}
