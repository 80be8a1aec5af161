import { hasHadStore, readHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import type { MemberHealth } from '../../store/check-store.ts';
import { lostMajorityProblem } from '../../store/majority.ts';

/**
 * Returns the reason why no apiserver is ready, with the ways out.
 * @param members undefined if no member of the store has answered
 */
export function explainOutage(paths: ClusterPaths, members: readonly MemberHealth[] | undefined): string {
  if (!hasHadStore(paths)) return 'no apiserver is ready. Pods keep running. Run "wherry status" on a control plane.';
  const start = commandFor(paths, readHost(paths) === undefined ? 'up' : 'restart');
  return (
    (members && lostMajorityProblem(paths, members)) ??
    `no apiserver is ready. Pods keep running. This command starts the daemons, or shows why they fail:\n  ${start}`
  );
}
