import { matchesLabelRequirements } from '@wherry/apimachinery';
import { coversNamespace, matchesAffinityTerm, type AffinityTerm } from '@wherry/api/affinity-terms';
import type { ClusterView } from '../../state/cluster-state.ts';
import { createStateKey, type CycleState } from '../../framework/cycle-state.ts';
import { TopologyDomainCounts } from './domain-counts.ts';
import type { PodCountsByNode } from '../../state/placed-pods.ts';
import { maxNodeScore, type Plugin, type PodRejection, type PreFilterResult } from '../../framework/plugin.ts';
import type { PodInfo } from '../../state/pod-info.ts';
import type { ClusterEvent } from '../../framework/cluster-event.ts';
import type { NodeInfo } from '../../state/node-info.ts';

const affinityRejection: PodRejection = { unresolvable: true, reasons: ["node(s) didn't match pod affinity rules"] };
const antiAffinityRejection: PodRejection = {
  unresolvable: false,
  reasons: ["node(s) didn't match pod anti-affinity rules"],
};
const existingRejection: PodRejection = {
  unresolvable: false,
  reasons: ["node(s) didn't satisfy existing pods anti-affinity rules"],
};

interface Hard {
  readonly view: ClusterView;
  /** For each topology domain, the number of pods that match all affinity terms of the new pod. */
  readonly wanted: TopologyDomainCounts;
  /** For each topology domain, the number of pods that match an anti-affinity term of the new pod. */
  readonly unwanted: TopologyDomainCounts;
  /** For each topology domain, the number of existing pods with an anti-affinity term that matches the new pod. */
  readonly unwelcoming: TopologyDomainCounts;
}
const hardState = createStateKey<Hard>('InterPodAffinity');
const softState = createStateKey<TopologyDomainCounts>('InterPodAffinity');

export interface InterPodAffinityOptions {
  /** Weight of the required affinity of existing pods to the new pod when scoring nodes. */
  readonly hardPodAffinityWeight: number;
  /** Whether to ignore the affinity of existing pods in scores, unless the new pod has a preferred affinity itself. */
  readonly ignorePreferredTermsOfExistingPods: boolean;
}

/**
 * Applies affinity and anti-affinity between pods, both that of the new pod to existing pods and that of existing pods
 * to the new pod.
 */
export function interPodAffinity(options: InterPodAffinityOptions): Plugin {
  return {
    name: 'InterPodAffinity',
    needsPreFilter: true,
    needsPreScore: true,
    preFilter,
    countPod,
    filter,
    preScore: (cycle, info, _nodes, view) => preScore(options, cycle, info, view),
    score: (cycle, _info, node) => cycle.read(softState)?.sum(node) ?? 0,
    normalizeScores,
    followsPlacements: true,
    mayHelp,
  };
}

/** Counts the matching pods of each topology domain once, so that Filter only looks up the domains of its node. */
function preFilter(cycle: CycleState, info: PodInfo, view: ClusterView): PreFilterResult | undefined {
  const { affinity = [], antiAffinity = [] } = info.affinity ?? {};
  const hard: Hard = {
    view,
    wanted: new TopologyDomainCounts(),
    unwanted: new TopologyDomainCounts(),
    unwelcoming: new TopologyDomainCounts(),
  };
  for (const { terms, nodes } of view.pods.affinities) {
    for (const term of terms.antiAffinity) {
      if (matchesAffinityTerm(term, info.pod, view.namespaces)) hard.unwelcoming.addAll(term.topologyKey, nodes);
    }
  }
  if (affinity.length === 0 && antiAffinity.length === 0 && hard.unwelcoming.isEmpty) return 'skip';
  if (affinity.length > 0) {
    const pods = podsOfAll(affinity, view);
    for (const { topologyKey } of affinity) hard.wanted.addAll(topologyKey, pods);
  }
  for (const term of antiAffinity) hard.unwanted.addAll(term.topologyKey, podsOfAll([term], view));
  cycle.write(hardState, hard);
  return undefined;
}

function countPod(cycle: CycleState, info: PodInfo, other: PodInfo, node: NodeInfo, by: 1 | -1): void {
  const hard = cycle.read(hardState);
  if (hard === undefined) return;
  const { namespaces } = hard.view;
  for (const term of other.affinity?.antiAffinity ?? []) {
    if (matchesAffinityTerm(term, info.pod, namespaces)) hard.unwelcoming.add(term.topologyKey, node, by);
  }
  const { affinity = [], antiAffinity = [] } = info.affinity ?? {};
  if (affinity.every((term) => matchesAffinityTerm(term, other.pod, namespaces))) {
    for (const { topologyKey } of affinity) hard.wanted.add(topologyKey, node, by);
  }
  for (const term of antiAffinity) {
    if (matchesAffinityTerm(term, other.pod, namespaces)) hard.unwanted.add(term.topologyKey, node, by);
  }
}

