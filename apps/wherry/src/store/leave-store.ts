import { clusterService, kvService } from '@wherry/store/etcd-proto';
import { type Host, hostControlPlane } from '../config/host.ts';
import { EtcdClient, listEtcdMembers } from './etcd-client.ts';
import type { StoreAccess } from './join-store.ts';

export interface LeavingMember {
  /** Peer URL of this host's store member. */
  peerUrl: string;
  /** Key of the record in the store with which this host's apiserver announces its address to clients. */
  record: string;
}

export function leavingMember(host: Host): LeavingMember {
  const { peerUrl, securePort } = hostControlPlane(host);
  return { peerUrl, record: `/registry/masterleases/${host.nodeIp}:${securePort}` };
}

/**
 * Removes this host's member from the store, so that it no longer counts for the quorum. The last member is kept,
 * because it has the only copy of the data.
 * @returns `done`: description of the result; `others`: client URLs of the other members
 */
export async function leaveStore(
  access: StoreAccess,
  { peerUrl }: LeavingMember,
): Promise<{ done: string; others: string[] }> {
  using etcd = new EtcdClient(access);
  const { members } = await listEtcdMembers(etcd);
  const own = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
  const others = members.filter((member) => member !== own && !member.isLearner);
  const clientUrls = others.flatMap((member) => member.clientUrls);
  if (own === undefined) return { done: 'this host is not a member', others: clientUrls };
  if (others.length === 0) return { done: 'not changed, because this host is the last member', others: [] };
  // Another member gets the request, because a removed member may stop before it can respond.
  using remaining = new EtcdClient({ ...access, endpoints: clientUrls });
  await remaining.call(clusterService.memberRemove, { id: own.id });
  return { done: `member removed, ${others.length} remaining`, others: clientUrls };
}

/**
 * Removes this host's apiserver from the endpoints of the Service default/kubernetes immediately. Otherwise it would
 * stay there until its lease expires.
 */
export async function removeApiserverRecord(access: StoreAccess, { record }: LeavingMember): Promise<void> {
  using etcd = new EtcdClient(access);
  await etcd.call(kvService.deleteRange, { key: record });
}
