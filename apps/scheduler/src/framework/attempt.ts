import type {
  ClusterView,
  CycleState,
  NodeInfo,
  NodeRejection,
  Plugin,
  PodInfo,
  SchedulingAttempt,
} from '@wherry/scheduling';

/** Runs the Filter plugins for one pod, on current nodes or on copies with hypothetical changes. */
export class FilterAttempt implements SchedulingAttempt {
  readonly info: PodInfo;
  readonly view: ClusterView;
  readonly #cycle: CycleState;
  readonly #filters: readonly Plugin[];

  constructor(info: PodInfo, view: ClusterView, cycle: CycleState, filters: readonly Plugin[]) {
    this.info = info;
    this.view = view;
    this.#cycle = cycle;
    this.#filters = filters;
  }

  /**
   * Returns the reason why the pod cannot use the node, or undefined if it can. Other pods that are nominated to the
   * node may or may not be scheduled there. The pod must therefore fit with and without those of the same or a higher
   * priority.
   */
  reject(node: NodeInfo): NodeRejection | undefined {
    const rejected = this.view.nominations.size === 0 ? undefined : this.#rejectWithNominated(node);
    return rejected ?? this.#runFilters(node);
  }

  addPod(other: PodInfo, node: NodeInfo): void {
    node.addPod(other);
    for (const plugin of this.#filters) plugin.countPod?.(this.#cycle, this.info, other, node, 1);
  }
  removePod(other: PodInfo, node: NodeInfo): void {
    node.removePod(other.key);
    for (const plugin of this.#filters) plugin.countPod?.(this.#cycle, this.info, other, node, -1);
  }

  #rejectWithNominated(node: NodeInfo): NodeRejection | undefined {
    const nominated = [...this.view.nominations.on(node.name)].filter(
      ({ key, priority }) => priority >= this.info.priority && key !== this.info.key && !this.view.isPlaced(key),
    );
    if (nominated.length === 0) return undefined;
    const copy = node.copy();
    for (const other of nominated) this.addPod(other, copy);
    const rejected = this.#runFilters(copy);
    for (const other of nominated) this.removePod(other, copy);
    return rejected;
  }

  /** Returns the first rejection. Later plugins do not run. */
  #runFilters(node: NodeInfo): NodeRejection | undefined {
    for (const plugin of this.#filters) {
      const rejection = plugin.filter?.(this.#cycle, this.info, node);
      if (rejection !== undefined) return { plugin: plugin.name, rejection };
    }
    return undefined;
  }
}