function filter(cycle: CycleState, info: PodInfo, node: NodeInfo): PodRejection | undefined {
  const { view, wanted, unwanted, unwelcoming } = cycle.read(hardState) as Hard;
  const affinity = info.affinity?.affinity ?? [];
  if (affinity.some(({ topologyKey }) => node.label(topologyKey) === undefined)) return affinityRejection;
  if (affinity.some(({ topologyKey }) => wanted.of(topologyKey, node) === 0)) {
    // The first pod of a group whose pods have affinity to each other can use any node.
    const isFirst = wanted.isEmpty && affinity.every((term) => matchesAffinityTerm(term, info.pod, view.namespaces));
    if (!isFirst) return affinityRejection;
  }
  if (unwanted.sum(node) > 0) return antiAffinityRejection;
  return unwelcoming.sum(node) > 0 ? existingRejection : undefined;
}

/** Sums the weights of the matching terms for each topology domain: the new pod's terms, then those of existing pods. */
function preScore(
  options: InterPodAffinityOptions,
  cycle: CycleState,
  info: PodInfo,
  view: ClusterView,
): 'skip' | undefined {
  const { hardPodAffinityWeight, ignorePreferredTermsOfExistingPods } = options;
  if (ignorePreferredTermsOfExistingPods && (info.affinity?.preferred ?? []).length === 0) return 'skip';
  const weights = new TopologyDomainCounts();
  for (const term of info.affinity?.preferred ?? []) {
    weights.addAll(term.topologyKey, podsOfAll([term], view), term.weight);
  }
  for (const { terms, nodes } of view.pods.affinities) {
    const add = (term: AffinityTerm, weight: number): void => {
      if (matchesAffinityTerm(term, info.pod, view.namespaces)) weights.addAll(term.topologyKey, nodes, weight);
    };
    for (const term of terms.preferred) add(term, term.weight);
    if (hardPodAffinityWeight > 0) for (const term of terms.affinity) add(term, hardPodAffinityWeight);
  }
  if (weights.isEmpty) return 'skip';
  cycle.write(softState, weights);
  return undefined;
}

function normalizeScores(_cycle: CycleState, scores: number[]): void {
  const max = scores.reduce((a, b) => Math.max(a, b));
  const min = scores.reduce((a, b) => Math.min(a, b));
  for (const [i, score] of scores.entries()) {
    scores[i] = max === min ? 0 : Math.trunc((maxNodeScore * (score - min)) / (max - min));
  }
}

function mayHelp(event: ClusterEvent, info: PodInfo): boolean {
  const { affinity = [], antiAffinity = [] } = info.affinity ?? {};
  switch (event.type) {
    case 'storage-changed':
      return false;
    case 'node-added':
      return affinity.every(({ topologyKey }) => event.node.label(topologyKey) !== undefined);
    case 'node-updated':
      return event.changes.has('labels');
    // The pods of the node no longer count in their topology domains.
    case 'node-removed':
      return event.node.pods.size > 0;
    case 'pod-placed':
      return affinity.length > 0 && affinity.every((term) => maySelect(term, event.placed));
    case 'pod-terminating':
      return false;
    case 'pod-freed':
      return (
        antiAffinity.some((term) => maySelect(term, event.freed)) ||
        (event.freed.affinity?.antiAffinity ?? []).some((term) => maySelect(term, info)) ||
        // The pod may now be the first of its group.
        (affinity.length > 0 && affinity.every((term) => maySelect(term, event.freed) && maySelect(term, info)))
      );
  }
}

/**
 * Whether a term may match a pod. The labels of namespaces are not known here, so a namespaceSelector is assumed to
 * match.
 */
function maySelect({ selector, namespaces, namespaceSelector }: AffinityTerm, { pod: { metadata } }: PodInfo): boolean {
  if (namespaceSelector === undefined && !namespaces.includes(metadata.namespace ?? '')) return false;
  return matchesLabelRequirements(selector, metadata.labels);
}

/** Returns, for each node, the number of pods that match all terms. */
function podsOfAll(terms: readonly AffinityTerm[], view: ClusterView): PodCountsByNode {
  const { namespaces } = view;
  const named = terms.find(({ namespaceSelector }) => namespaceSelector === undefined)?.namespaces;
  // A term can name any number of namespaces, but only those with pods matter.
  const covered = [...new Set(named ?? view.pods.namespaces)].filter(
    (name) => view.pods.hasNamespace(name) && terms.every((term) => coversNamespace(term, name, namespaces)),
  );
  const selector = terms.flatMap((term) => term.selector);
  return view.pods.count(covered, selector, 'with terminating');
}
