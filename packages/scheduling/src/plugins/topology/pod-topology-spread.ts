import { matchesLabelRequirements } from '@wherry/apimachinery';
import type { Pod, TopologySpreadConstraint } from '@wherry/api';
import type { ClusterView } from '../../state/cluster-state.ts';
import { createStateKey, type CycleState } from '../../framework/cycle-state.ts';
import type { NodeInfo } from '../../state/node-info.ts';
import { maxNodeScore, type Plugin, type PodRejection, type PreFilterResult } from '../../framework/plugin.ts';
import type { PodInfo } from '../../state/pod-info.ts';
import {
  isNodeCounted,
  configuredSpreadConstraints,
  hasTopologyKeys,
  spreadConstraints,
  systemSpreadConstraints,
  type SpreadConstraint,
  type WhenUnsatisfiable,
} from './spread-constraints.ts';
import type { ClusterEvent } from '../../framework/cluster-event.ts';

const message = "node(s) didn't match pod topology spread constraints";
const skewed: PodRejection = { unresolvable: false, reasons: [message] };
const unlabelled: PodRejection = { unresolvable: true, reasons: [`${message} (missing required label)`] };

const hardState = createStateKey<readonly Domains[]>('PodTopologySpread');
const softState = createStateKey<Soft>('PodTopologySpread');
const hostname = 'kubernetes.io/hostname';
const notScored = -1;

export interface PodTopologySpreadOptions {
  /** The constraints for pods that have none. `System` stands for upstream's built-in ones. */
  readonly defaultConstraints: 'System' | readonly TopologySpreadConstraint[];
}

/** Spreads pods evenly over topology domains, such as zones, according to their topologySpreadConstraints. */
export function podTopologySpread(options: PodTopologySpreadOptions): Plugin {
  return {
    name: 'PodTopologySpread',
    needsPreFilter: true,
    needsPreScore: true,
    preFilter: (cycle, info, view) => preFilter(options, cycle, info, view),
    countPod,
    filter,
    preScore: (cycle, info, nodes, view) => preScore(options, cycle, info, nodes, view),
    score: scoreNode,
    normalizeScores,
    followsPlacements: true,
    mayHelp,
  };
}

function preFilter(
  options: PodTopologySpreadOptions,
  cycle: CycleState,
  info: PodInfo,
  view: ClusterView,
): PreFilterResult | undefined {
  const constraints = constraintsOf(options, 'DoNotSchedule', info.pod, view);
  if (constraints.length === 0) return 'skip';
  const all = constraints.map((constraint) => new Domains(constraint, info));
  const counts = constraints.map((constraint) => podsOf(constraint, info, view));
  for (const node of view.nodes) {
    if (!hasTopologyKeys(constraints, node.node)) continue;
    for (const [i, domains] of all.entries()) domains.add(node, counts[i]?.get(node) ?? 0);
  }
  cycle.write(hardState, all);
  return undefined;
}

function countPod(cycle: CycleState, info: PodInfo, other: PodInfo, node: NodeInfo, by: 1 | -1): void {
  const all = cycle.read(hardState) ?? [];
  const { namespace, labels, deletionTimestamp } = other.pod.metadata;
  if (namespace !== info.pod.metadata.namespace || deletionTimestamp !== undefined) return;
  if (!all.every(({ constraint }) => node.label(constraint.topologyKey) !== undefined)) return;
  for (const domains of all) if (matchesLabelRequirements(domains.constraint.selector, labels)) domains.add(node, by);
}

function filter(cycle: CycleState, _info: PodInfo, node: NodeInfo): PodRejection | undefined {
  for (const domains of cycle.read(hardState) ?? []) {
    const skew = domains.skewWithPod(node);
    if (skew === undefined) return unlabelled;
    if (skew > domains.constraint.maxSkew) return skewed;
  }
  return undefined;
}

function preScore(
  options: PodTopologySpreadOptions,
  cycle: CycleState,
  info: PodInfo,
  nodes: readonly NodeInfo[],
  view: ClusterView,
): 'skip' | undefined {
  const constraints = constraintsOf(options, 'ScheduleAnyway', info.pod, view);
  if (constraints.length === 0) return 'skip';
  // With the built-in constraints, nodes without a zone are scored too.
  const needsKeys = hasConstraints(info.pod) || options.defaultConstraints !== 'System';
  const required = needsKeys ? constraints : [];
  const scored = needsKeys ? nodes.filter((node) => hasTopologyKeys(required, node.node)) : nodes;
  const domains = constraints.map((constraint) => domainScores(constraint, required, info, scored, view));
  cycle.write(softState, { required, domains });
  return undefined;
}

/** Returns a penalty. `normalizeScores` reverses the order, so that the node with the lowest penalty wins. */
function scoreNode(cycle: CycleState, _info: PodInfo, node: NodeInfo): number {
  const { required, domains } = cycle.read(softState) as Soft;
  if (required.length > 0 && !hasTopologyKeys(required, node.node)) return notScored;
  let score = 0;
  for (const domain of domains) score += domain.of(node);
  return Math.round(score);
}

function normalizeScores(_cycle: CycleState, scores: number[]): void {
  let max = 0;
  let min = Number.POSITIVE_INFINITY;
  for (const score of scores) {
    if (score > max) max = score;
    if (score < min && score !== notScored) min = score;
  }
  for (let i = 0; i < scores.length; i++) {
    const score = scores[i] as number;
    if (score === notScored) scores[i] = 0;
    else scores[i] = max === 0 ? maxNodeScore : Math.trunc((maxNodeScore * (max + min - score)) / max);
  }
}

