import type { PodInfo } from './pod-info.ts';

/**
 * The nominated nodes of waiting pods (status.nominatedNodeName). A preemption has made room for each pod on its
 * nominated node.
 */
export class Nominations {
  readonly #nodes = new Map<string, string>();
  readonly #pods = new Map<string, Map<string, PodInfo>>();

  get size(): number {
    return this.#nodes.size;
  }
  nodeOf(key: string): string | undefined {
    return this.#nodes.get(key);
  }
  on(nodeName: string): Iterable<PodInfo> {
    return this.#pods.get(nodeName)?.values() ?? [];
  }

  set(info: PodInfo, nodeName: string): void {
    this.delete(info.key);
    this.#nodes.set(info.key, nodeName);
    const pods = this.#pods.get(nodeName);
    if (pods === undefined) this.#pods.set(nodeName, new Map([[info.key, info]]));
    else pods.set(info.key, info);
  }

  delete(key: string): void {
    const nodeName = this.#nodes.get(key);
    if (nodeName === undefined) return;
    this.#nodes.delete(key);
    const pods = this.#pods.get(nodeName);
    pods?.delete(key);
    if (pods?.size === 0) this.#pods.delete(nodeName);
  }
}
