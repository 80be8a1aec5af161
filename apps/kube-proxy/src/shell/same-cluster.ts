import { readClusterUid, readMetadata, type ServerReader } from '@wherry/client';

/**
 * Returns a check of new connections that keeps kube-proxy in its cluster, so that a control plane with an empty store
 * cannot take the rules of all Services away. The kubelet decides where the node belongs: kube-proxy follows it to a
 * cluster that has the Node object.
 */
export function requireSameCluster(nodeName: string): (get: ServerReader) => Promise<void> {
  let own: string | undefined;
  return async (get) => {
    const found = await readClusterUid(get);
    if (own !== undefined && found !== own && (await readMetadata(get, '/api/v1/nodes', nodeName)) === undefined)
      throw new Error('the apiserver belongs to another cluster, so the rules stay as they are');
    own = found ?? own;
  };
}
