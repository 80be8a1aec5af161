import { setTimeout as sleep } from 'node:timers/promises';
import { clusterIdOf, memberIdOf } from '../core/cluster.ts';
import type { State } from '../core/state.ts';
import type { Member } from '../interface/etcd-store.ts';
import { StorageError } from '../interface/storage.ts';
import type { InitialState } from './member.ts';
import type { ClusterOptions, StoreOptions } from './options.ts';

export interface MemberIdentity {
  id: number;
  initialState: InitialState;
}

/** The identity of a store with a single member. */
const singleMember = { token: 'wherry', peerUrls: ['http://localhost:2380'] };
/** The number of attempts to ask other members. A joining member may start before them. */
const attempts = 60;
const retryMs = 500;

/** Determines the id of this member, and the initial state for an empty data directory. Rejects with StorageError. */
export async function identifyMember(
  state: State,
  { name = 'default', clientUrls = [], cluster }: StoreOptions,
): Promise<MemberIdentity> {
  if (state.members.length > 0) return identifyExisting(state, name, cluster);
  if (cluster === undefined) {
    const id = memberIdOf(singleMember.peerUrls, singleMember.token);
    const members = [{ id, name, peerUrls: singleMember.peerUrls, clientUrls, isLearner: false }];
    return { id, initialState: { type: 'new', clusterId: clusterIdOf([id], singleMember.token), members } };
  }
  return cluster.initialClusterState === 'new' ? identifyNew(name, cluster) : identifyJoining(name, cluster);
}

/** Finds this member in the member list of an existing data directory. The list takes precedence over the options. */
async function identifyExisting(
  { clusterId, members }: State,
  name: string,
  cluster: ClusterOptions | undefined,
): Promise<MemberIdentity> {
  const initialState: InitialState = { type: 'new', clusterId, members };
  if (cluster === undefined) {
    const [only] = members;
    if (only !== undefined && members.length === 1) return { id: only.id, initialState };
    throw clusterError(
      `it belongs to a cluster of ${members.length} members, but this member was started without a cluster`,
    );
  }
  const peerUrls = ownUrls(name, cluster);
  const own = findByUrls(members, peerUrls);
  if (own !== undefined) return { id: own.id, initialState };
  const named = members.find((member) => member.name === name);
  if (named !== undefined && (await hasMoved(named, members, peerUrls, cluster))) return { id: named.id, initialState };
  const known = members.map((member) => `${member.name} at ${member.peerUrls.join(',')}`).join('; ');
  throw clusterError(`none of its members has the URL ${peerUrls.join(',')}: ${known}`);
}

/**
 * Whether a member may start with URLs that its data directory does not know yet. Another member must confirm them,
 * because a copy of the directory on a second host would otherwise vote under the same id.
 */
async function hasMoved(
  { id }: Member,
  members: readonly Member[],
  peerUrls: readonly string[],
  { peerTls }: ClusterOptions,
): Promise<boolean> {
  const others = members.filter((member) => member.id !== id).flatMap((member) => member.peerUrls);
  if (others.length === 0) return true;
  const answers = await Promise.allSettled(others.map((url) => askMember(url, peerTls)));
  return answers.some((one) => one.status === 'fulfilled' && findByUrls(one.value.members, peerUrls)?.id === id);
}

async function askMember(url: string, peerTls: ClusterOptions['peerTls']): Promise<Omit<InitialState, 'type'>> {
  const { fetchMembers } = await import('@wherry/raft/transport');
  return JSON.parse(String(Buffer.from(await fetchMembers(url, peerTls)))) as Omit<InitialState, 'type'>;
}

function identifyNew(name: string, cluster: ClusterOptions): MemberIdentity {
  const { initialCluster, initialClusterToken: token } = cluster;
  const members = Object.entries(initialCluster)
    .map(([each, peerUrls]) => {
      return { id: memberIdOf(peerUrls, token), name: each, peerUrls, clientUrls: [], isLearner: false };
    })
    .sort((a, b) => a.id - b.id);
  const ids = members.map(({ id }) => id);
  const id = memberIdOf(ownUrls(name, cluster), token);
  return { id, initialState: { type: 'new', clusterId: clusterIdOf(ids, token), members } };
}

/** Asks the existing members for the id of this one. They know it, because a member must be added before it starts. */
async function identifyJoining(name: string, cluster: ClusterOptions): Promise<MemberIdentity> {
  const peerUrls = ownUrls(name, cluster);
  const others = Object.values(cluster.initialCluster)
    .flat()
    .filter((url) => !peerUrls.includes(url));
  let problem: Error = clusterError('the initial cluster has no other member');
  for (let i = 0; i < attempts; i++) {
    for (const url of others) {
      try {
        const response = await askMember(url, cluster.peerTls);
        const own = findByUrls(response.members, peerUrls);
        if (own !== undefined) return { id: own.id, initialState: { ...response, type: 'join' } };
        problem = clusterError(`the cluster of ${url} has no member with the URL ${peerUrls.join(',')}: add it first`);
      } catch (error) {
        problem = new StorageError('unavailable', `cannot get the member list: ${(error as Error).message}`, {
          cause: error,
        });
      }
    }
    await sleep(retryMs);
  }
  throw problem;
}

function ownUrls(name: string, { initialCluster }: ClusterOptions): string[] {
  const urls = initialCluster[name];
  if (urls === undefined) throw clusterError(`the initial cluster does not contain the member "${name}"`);
  return urls;
}

function findByUrls(members: readonly Member[], peerUrls: readonly string[]): Member | undefined {
  return members.find((member) => member.peerUrls.some((url) => peerUrls.includes(url)));
}

function clusterError(why: string): StorageError {
  return new StorageError('cluster', `the data directory cannot be used: ${why}`);
}
