import type { Host } from '../../config/host.ts';
import { findCompleteHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';

/** Time after a restore or recovery in which a host looks for its old cluster by itself. */
const searchMs = 30 * 86_400_000;

export function mayBeSplit({ replacedStore }: Host, now: Date): boolean {
  return replacedStore !== undefined && now.getTime() - replacedStore.atMs <= searchMs;
}

/** Makes a restored host known to its old cluster, if that still runs, so that `wherry status` there finds the split. */
export async function lookForSplit(paths: ClusterPaths, print: (text: string) => void, now: Date): Promise<void> {
  const host = findCompleteHost(paths);
  if (host === undefined || !mayBeSplit(host, now)) return;
  const { surveyAndNotify } = await import('../../store/split/split-notice.ts');
  const { running } = await surveyAndNotify(paths, host);
  if (new Set(running.flatMap(({ id }) => id ?? [])).size > 1)
    print(`the cluster is split; run "${commandFor(paths, 'status')}"\n`);
}
