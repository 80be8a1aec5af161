import { matchesLabelRequirements, type LabelRequirement, type Labels } from '@wherry/apimachinery';
import type { PodAffinityTerms } from '@wherry/api/affinity-terms';
import type { NodeInfo } from './node-info.ts';
import type { PodInfo } from './pod-info.ts';

export type PodCountsByNode = ReadonlyMap<NodeInfo, number>;

/** Pods with the same namespace and labels. */
interface PodGroup {
  readonly key: string;
  readonly namespace: string;
  readonly labels: Labels;
  readonly terminating: boolean;
  readonly nodes: Map<NodeInfo, number>;
}
/** Pods with the same affinity terms. */
interface AffinityGroup {
  readonly key: string;
  readonly terms: PodAffinityTerms;
  readonly nodes: Map<NodeInfo, number>;
}

/**
 * Counts the pods of each node that match a selector. Pods with the same labels are one group, such as the replicas of
 * a workload. The cost of a query therefore depends on the number of workloads and nodes, not of pods.
 */
export class PlacedPods {
  readonly #groups = new Map<string, PodGroup>();
  /**
   * The pod groups by namespace, and then by label, such as `app=web`. An empty label stands for all groups of the
   * namespace.
   */
  readonly #byLabel = new Map<string, Map<string, Set<PodGroup>>>();
  readonly #affinities = new Map<string, AffinityGroup>();
  readonly #groupsOf = new Map<PodInfo, { readonly group: PodGroup; readonly affinity: AffinityGroup | undefined }>();

  get namespaces(): Iterable<string> {
    return this.#byLabel.keys();
  }
  get affinities(): Iterable<{ readonly terms: PodAffinityTerms; readonly nodes: PodCountsByNode }> {
    return this.#affinities.values();
  }
  get haveAffinities(): boolean {
    return this.#affinities.size > 0;
  }

  hasNamespace(namespace: string): boolean {
    return this.#byLabel.has(namespace);
  }

  add(info: PodInfo, node: NodeInfo): void {
    const group = this.#groupFor(info);
    const affinity = info.affinity === undefined ? undefined : this.#affinityFor(info.affinity);
    change(group.nodes, node, 1);
    if (affinity !== undefined) change(affinity.nodes, node, 1);
    this.#groupsOf.set(info, { group, affinity });
  }

  remove(info: PodInfo, node: NodeInfo): void {
    const groups = this.#groupsOf.get(info);
    if (groups === undefined) return;
    this.#groupsOf.delete(info);
    const { group, affinity } = groups;
    if (change(group.nodes, node, -1) === 0) this.#unindex(group);
    if (affinity !== undefined && change(affinity.nodes, node, -1) === 0) this.#affinities.delete(affinity.key);
  }

  /** Returns the number of matching pods by node. The result changes with the cluster, so callers must not keep it. */
  count(
    namespaces: Iterable<string>,
    selector: readonly LabelRequirement[],
    terminating: 'with terminating' | 'without terminating',
  ): PodCountsByNode {
    const found: PodCountsByNode[] = [];
    for (const namespace of namespaces) {
      for (const group of this.#candidates(namespace, selector)) {
        if (group.terminating && terminating === 'without terminating') continue;
        if (matchesLabelRequirements(selector, group.labels)) found.push(group.nodes);
      }
    }
    const [first, ...rest] = found;
    if (first === undefined) return none;
    if (rest.length === 0) return first;
    const sum = new Map(first);
    for (const nodes of rest) for (const [node, count] of nodes) sum.set(node, (sum.get(node) ?? 0) + count);
    return sum;
  }

  /** Returns the groups that can match the selector: those that have the rarest label of the selector. */
  #candidates(namespace: string, selector: readonly LabelRequirement[]): ReadonlySet<PodGroup> {
    const byLabel = this.#byLabel.get(namespace);
    let fewest = byLabel?.get('') ?? nobody;
    for (const { key, op, values } of selector) {
      if (values.length !== 1 || (op !== '=' && op !== 'in')) continue;
      const groups = byLabel?.get(`${key}=${values[0]}`) ?? nobody;
      if (groups.size < fewest.size) fewest = groups;
    }
    return fewest;
  }

  #groupFor({ pod: { metadata } }: PodInfo): PodGroup {
    const { namespace = '', labels = {}, deletionTimestamp } = metadata;
    const terminating = deletionTimestamp !== undefined;
    const key = `${namespace}/${terminating ? 'terminating' : ''}/${JSON.stringify(labels)}`;
    let group = this.#groups.get(key);
    if (group !== undefined) return group;
    group = { key, namespace, labels, terminating, nodes: new Map() };
    this.#groups.set(key, group);
    let byLabel = this.#byLabel.get(namespace);
    if (byLabel === undefined) {
      byLabel = new Map();
      this.#byLabel.set(namespace, byLabel);
    }
    for (const label of indexed(group)) {
      const groups = byLabel.get(label);
      if (groups === undefined) byLabel.set(label, new Set([group]));
      else groups.add(group);
    }
    return group;
  }

  #affinityFor(terms: PodAffinityTerms): AffinityGroup {
    const key = JSON.stringify(terms);
    let affinity = this.#affinities.get(key);
    if (affinity === undefined) {
      affinity = { key, terms, nodes: new Map() };
      this.#affinities.set(key, affinity);
    }
    return affinity;
  }

  #unindex(group: PodGroup): void {
    this.#groups.delete(group.key);
    const byLabel = this.#byLabel.get(group.namespace);
    for (const label of indexed(group)) {
      const groups = byLabel?.get(label);
      groups?.delete(group);
      if (groups?.size === 0) byLabel?.delete(label);
    }
    if (byLabel?.size === 0) this.#byLabel.delete(group.namespace);
  }
}

const none: PodCountsByNode = new Map();
const nobody: ReadonlySet<PodGroup> = new Set();

function indexed({ labels }: PodGroup): string[] {
  return ['', ...Object.entries(labels).map(([key, value]) => `${key}=${value}`)];
}

/** Adds `by` to the number of pods of a node. @returns the number of nodes that have pods */
function change(nodes: Map<NodeInfo, number>, node: NodeInfo, by: 1 | -1): number {
  const count = (nodes.get(node) ?? 0) + by;
  if (count === 0) nodes.delete(node);
  else nodes.set(node, count);
  return nodes.size;
}
