import type { Node, Pod, PodDisruptionBudget } from '@wherry/api';
import type { NamespaceLabels } from '@wherry/api/affinity-terms';
import { NodeInfo } from './node-info.ts';
import { Nominations } from './nominations.ts';
import { PlacedPods } from './placed-pods.ts';
import type { PodInfo } from './pod-info.ts';
import { WorkloadSelectors } from './workload-selectors.ts';

/**
 * The state of the cluster that plugins can read. Unlike upstream's scheduler, this one needs no snapshot of the state,
 * because it schedules each pod synchronously, so that nothing can change in the meantime.
 */
export interface ClusterView {
  /** The nodes in the order in which they were added. */
  readonly nodes: readonly NodeInfo[];
  node(name: string): NodeInfo | undefined;
  /** Returns the number of nodes that have an image. */
  imageNodes(name: string): number;
  /** Whether a pod is bound to a node or assumed to be. */
  isPlaced(key: string): boolean;
  readonly pods: Omit<PlacedPods, 'add' | 'remove'>;
  readonly nominations: Omit<Nominations, 'set' | 'delete'>;
  readonly workloads: Pick<WorkloadSelectors, 'of'>;
  readonly namespaces: NamespaceLabels;
  readonly disruptionBudgets: ReadonlyMap<string, PodDisruptionBudget>;
}

/**
 * The nodes and their pods: those that are bound, and assumed ones, whose binding the apiserver has not confirmed yet.
 * Updates take constant time, independent of the size of the cluster.
 */
export class ClusterState implements ClusterView {
  readonly pods = new PlacedPods();
  readonly nominations = new Nominations();
  readonly workloads = new WorkloadSelectors();
  readonly namespaces = new Map<string, Record<string, string> | undefined>();
  readonly disruptionBudgets = new Map<string, PodDisruptionBudget>();
  readonly #nodes: NodeInfo[] = [];
  readonly #byName = new Map<string, NodeInfo>();
  readonly #places = new Map<string, { readonly node: string; readonly uid: string; readonly assumed: boolean }>();
  readonly #imageNodes = new Map<string, number>();

  get nodes(): readonly NodeInfo[] {
    return this.#nodes;
  }
  node(name: string): NodeInfo | undefined {
    return this.#byName.get(name);
  }
  imageNodes(name: string): number {
    return this.#imageNodes.get(name) ?? 0;
  }
  get assumedCount(): number {
    let count = 0;
    for (const place of this.#places.values()) if (place.assumed) count++;
    return count;
  }

  setNode(node: Node): NodeInfo {
    const info = this.#ensure(node.metadata.name);
    if (info.node === undefined) this.#nodes.push(info);
    this.#countImages(info, -1);
    info.setNode(node);
    this.#countImages(info, 1);
    return info;
  }

  removeNode(name: string): NodeInfo | undefined {
    const info = this.#byName.get(name);
    if (info?.node === undefined) return undefined;
    this.#countImages(info, -1);
    info.setNode(undefined);
    this.#nodes.splice(this.#nodes.indexOf(info), 1);
    this.#dropIfEmpty(info);
    return info;
  }

  /** Adds a bound pod. If the pod was assumed, this confirms or corrects its node. */
  setPod(info: PodInfo, nodeName: string): void {
    this.#place(info, nodeName, false);
  }

  /** Replaces the object of a pod of which only the status has changed. */
  setPodStatus(key: string, pod: Pod): void {
    this.#byName.get(this.#places.get(key)?.node ?? '')?.setPodStatus(key, pod);
  }

  /** Adds a pod before its binding is written. @throws {Error} if the pod already has a node */
  assume(info: PodInfo, nodeName: string): void {
    if (this.#places.has(info.key)) throw new Error(`pod ${info.key} is already on a node`);
    this.#place(info, nodeName, true);
  }

  /** Removes an assumed pod after its binding has failed. A pod that the apiserver has confirmed stays. */
  forget(info: PodInfo): void {
    const place = this.#places.get(info.key);
    if (place?.assumed === true && place.uid === info.uid) this.removePod(info.key);
  }

  isAssumed(key: string): boolean {
    return this.#places.get(key)?.assumed === true;
  }
  isPlaced(key: string): boolean {
    return this.#places.has(key);
  }

  removePod(key: string): PodInfo | undefined {
    const place = this.#places.get(key);
    if (place === undefined) return undefined;
    this.#places.delete(key);
    const node = this.#byName.get(place.node);
    const info = node?.removePod(key);
    if (node === undefined || info === undefined) return undefined;
    this.pods.remove(info, node);
    this.#dropIfEmpty(node);
    return info;
  }

  #place(info: PodInfo, nodeName: string, assumed: boolean): void {
    this.removePod(info.key);
    const node = this.#ensure(nodeName);
    node.addPod(info);
    this.pods.add(info, node);
    this.#places.set(info.key, { node: nodeName, uid: info.uid, assumed });
  }

  #ensure(name: string): NodeInfo {
    let info = this.#byName.get(name);
    if (info === undefined) {
      info = new NodeInfo(name);
      this.#byName.set(name, info);
    }
    return info;
  }

  #dropIfEmpty(info: NodeInfo): void {
    if (info.node === undefined && info.pods.size === 0) this.#byName.delete(info.name);
  }

  #countImages(info: NodeInfo, sign: 1 | -1): void {
    for (const name of info.imageBytes.keys()) {
      const count = this.imageNodes(name) + sign;
      if (count > 0) this.#imageNodes.set(name, count);
      else this.#imageNodes.delete(name);
    }
  }
}
