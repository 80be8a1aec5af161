import { retry } from '@wherry/basics';
import { clusterService, maintenanceService } from '@wherry/store/etcd-proto';
import { allowFirstStart, containsStore } from '@wherry/store/first-start';
import type { ControlPlane } from '../config/control-plane.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { apiserverDataFolder } from '../host/store-folders.ts';
import { EtcdClient, isMemberStarted, formatMemberId, listEtcdMembers, type EtcdMember } from './etcd-client.ts';

const timeoutMs = 60_000;
const retryMs = 200;

/** Client certificates and endpoints of the store. By default, the endpoints are on this host. */
export interface StoreAccess {
  pki: string;
  endpoints?: readonly string[];
}

/**
 * Adds an apiserver to an existing store: as a learner, which is promoted when it has caught up.
 * @param run starts the apiserver; it receives the other members as `name=peerURL`
 * @returns the result of `run`, with the ID of the member
 */
export async function runAsMember(
  access: StoreAccess,
  { paths, plane }: { paths: ClusterPaths; plane: ControlPlane },
  run: (others: string[]) => Promise<string>,
): Promise<string> {
  const folder = apiserverDataFolder(paths, plane);
  const hasData = containsStore(folder);
  const { member, others } = await joinStore(access, plane, hasData);
  if (!hasData) allowFirstStart(folder, 'existing');
  const result = await run(others);
  if (member.isLearner) await promoteStoreMember(access, member);
  return `${result}, member ${formatMemberId(member.id)}`;
}

/**
 * Returns the store member of a host that joins, and the other members as `name=peerURL`. An existing member is used
 * again only if its data is still on the host. A voting member that has lost its data must be replaced, because it no
 * longer knows its earlier votes and could contradict them.
 */
function joinStore(
  access: StoreAccess,
  { peerUrl }: Pick<ControlPlane, 'peerUrl'>,
  hasData: boolean,
): Promise<{ member: EtcdMember; others: string[] }> {
  return retryUntilAnswered(access, async (etcd) => {
    let { members } = await listEtcdMembers(etcd);
    let member = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
    if (member !== undefined && !hasData && (isMemberStarted(member) || !member.isLearner)) {
      await etcd.call(clusterService.memberRemove, { id: member.id });
      member = undefined;
    }
    if (member === undefined) {
      const answer = await etcd.call(clusterService.memberAdd, { peerUrls: [peerUrl], isLearner: true });
      ({ member, members } = answer);
      if (member === undefined) throw new Error('the store did not return the member that was added');
    }
    const { id } = member;
    const others = members.filter((other) => other.id !== id);
    return {
      member,
      others: others.flatMap(({ name, id: of, peerUrls }) =>
        peerUrls.map((url) => `${name || formatMemberId(of)}=${url}`),
      ),
    };
  });
}

/** Promotes a learner to a voting member. The store refuses this until the learner has caught up. */
async function promoteStoreMember(access: StoreAccess, { id }: EtcdMember): Promise<void> {
  await retryUntilAnswered(access, async (etcd) => {
    const { members } = await listEtcdMembers(etcd);
    // The member is already promoted if an earlier attempt succeeded without a response.
    if (!members.some((member) => member.id === id && member.isLearner)) return;
    // Only the leader can promote a member, so the request goes to all members, also to those that have just joined.
    const voters = members.filter(({ isLearner }) => !isLearner);
    const endpoints = new Set([...etcd.endpoints, ...voters.flatMap(({ clientUrls }) => clientUrls)]);
    const results = await Promise.allSettled(
      [...endpoints].map((endpoint) => etcd.call(clusterService.memberPromote, { id }, endpoint)),
    );
    if (results.some(({ status }) => status === 'fulfilled')) return;
    throw new Error(failureReasons(results));
  });
}

function failureReasons(results: readonly PromiseSettledResult<unknown>[]): string {
  const reasons = results.flatMap((one) => (one.status === 'rejected' ? [(one.reason as Error).message] : []));
  return [...new Set(reasons)].join('; ');
}

/** Describes the store: the number of its members, and the leader. */
export function describeStoreStatus(access: StoreAccess): Promise<string> {
  return retryUntilAnswered(access, async (etcd) => {
    const { members } = await listEtcdMembers(etcd);
    const { leader } = await etcd.call(maintenanceService.status, {});
    const name = members.find(({ id }) => id === leader)?.name;
    if (name === undefined) throw new Error('the store has no leader');
    return `${members.length} members, ${name} leads`;
  });
}

/** Repeats a request while the store has no leader or is overloaded. */
async function retryUntilAnswered<T>(access: StoreAccess, request: (etcd: EtcdClient) => Promise<T>): Promise<T> {
  using etcd = new EtcdClient(access);
  return await retry(() => request(etcd), { timeoutMs, intervalMs: retryMs });
}
