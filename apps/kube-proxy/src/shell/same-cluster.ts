import { readyCondition, type Node } from '@wherry/api';
import type { KubeList, StoreIdentity } from '@wherry/apimachinery';
import {
  type AskOtherServers,
  readClusterUid,
  readMetadata,
  readStoreIdentity,
  type ServerReader,
} from '@wherry/client';

/**
 * Returns a check of new connections that keeps kube-proxy in its cluster, so that a control plane with an empty store
 * cannot take the rules of all Services away. The kubelet decides where the node belongs: kube-proxy follows it to a
 * cluster that has the Node object. If the cluster is split, it uses the store to which the kubelet reports.
 */
export function requireSameCluster(
  nodeName: string,
): (get: ServerReader, server: string, askOthers: AskOtherServers) => Promise<void> {
  let ownCluster: string | undefined;
  let ownStore: string | undefined;
  return async (get, _server, askOthers) => {
    const [cluster, store] = await Promise.all([readClusterUid(get), readStoreIdentity(get)]);
    if (
      ownCluster !== undefined &&
      cluster !== ownCluster &&
      (await readMetadata(get, '/api/v1/nodes', nodeName)) === undefined
    )
      throw new Error('the apiserver belongs to another cluster, so the rules stay as they are');
    if (store !== undefined && store.id !== ownStore) {
      const report = await readReport(get, nodeName, store);
      const others = await askOthers(async (other) => {
        const otherStore = await readStoreIdentity(other);
        if (otherStore?.hasLeader !== true || otherStore.id === store.id) return false;
        return isBetter(await readReport(other, nodeName, otherStore), report);
      });
      if (others.includes(true) || (ownStore !== undefined && !report.isCurrent))
        throw new Error('the kubelet does not use the store of this apiserver, so the rules stay as they are');
      ownStore = store.id;
    }
    ownCluster = cluster ?? ownCluster;
  };
}

/** The last report of the kubelet in one store. */
interface Report {
  readonly atMs: number;
  readonly isCurrent: boolean;
  readonly storeAgeMs: number;
}

async function readReport(get: ServerReader, nodeName: string, store: StoreIdentity): Promise<Report> {
  const query = { fieldSelector: `metadata.name=${nodeName}`, resourceVersion: '0' };
  const [node] = (await get<KubeList<Node>>('/api/v1/nodes', query)).items;
  const ready = readyCondition(node);
  return {
    atMs: Date.parse(ready?.lastHeartbeatTime ?? '') || 0,
    isCurrent: ready !== undefined && ready.status !== 'Unknown',
    storeAgeMs: store.ageMs,
  };
}

/** A recent backup has the same report as the store from which it was made. */
function isBetter(report: Report, than: Report): boolean {
  return report.atMs === than.atMs ? report.storeAgeMs > than.storeAgeMs : report.atMs > than.atMs;
}
