import type { Namespace, Node, Pod } from '@wherry/api';
import { matchesAffinityTerm, podAffinityTerms, type AffinityTerm } from '@wherry/api/affinity-terms';
import { isPodTerminal } from '@wherry/api/pod-logic';
import { excludeNodes } from './node-rules.ts';
import { ClusterView } from '../cluster-view.ts';

/** All objects of these kinds, each with its `kind`. */
export interface Placement {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly Namespace[];
}

/**
 * Returns the reason why the successors of some pods could not run together on a node, or undefined. It examines
 * labels, taints, requests and affinities, but not volumes, host ports and topology spread.
 */
export function whyPodsDoNotFit(cluster: Placement, moving: readonly Pod[], node: Node): string | undefined {
  const nodeName = node.metadata.name;
  const staying = cluster.pods.filter((pod) => pod.spec.nodeName && !isPodTerminal(pod) && !moving.includes(pod));
  const moved = moving.map((pod) => ({ ...pod, spec: { ...pod.spec, nodeName } }));
  for (const pod of moved) {
    const pods = [...staying, ...moved.filter((other) => other !== pod)];
    const view = new ClusterView({ nowMs: 0, objects: [node], allPods: pods, lists: [], logs: {}, unreadable: [] });
    const reason = excludeNodes(view, pod)[0]?.message ?? podAffinityProblem({ ...cluster, pods }, pod, node);
    if (reason !== undefined)
      return `the pod ${pod.metadata.name} cannot run on ${nodeName}: ${reason.replace(/\.$/, '')}`;
  }
  return undefined;
}

function podAffinityProblem({ nodes, pods, namespaces }: Placement, pod: Pod, node: Node): string | undefined {
  const namespaceLabels = new Map(namespaces.map(({ metadata }) => [metadata.name, metadata.labels]));
  const nodeLabels = new Map(nodes.map(({ metadata }) => [metadata.name, metadata.labels]));
  const selects = (term: AffinityTerm, one: Pod): boolean => matchesAffinityTerm(term, one, namespaceLabels);
  const isNear = ({ topologyKey }: AffinityTerm, other: Pod): boolean => {
    const domain = node.metadata.labels?.[topologyKey];
    return domain !== undefined && nodeLabels.get(other.spec.nodeName ?? '')?.[topologyKey] === domain;
  };
  const { affinity = [], antiAffinity = [] } = podAffinityTerms(pod) ?? {};
  const obstacle = pods.find(
    (other) =>
      antiAffinity.some((term) => selects(term, other) && isNear(term, other)) ||
      podAffinityTerms(other)?.antiAffinity.some((term) => selects(term, pod) && isNear(term, other)),
  );
  if (obstacle !== undefined) return `anti-affinity keeps it away from the pod ${obstacle.metadata.name}`;
  const partners = pods.filter((other) => affinity.every((term) => selects(term, other)));
  // The first pod of a group that selects itself needs no partner.
  const candidates = partners.length === 0 && affinity.every((term) => selects(term, pod)) ? [pod] : partners;
  const isMet = affinity.every((term) => candidates.some((other) => isNear(term, other)));
  return isMet ? undefined : 'its affinity requires a pod that does not run there';
}
