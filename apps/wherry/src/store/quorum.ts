import type { MemberHealth } from './check-store.ts';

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
  if (voters.length === 2 ? unhealthy.length === 0 : others.length - unhealthy.length >= quorum) return undefined;
  const names = unhealthy.map(({ name, id, problem }) => `${name || id}: ${problem}`).join('; ');
  return `the store would lose its quorum while this host restarts, because other members do not work (${names})`;
}

/** A member with the alarm NOSPACE still votes. */
function isOnlyFull(problem: string): boolean {
  return problem.split('; ').every((part) => part.includes('alarm:NOSPACE'));
}
