import {
  getOwn,
  labelSelectorRequirements,
  matchesLabelRequirements,
  type LabelRequirement,
  type Labels,
  type LabelSelector,
} from '@wherry/apimachinery';
import type { Pod } from '../../types/core/pod.ts';
import type { PodAffinityTerm, WeightedPodAffinityTerm } from '../../types/core/scheduling.ts';

export interface AffinityTerm {
  readonly topologyKey: string;
  readonly selector: readonly LabelRequirement[];
  readonly namespaces: readonly string[];
  /** Label selector for namespaces that are used in addition to `namespaces`. */
  readonly namespaceSelector: readonly LabelRequirement[] | undefined;
  /** Weight of a preferred term. Negative for anti-affinity. */
  readonly weight: number;
}

/** A pod's affinity and anti-affinity to other pods. */
export interface PodAffinityTerms {
  readonly affinity: readonly AffinityTerm[];
  readonly antiAffinity: readonly AffinityTerm[];
  readonly preferred: readonly AffinityTerm[];
}

/** Parses the affinity and anti-affinity of a pod to other pods. Returns undefined if it has none, like most pods. */
export function podAffinityTerms(pod: Pod): PodAffinityTerms | undefined {
  const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
  if (podAffinity === undefined && podAntiAffinity === undefined) return undefined;
  const required = (terms: readonly PodAffinityTerm[] = []): AffinityTerm[] => terms.map((term) => parse(pod, term, 0));
  const preferred = (sign: 1 | -1, terms: readonly WeightedPodAffinityTerm[] = []): AffinityTerm[] =>
    terms.map(({ podAffinityTerm, weight }) => parse(pod, podAffinityTerm, sign * weight));
  return {
    affinity: required(podAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    antiAffinity: required(podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    preferred: [
      ...preferred(1, podAffinity?.preferredDuringSchedulingIgnoredDuringExecution),
      ...preferred(-1, podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution),
    ],
  };
}

function parse(pod: Pod, term: PodAffinityTerm, weight: number): AffinityTerm {
  const { topologyKey, namespaces = [], namespaceSelector, matchLabelKeys, mismatchLabelKeys } = term;
  const { labels, namespace = '' } = pod.metadata;
  const own = namespaces.length === 0 && namespaceSelector === undefined;
  return {
    topologyKey,
    selector: [
      ...podSelector(term.labelSelector, matchLabelKeys, labels),
      ...labelsOfPod(mismatchLabelKeys, 'notin', labels),
    ],
    namespaces: own ? [namespace] : namespaces,
    namespaceSelector: labelSelectorRequirements(namespaceSelector),
    weight,
  };
}

/**
 * Combines a label selector with the values that the pod itself has for `matchLabelKeys`. Without a selector, the
 * result selects no pods.
 */
export function podSelector(
  selector: LabelSelector | undefined,
  matchLabelKeys: readonly string[] | undefined,
  labels: Labels | undefined,
): readonly LabelRequirement[] {
  const requirements = labelSelectorRequirements(selector);
  if (requirements === undefined) return selectsNothing;
  return [...requirements, ...labelsOfPod(matchLabelKeys, 'in', labels)];
}

const selectsNothing: readonly LabelRequirement[] = [{ key: '', op: 'in', values: [] }];

function labelsOfPod(keys: readonly string[] = [], op: 'in' | 'notin', labels: Labels | undefined): LabelRequirement[] {
  return keys.flatMap((key) => {
    const value = getOwn(labels, key);
    return value === undefined ? [] : [{ key, op, values: [value] }];
  });
}

/** The labels of the namespaces, by name. */
export type NamespaceLabels = ReadonlyMap<string, Labels | undefined>;

export function coversNamespace(term: AffinityTerm, namespace: string, labels: NamespaceLabels): boolean {
  if (term.namespaces.includes(namespace)) return true;
  return (
    term.namespaceSelector !== undefined && matchesLabelRequirements(term.namespaceSelector, labels.get(namespace))
  );
}

export function matchesAffinityTerm(term: AffinityTerm, { metadata }: Pod, namespaces: NamespaceLabels): boolean {
  return (
    matchesLabelRequirements(term.selector, metadata.labels) &&
    coversNamespace(term, metadata.namespace ?? '', namespaces)
  );
}