function mayHelp(event: ClusterEvent, info: PodInfo): boolean {
  const constraints = spreadConstraints(info.pod, 'DoNotSchedule');
  // The selector of the default constraints is unknown here, so the pod is retried after any change of pods or
  // nodes.
  if (!hasConstraints(info.pod)) return event.type !== 'storage-changed';
  const selects = ({ pod: { metadata } }: PodInfo): boolean =>
    metadata.namespace === info.pod.metadata.namespace &&
    constraints.some(({ selector }) => matchesLabelRequirements(selector, metadata.labels));
  switch (event.type) {
    case 'storage-changed':
      return false;
    case 'node-added':
      return hasTopologyKeys(constraints, event.node.node);
    case 'node-updated':
      return event.changes.has('labels') || (event.changes.has('taints') && constraints.some((c) => c.honorsTaints));
    // The topology domain with the fewest pods may be gone.
    case 'node-removed':
      return true;
    case 'pod-placed':
      return selects(event.placed);
    case 'pod-terminating':
      return selects(event.terminating);
    case 'pod-freed':
      return selects(event.freed);
  }
}

/** Returns the hard or the soft constraints of a pod. The defaults apply only to a pod that has neither. */
function constraintsOf(
  { defaultConstraints }: PodTopologySpreadOptions,
  when: WhenUnsatisfiable,
  pod: Pod,
  view: ClusterView,
): readonly SpreadConstraint[] {
  if (hasConstraints(pod)) return spreadConstraints(pod, when);
  if (defaultConstraints === 'System')
    return when === 'ScheduleAnyway' ? systemSpreadConstraints(pod, view.workloads.of(pod)) : [];
  const constraints = defaultConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === when);
  return constraints.length === 0 ? [] : configuredSpreadConstraints(constraints, pod, view.workloads.of(pod));
}

function hasConstraints({ spec }: Pod): boolean {
  return spec.topologySpreadConstraints !== undefined && spec.topologySpreadConstraints.length > 0;
}

function podsOf({ selector }: SpreadConstraint, { pod }: PodInfo, view: ClusterView) {
  return view.pods.count([pod.metadata.namespace ?? ''], selector, 'without terminating');
}

/** Counts the pods that a constraint selects, by topology domain. */
class Domains {
  readonly constraint: SpreadConstraint;
  readonly #info: PodInfo;
  readonly #self: number;
  readonly #pods = new Map<string, number>();
  #fewest: number | undefined;

  constructor(constraint: SpreadConstraint, info: PodInfo) {
    this.constraint = constraint;
    this.#info = info;
    this.#self = matchesLabelRequirements(constraint.selector, info.pod.metadata.labels) ? 1 : 0;
  }

  add(node: NodeInfo, pods: number): void {
    const value = node.label(this.constraint.topologyKey);
    if (value === undefined || node.node === undefined) return;
    if (!isNodeCounted(this.constraint, this.#info.pod, node.node)) return;
    this.#pods.set(value, (this.#pods.get(value) ?? 0) + pods);
    this.#fewest = undefined;
  }

  /**
   * Returns the skew if the new pod ran on the node: the number of pods in the node's domain, minus the number in the
   * domain with the fewest pods. Undefined if the node lacks the topology key.
   */
  skewWithPod(node: NodeInfo): number | undefined {
    const value = node.label(this.constraint.topologyKey);
    if (value === undefined) return undefined;
    this.#fewest ??= this.#pods.size < this.constraint.minDomains ? 0 : Math.min(...this.#pods.values());
    return (this.#pods.get(value) ?? 0) + this.#self - this.#fewest;
  }
}

interface Soft {
  /** Nodes without the topology keys of these constraints are not scored. */
  readonly required: readonly SpreadConstraint[];
  readonly domains: readonly DomainScores[];
}

/**
 * The penalty of a constraint for each node. It grows with the number of pods in the node's domain. It is 0 for nodes
 * without a domain.
 */
interface DomainScores {
  of(node: NodeInfo): number;
}

function domainScores(
  constraint: SpreadConstraint,
  required: readonly SpreadConstraint[],
  info: PodInfo,
  nodes: readonly NodeInfo[],
  view: ClusterView,
): DomainScores {
  const { topologyKey, maxSkew } = constraint;
  const pods = podsOf(constraint, info, view);
  const tolerated = maxSkew - 1;
  if (topologyKey === hostname) {
    const weight = weightOf(nodes.length);
    return { of: (node) => (node.label(hostname) === undefined ? 0 : (pods.get(node) ?? 0) * weight + tolerated) };
  }
  const domains = new Map<string, { score: number }>();
  for (const node of nodes) {
    const value = node.label(topologyKey);
    if (value !== undefined && !domains.has(value)) domains.set(value, { score: tolerated });
  }
  if (domains.size === 0) return nowhere;
  const weight = weightOf(domains.size);
  for (const [node, count] of pods) {
    const domain = domains.get(node.label(topologyKey) ?? '');
    if (domain === undefined || node.node === undefined || !hasTopologyKeys(required, node.node)) continue;
    if (isNodeCounted(constraint, info.pod, node.node)) domain.score += count * weight;
  }
  return { of: (node) => domains.get(node.label(topologyKey) ?? '')?.score ?? 0 };
}

const nowhere: DomainScores = { of: () => 0 };

/**
 * Returns the factor by which the number of pods in a domain is multiplied. It grows with the number of domains,
 * because pods that are spread over more domains give lower numbers.
 */
function weightOf(domains: number): number {
  return Math.log(domains + 2);
}
