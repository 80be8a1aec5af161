import { clusterService, maintenanceService } from '@wherry/store/etcd-proto';
import { EtcdClient, formatMemberId, type EtcdMember } from './etcd-client.ts';

const timeoutMs = 4_000;

export interface MemberHealth {
  id: string;
  name: string;
  endpoint: string;
  learner: boolean;
  leader?: boolean | undefined;
  /** Whether the member knows a leader. */
  hasLeader?: boolean | undefined;
  term?: number | undefined;
  /** Number of log entries that the member has not applied yet. */
  lag?: number | undefined;
  sizeBytes?: number | undefined;
  problem?: string | undefined;
}

/** Checks all members of the store. Throws an error if no member responds. */
export async function checkStore(pki: string, endpoints: readonly string[]): Promise<MemberHealth[]> {
  using etcd = new EtcdClient({ pki, endpoints, 'command-timeout': timeoutMs });
  const { members } = await etcd.call(clusterService.memberList, { linearizable: false });
  return await checkMembers(pki, members);
}

export async function checkMembers(pki: string, members: readonly EtcdMember[]): Promise<MemberHealth[]> {
  const endpoints = members.flatMap(({ clientUrls }) => clientUrls);
  using etcd = new EtcdClient({ pki, endpoints, 'command-timeout': timeoutMs });
  const answers = await Promise.all(
    members.map(async ({ id, name, clientUrls, isLearner }) => {
      const [endpoint = ''] = clientUrls;
      const known = { id: formatMemberId(id), name, endpoint, learner: isLearner };
      if (endpoint === '') return { known, problem: 'not started' };
      try {
        const status = await etcd.call(maintenanceService.status, {}, endpoint);
        if (status.header?.memberId !== id) return { known, problem: 'its host runs another store' };
        const problem = status.errors.length > 0 ? status.errors.join('; ') : undefined;
        return { known, status, leader: status.leader === id, problem };
      } catch (error) {
        return { known, problem: (error as Error).message };
      }
    }),
  );
  const last = Math.max(...answers.map(({ status }) => Number(status?.raftIndex ?? 0)));
  return answers.map(({ known, status, leader, problem }) => ({
    ...known,
    ...(status === undefined
      ? {}
      : {
          leader,
          hasLeader: status.leader !== 0,
          term: Number(status.raftTerm),
          lag: last - Number(status.raftAppliedIndex),
          sizeBytes: Number(status.dbSize),
        }),
    problem,
  }));
}
