import type { NodeSamples } from './parse-samples.ts';
import { addUsageSample, usageBetweenSamples, type SamplePair, type MeasuredUsage } from './usage.ts';

export interface ContainerUsage extends MeasuredUsage {
  readonly name: string;
}

interface NodeEntry {
  readonly node: SamplePair | undefined;
  readonly pods: ReadonlyMap<string, ReadonlyMap<string, SamplePair>>;
  readonly storedAtMs: number;
}

/** Number of scrape intervals for which the last values are served while a kubelet does not respond. */
const maxMissed = 3;

/** The samples of all nodes and pods. The times that callers pass are from a monotonic clock. */
export class UsageStore {
  readonly #resolutionMs: number;
  readonly #nodes = new Map<string, NodeEntry>();
  /** The node that last reported a pod. While a pod is being replaced, two nodes may report one with the same name. */
  readonly #nodeOfPod = new Map<string, string>();

  constructor(resolutionMs: number) {
    this.#resolutionMs = resolutionMs;
  }

  add(name: string, samples: NodeSamples, nowMs: number): void {
    // Outdated samples would give the average since the last response of the kubelet.
    const old = this.#currentEntry(name, nowMs);
    const pods = new Map<string, ReadonlyMap<string, SamplePair>>();
    for (const [key, containers] of samples.pods) {
      const known = old?.pods.get(key);
      const pairs = new Map<string, SamplePair>();
      for (const [container, sample] of containers)
        pairs.set(container, addUsageSample(known?.get(container), sample, this.#resolutionMs));
      pods.set(key, pairs);
      this.#nodeOfPod.set(key, name);
    }
    const node = samples.node && addUsageSample(old?.node, samples.node, this.#resolutionMs);
    this.#forgetPods(name, pods);
    this.#nodes.set(name, { node, pods, storedAtMs: nowMs });
  }

  remove(name: string): void {
    this.#forgetPods(name, new Map());
    this.#nodes.delete(name);
  }

  #forgetPods(name: string, current: ReadonlyMap<string, unknown>): void {
    for (const key of this.#nodes.get(name)?.pods.keys() ?? [])
      if (!current.has(key) && this.#nodeOfPod.get(key) === name) this.#nodeOfPod.delete(key);
  }

  /**
   * Returns the usage of a node. Undefined until there are two samples, and if its kubelet has not responded for some
   * time.
   */
  nodeUsage(name: string, nowMs: number): MeasuredUsage | undefined {
    const pair = this.#currentEntry(name, nowMs)?.node;
    return pair && usageBetweenSamples(pair);
  }

  /**
   * Returns the usage of a pod's containers. Undefined until all of them have two samples, because the sum would
   * otherwise be too small.
   */
  podUsage(key: string, nowMs: number): ContainerUsage[] | undefined {
    const name = this.#nodeOfPod.get(key);
    const pairs = name === undefined ? undefined : this.#currentEntry(name, nowMs)?.pods.get(key);
    if (pairs === undefined) return undefined;
    const containers: ContainerUsage[] = [];
    for (const [container, pair] of pairs) {
      const usage = usageBetweenSamples(pair);
      if (usage === undefined) return undefined;
      containers.push({ name: container, ...usage });
    }
    return containers;
  }

  #currentEntry(name: string, nowMs: number): NodeEntry | undefined {
    const entry = this.#nodes.get(name);
    return entry !== undefined && nowMs - entry.storedAtMs <= maxMissed * this.#resolutionMs ? entry : undefined;
  }

  /** Whether there is usage for at least one node and one pod. */
  hasUsage(nowMs: number): boolean {
    const hasNode = this.#nodes.keys().some((name) => this.nodeUsage(name, nowMs) !== undefined);
    return hasNode && this.#nodeOfPod.keys().some((key) => this.podUsage(key, nowMs) !== undefined);
  }

  /** Returns the numbers of nodes and containers with usage. */
  counts(): { nodes: number; containers: number } {
    let nodes = 0;
    let containers = 0;
    for (const { node, pods } of this.#nodes.values()) {
      if (node?.previous !== undefined) nodes++;
      for (const pairs of pods.values())
        for (const { previous } of pairs.values()) if (previous !== undefined) containers++;
    }
    return { nodes, containers };
  }
}
