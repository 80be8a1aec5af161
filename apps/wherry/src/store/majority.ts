import { hostOfUrl, shellWord } from '@wherry/basics';
import { type ClusterPaths, commandFor } from '../host/paths.ts';
import type { MemberHealth } from './check-store.ts';

function answers({ term }: MemberHealth): boolean {
  return term !== undefined;
}

/** Whether more than half of the voting members count. By default, those that answer do. */
export function hasMajority(members: readonly MemberHealth[], counts = answers): boolean {
  const voters = members.filter(({ learner }) => !learner);
  return voters.filter(counts).length > voters.length / 2;
}

export function namesOf(members: readonly MemberHealth[]): string {
  return members.map(({ name, id }) => shellWord(name || id)).join(', ');
}

/** Returns a message with the ways out if the store has lost its majority. */
export function lostMajorityProblem(paths: ClusterPaths, members: readonly MemberHealth[]): string | undefined {
  if (members.some(({ leader }) => leader === true) || hasMajority(members)) return undefined;
  const silent = members.filter((member) => !answers(member));
  return `the store has no majority, because these members do not answer: ${namesOf(silent)}. Pods keep running.
Start or connect these control planes. If they are lost for good:
  back up the survivor first:  ${commandFor(paths, 'backup FILE')}
  make it a cluster again:     ${commandFor(paths, 'recover')}`;
}

/** Returns the way out for a host beside a control plane that works at `address`. */
export function livingMajorityProblem(paths: ClusterPaths, address: string): string {
  const copy = commandFor(paths, `recover --from=${shellWord(address)}`);
  return `a majority answers, so the cluster needs no recovery. If the store of this host does not work, replace it:\n  ${copy}`;
}

/** Returns the reason why the member at `ownEndpoint` must not become a cluster of its own, if there is one. */
export function recoveryRefusal(
  paths: ClusterPaths,
  members: readonly MemberHealth[],
  ownEndpoint: string,
): string | undefined {
  const own = members.find(({ endpoint }) => endpoint === ownEndpoint);
  const others = members.filter((member) => member !== own && answers(member));
  const working = others.find(({ hasLeader }) => hasLeader === true);
  if (working !== undefined) return livingMajorityProblem(paths, hostOfUrl(new URL(working.endpoint)));
  if (members.length === 1 || hasMajority(members, (member) => member === own || answers(member)))
    return `the store has a majority with this host, so it needs no recovery. If its apiserver is stopped, start it:\n  ${commandFor(paths, 'restart')}`;
  const ahead = others.filter(({ lag = 0 }) => lag < (own?.lag ?? Infinity));
  if (ahead.length > 0) return `${namesOf(ahead)} may have newer data than this host; run the command there`;
  return undefined;
}

/**
 * Returns an error if the store would have no quorum while one of its members restarts. Learners do not vote.
 * @param ownEndpoint URL of the member's etcd v3 API
 */
export function quorumProblem(members: readonly MemberHealth[], ownEndpoint: string): string | undefined {
  const voters = members.filter(({ learner }) => !learner);
  const others = voters.filter(({ endpoint }) => endpoint !== ownEndpoint);
  // The only member has no quorum while it restarts in any case.
  if (others.length === 0) return undefined;
  const unhealthy = others.filter(({ problem }) => problem !== undefined && !isOnlyFull(problem));
  const quorum = Math.floor(voters.length / 2) + 1;
  // Two members lose their quorum with any restart, so the other one only has to be healthy.
  const mayRestart = voters.length === 2 ? unhealthy.length === 0 : others.length - unhealthy.length >= quorum;
  if (mayRestart) return undefined;
  const names = unhealthy.map(({ name, id, problem }) => `${name || id}: ${problem}`).join('; ');
  return `the store would lose its quorum while this host restarts, because other members do not work (${names})`;
}

/** A member with the alarm NOSPACE still votes. */
function isOnlyFull(problem: string): boolean {
  return problem.split('; ').every((part) => part.includes('alarm:NOSPACE'));
}
