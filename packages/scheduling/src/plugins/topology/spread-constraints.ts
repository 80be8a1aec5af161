import type { Node, Pod, TopologySpreadConstraint } from '@wherry/api';
import { findUntoleratedTaint, matchesNodeAffinity } from '@wherry/api/pod-logic';
import type { LabelRequirement } from '@wherry/apimachinery';
import { podSelector } from '@wherry/api/affinity-terms';

export interface SpreadConstraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly selector: readonly LabelRequirement[];
  /** Whether only nodes that match the pod's node affinity count (nodeAffinityPolicy). */
  readonly honorsAffinity: boolean;
  /** Whether only nodes whose taints the pod tolerates count (nodeTaintsPolicy). */
  readonly honorsTaints: boolean;
}

export type WhenUnsatisfiable = 'DoNotSchedule' | 'ScheduleAnyway';

export function spreadConstraints(pod: Pod, when: WhenUnsatisfiable): readonly SpreadConstraint[] {
  const constraints = pod.spec.topologySpreadConstraints;
  if (constraints === undefined) return [];
  return constraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === when).map((one) => parse(one, pod));
}

function parse(constraint: TopologySpreadConstraint, pod: Pod): SpreadConstraint {
  const { topologyKey, maxSkew, minDomains = 1, labelSelector, matchLabelKeys } = constraint;
  return {
    topologyKey,
    maxSkew,
    minDomains,
    selector: podSelector(labelSelector, matchLabelKeys, pod.metadata.labels),
    honorsAffinity: constraint.nodeAffinityPolicy !== 'Ignore' && choosesNodes(pod),
    honorsTaints: constraint.nodeTaintsPolicy === 'Honor',
  };
}

/**
 * Returns the default constraints from the scheduler's configuration. They apply to pods that have no constraints and
 * belong to a workload.
 */
export function configuredSpreadConstraints(
  constraints: readonly TopologySpreadConstraint[],
  pod: Pod,
  selector: readonly LabelRequirement[],
): readonly SpreadConstraint[] {
  return selector.length === 0 ? [] : constraints.map((constraint) => ({ ...parse(constraint, pod), selector }));
}

/** Returns upstream's built-in constraints. They apply to pods that have no constraints and belong to a workload. */
export function systemSpreadConstraints(pod: Pod, selector: readonly LabelRequirement[]): readonly SpreadConstraint[] {
  if (selector.length === 0) return [];
  const common = { minDomains: 1, selector, honorsAffinity: choosesNodes(pod), honorsTaints: false };
  return [
    { ...common, topologyKey: 'kubernetes.io/hostname', maxSkew: 3 },
    { ...common, topologyKey: 'topology.kubernetes.io/zone', maxSkew: 5 },
  ];
}

function choosesNodes({ spec: { nodeSelector, affinity } }: Pod): boolean {
  return nodeSelector !== undefined || affinity?.nodeAffinity !== undefined;
}

export function hasTopologyKeys(constraints: readonly SpreadConstraint[], node: Node | undefined): boolean {
  return constraints.every(({ topologyKey }) => node?.metadata.labels?.[topologyKey] !== undefined);
}

export function isNodeCounted(constraint: SpreadConstraint, pod: Pod, node: Node): boolean {
  if (constraint.honorsAffinity && !matchesNodeAffinity(pod, node)) return false;
  if (!constraint.honorsTaints) return true;
  return findUntoleratedTaint(node.spec.taints, pod.spec.tolerations, ['NoSchedule', 'NoExecute']) === undefined;
}
