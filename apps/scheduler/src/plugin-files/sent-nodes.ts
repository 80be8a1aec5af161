import type { Node, Pod } from '@wherry/api';
import type { NodeInfo } from '@wherry/scheduling';
import type { NodeUpdate } from './messages.ts';

interface SentNode {
  readonly version: number;
  readonly node: Node;
  readonly pods: ReadonlyMap<string, Pod>;
}

/** Remembers which nodes and pods were sent to the thread of a plugin file, so that only changes are sent. */
export class SentNodes {
  readonly #sent = new Map<NodeInfo, SentNode>();

  /** Returns the changes that the thread needs to have current copies of the given nodes. */
  updatesFor(nodes: readonly NodeInfo[]): NodeUpdate[] {
    const updates: NodeUpdate[] = [];
    for (const info of this.#sent.keys()) {
      if (info.node !== undefined) continue;
      this.#sent.delete(info);
      updates.push({ name: info.name, isRemoved: true });
    }
    for (const info of nodes) {
      const sent = this.#sent.get(info);
      if (info.node === undefined || sent?.version === info.version) continue;
      const pods = new Map([...info.pods].map(([key, { pod }]) => [key, pod]));
      this.#sent.set(info, { version: info.version, node: info.node, pods });
      updates.push({
        name: info.name,
        node: sent?.node === info.node ? undefined : info.node,
        changedPods: [...pods].filter(([key, pod]) => sent?.pods.get(key) !== pod),
        removedPods: [...(sent?.pods.keys() ?? [])].filter((key) => !pods.has(key)),
      });
    }
    return updates;
  }
}
