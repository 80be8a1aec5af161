import type { NodeInfo } from '../../state/node-info.ts';
import type { PodCountsByNode } from '../../state/placed-pods.ts';

/**
 * Numbers that are summed up by topology domain, such as the pods in each zone. All nodes with the same value for a
 * topology key are in one domain.
 */
export class TopologyDomainCounts {
  readonly #byKey = new Map<string, Map<string, number>>();

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  add(topologyKey: string, node: NodeInfo, amount: number): void {
    const value = node.label(topologyKey);
    if (value === undefined) return;
    let domains = this.#byKey.get(topologyKey);
    if (domains === undefined) {
      domains = new Map();
      this.#byKey.set(topologyKey, domains);
    }
    const sum = (domains.get(value) ?? 0) + amount;
    if (sum !== 0) domains.set(value, sum);
    else if (domains.delete(value) && domains.size === 0) this.#byKey.delete(topologyKey);
  }

  addAll(topologyKey: string, nodes: PodCountsByNode, weight = 1): void {
    for (const [node, count] of nodes) this.add(topologyKey, node, count * weight);
  }

  of(topologyKey: string, node: NodeInfo): number {
    return this.#byKey.get(topologyKey)?.get(node.label(topologyKey) ?? '') ?? 0;
  }

  /** Returns the sum for all domains that contain the node. */
  sum(node: NodeInfo): number {
    let sum = 0;
    for (const key of this.#byKey.keys()) sum += this.of(key, node);
    return sum;
  }
}
