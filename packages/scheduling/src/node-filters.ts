import type { Namespace, Node, Pod, StatefulSet } from '@wherry/api';
import { defaultRequestsAndHostPorts, isPodTerminal } from '@wherry/api/pod-logic';
import { CycleState } from './framework/cycle-state.ts';
import type { NodeRejection, Plugin, PodRejection } from './framework/plugin.ts';
import { listedStorage, type StorageObjects } from './listed-storage.ts';
import { filterPlugins, preferenceWeights, type FilterOptions } from './plugins/filter-plugins.ts';
import { AssumedVolumes, type VolumeStorage } from './plugins/volume-binding.ts';
import { ClusterState } from './state/cluster-state.ts';
import type { NodeInfo } from './state/node-info.ts';
import { createPodInfo, type PodInfo } from './state/pod-info.ts';

/** The objects that decide where a pod can run. */
export interface Placement {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly Namespace[];
  /** Only `preferences` uses them, to spread their pods. */
  readonly statefulSets?: readonly StatefulSet[];
}

/** Returns the rejections of all filters for a node, in the scheduler's order. A node without any can run the pod. */
export type RejectionsOf = (node: Node) => NodeRejection[];

/** Filters and preferences have their defaults. The other values are for other scores and for bindings, which do not run here. */
const options: FilterOptions = {
  NodeAffinity: {},
  NodeResourcesFit: {
    ignoredResources: new Set(),
    ignoredResourceGroups: new Set(),
    scoringStrategy: { type: 'LeastAllocated', resources: [], shape: [] },
  },
  VolumeBinding: { bindTimeoutMs: 0, shape: [] },
  PodTopologySpread: { defaultConstraints: 'System' },
  InterPodAffinity: { hardPodAffinityWeight: 1, ignorePreferredTermsOfExistingPods: false },
};

/**
 * Runs the scheduler's filters on lists of objects.
 *
 * `examine`, `preferences` and `add` treat a pod as the template of a new pod: they ignore its name, node and status.
 *
 * @example
 * const rejectionsOf = new NodeFilters({ nodes, pods, namespaces }).examine(pod);
 * const suitable = nodes.filter((node) => rejectionsOf(node).length === 0);
 */
export class NodeFilters {
  readonly #state = new ClusterState();
  readonly #storage: VolumeStorage;
  readonly #plugins: readonly Plugin[];
  #newPods = 0;

  /** @param storage only its claims are examined, and the other claims of a pod are ignored */
  constructor({ nodes, pods, namespaces, statefulSets = [] }: Placement, storage: StorageObjects = {}) {
    this.#storage = listedStorage(storage);
    this.#plugins = filterPlugins(this.#storage, new AssumedVolumes(), options);
    for (const node of nodes) this.#state.setNode(node);
    for (const { metadata } of namespaces) this.#state.namespaces.set(metadata.name, metadata.labels);
    for (const set of statefulSets) this.#state.workloads.setController(set);
    for (const pod of pods)
      if (pod.spec.nodeName && !isPodTerminal(pod)) this.#state.setPod(createPodInfo(pod), pod.spec.nodeName);
  }

  /** Returns a node with its pods and the sums of their requests. @throws {Error} if it was not in the list */
  nodeInfo({ metadata: { name } }: Node): NodeInfo {
    const info = this.#state.node(name);
    if (info?.node === undefined) throw new Error(`the node ${name} is not in the list of nodes`);
    return info;
  }

  /** Prepares the filters for a pod. The result is valid until a pod is added or removed. */
  examine(pod: Pod): RejectionsOf {
    const info = this.newPodInfo(pod);
    const cycle = new CycleState();
    const prepared = new Map(this.#plugins.map((plugin) => [plugin, plugin.preFilter?.(cycle, info, this.#state)]));
    const reject = (plugin: Plugin, node: Node): PodRejection | undefined => {
      const result = prepared.get(plugin);
      if (result === 'skip') return undefined;
      if (result !== undefined && 'rejection' in result) return result.rejection;
      return plugin.filter?.(cycle, info, this.nodeInfo(node));
    };
    return (node) =>
      this.#plugins.flatMap((plugin) => {
        const rejection = reject(plugin, node);
        return rejection === undefined ? [] : { plugin: plugin.name, rejection };
      });
  }

  /** Scores nodes by the preferred affinities, the spread and the tolerations of pods. A higher score is better. */
  preferences(pods: readonly Pod[], nodes: readonly Node[]): (node: Node) => number {
    const candidates = nodes.map((node) => this.nodeInfo(node));
    const weights = new Map(Object.entries(preferenceWeights));
    const totals = new Map<Node, number>();
    for (const info of pods.map((pod) => this.newPodInfo(pod))) {
      const cycle = new CycleState();
      for (const plugin of this.#plugins) {
        const weight = weights.get(plugin.name);
        if (weight === undefined || plugin.preScore?.(cycle, info, candidates, this.#state) === 'skip') continue;
        const scores = candidates.map((node) => plugin.score?.(cycle, info, node, this.#state) ?? 0);
        plugin.normalizeScores?.(cycle, scores);
        for (const [i, node] of nodes.entries()) totals.set(node, (totals.get(node) ?? 0) + weight * (scores[i] ?? 0));
      }
    }
    return (node) => totals.get(node) ?? 0;
  }

  /** Adds a new pod to a node. @returns a function that removes it again */
  add(pod: Pod, node: Node): () => void {
    const info = this.newPodInfo(pod);
    this.#state.setPod(info, node.metadata.name);
    return () => void this.#state.removePod(info.key);
  }

  /** Calls a function while a pod of the list is removed from its node. */
  without<T>(pod: Pod, compute: () => T): T {
    const removed = this.#state.removePod(createPodInfo(pod).key);
    try {
      return compute();
    } finally {
      if (removed?.pod.spec.nodeName) this.#state.setPod(removed, removed.pod.spec.nodeName);
    }
  }

  /** Returns a pod as the filters see it, with the defaults that a template lacks. */
  newPodInfo({ metadata: { name, namespace = '', labels, ownerReferences }, spec: template }: Pod): PodInfo {
    const spec = structuredClone(template);
    delete spec.nodeName;
    defaultRequestsAndHostPorts(spec);
    // A new pod gets new claims for its ephemeral volumes.
    spec.volumes = spec.volumes?.filter(({ ephemeral, persistentVolumeClaim: source }) =>
      source ? this.#storage.claim(`${namespace}/${source.claimName}`) !== undefined : !ephemeral,
    );
    const metadata = { name, namespace, labels, ownerReferences };
    // Templates of different kinds can have the same name.
    return { ...createPodInfo({ metadata, spec }), key: `new pod ${this.#newPods++}` };
  }
}
