import { announcedAddress } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { readKubeletStore } from '../../host/files/kubelet-store.ts';
import { readJoinedHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { hasHadStore } from '../../host/store-folders.ts';
import type { MemberHealth } from '../../store/check-store.ts';
import { livingMajorityProblem, lostMajorityProblem } from '../../store/majority.ts';
import { missingMemberProblem, missingStoreProblem } from '../../store/missing-store.ts';
import { type KnownStore, splitProblem } from '../../store/split/split-problem.ts';
import type { Survey } from '../../store/split/survey.ts';
import type { NodeHealth } from './check-leaders-and-nodes.ts';

interface OutageFacts {
  /** Whether an apiserver is ready. */
  isServed: boolean;
  /** Undefined if no member of the store has answered. */
  members: readonly MemberHealth[] | undefined;
  nodes: readonly NodeHealth[];
  /** Undefined in a cluster of `wherry up`. */
  survey: Survey | undefined;
}

/** Returns the reason why the cluster or the store of this host does not work, with the ways out. */
export function explainOutage(paths: ClusterPaths, facts: OutageFacts): string | undefined {
  const { isServed, members, nodes, survey } = facts;
  const host = survey && readJoinedHost(paths);
  if (host !== undefined && survey !== undefined) {
    const silent = findRejectedStore(host, survey, nodes) ?? readKubeletStore(paths);
    const split = splitProblem(survey.running, silent, announcedAddress(host.cluster));
    if (split !== undefined) return split;
  }
  const living = survey?.running.find(({ address, hasLeader }) => hasLeader && address !== host?.nodeIp)?.address;
  const missing = missingStoreProblem(paths);
  if (missing !== undefined) return living === undefined ? missing : missingMemberProblem(paths, living);
  if (isServed) return undefined;
  if (!hasHadStore(paths)) return 'no apiserver is ready. Pods keep running. Run "wherry status" on a control plane.';
  const lost = members && lostMajorityProblem(paths, members);
  if (lost !== undefined) return living === undefined ? lost : livingMajorityProblem(paths, living);
  const start = commandFor(paths, readJoinedHost(paths) === undefined ? 'up' : 'restart');
  return `no apiserver is ready. Pods keep running. This command starts the daemons, or shows why they fail:\n  ${start}`;
}

/**
 * The members of an old store exit when they reach the restored one, so they do not answer. They show as reachable
 * control planes that are no members, and whose kubelets stay away.
 */
function findRejectedStore(
  host: Host,
  { running, stopped }: Survey,
  nodes: readonly NodeHealth[],
): KnownStore | undefined {
  const own = running.find(({ address }) => address === host.nodeIp);
  if (own === undefined || host.replacedStore === undefined || running.some(({ id }) => id !== own.id))
    return undefined;
  const members = nodes.filter(({ roles }) => roles.includes('control-plane'));
  const isRejected = ({ ready, address }: NodeHealth): boolean =>
    !ready && stopped.includes(address) && own.members.every((member) => member.address !== address);
  return members.some(isRejected) ? { id: 'rejected', members } : undefined;
}
