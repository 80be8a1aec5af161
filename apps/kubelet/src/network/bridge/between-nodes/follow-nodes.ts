import { deepEqual, isForbidden } from '@wherry/apimachinery';
import { nodes, type Node } from '@wherry/api';
import { Informer, type RestClient } from '@wherry/client';
import { NodeNetwork, type NodeNetworkOptions } from './node-network.ts';
import { isReadyControlPlane, toPeer, trimNodeForNetwork } from './peer.ts';

export interface FollowNodesOptions extends Omit<NodeNetworkOptions, 'nodes' | 'annotate'> {
  readonly client: RestClient;
  /**
   * Informer for this node's own Node object. A kubelet may always read it, but needs an extra permission to list all
   * nodes.
   */
  readonly ownNode: Pick<Informer<Node>, 'store'>;
}

/** Creates the routes to the pods of other nodes. The returned function `run` updates the routes when nodes change. */
export async function followNodes(
  options: FollowNodesOptions,
): Promise<{ readonly network: NodeNetwork; run(signal: AbortSignal): Promise<void> }> {
  const { client, nodeName, backend, ownNode } = options;
  const allNodes = new Informer(client, nodes, {
    transform: trimNodeForNetwork,
    onError: (error) => {
      if (isForbidden(error)) network.listingForbidden(error);
    },
  });
  const network = await NodeNetwork.open({
    ...options,
    nodes: () => {
      if (backend === 'none') return ownNode.store.list();
      return allNodes.hasSynced ? allNodes.store.list() : undefined;
    },
    async annotate(annotations) {
      await client.resource(nodes).patch(nodeName, { metadata: { annotations } }, { type: 'merge' });
    },
  });
  allNodes.addHandler({
    onAdd: () => network.wake(),
    onUpdate: (old, node) => {
      if (!isSamePeer(old, node)) network.wake();
    },
    onDelete: () => network.wake(),
  });
  return {
    network,
    async run(signal) {
      await Promise.all([network.run(signal), ...(backend === 'none' ? [] : [allNodes.run(signal)])]);
    },
  };
}

/** Reports whether two versions of a Node have the same network settings. Heartbeats change only other fields. */
function isSamePeer(a: Node, b: Node): boolean {
  const peers = (node: Node): unknown => [
    toPeer(node, 4),
    toPeer(node, 6),
    node.metadata.labels,
    isReadyControlPlane(node),
  ];
  return deepEqual(peers(a), peers(b)) && deepEqual(a.metadata.annotations, b.metadata.annotations);
}
