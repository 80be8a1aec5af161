import { string } from '@wherry/command-line';
import {
  clusterService,
  type DecodedMessage,
  type member,
  type memberListResponse,
  type EtcdId,
} from '@wherry/store/etcd-proto';
import { EtcdClient } from './etcd-client.ts';

export type EtcdMember = DecodedMessage<typeof member>;

export async function listEtcdMembers(etcd: EtcdClient): Promise<DecodedMessage<typeof memberListResponse>> {
  return etcd.call(clusterService.memberList, { linearizable: true });
}

/** Returns whether a member has started. Until then it has no name and no client URLs. */
export const isMemberStarted = (found: EtcdMember): boolean => found.name !== '';

/** Formats a member ID like etcdctl, in hexadecimal. */
export function formatMemberId(id: EtcdId): string {
  return BigInt.asUintN(64, BigInt(id)).toString(16);
}
