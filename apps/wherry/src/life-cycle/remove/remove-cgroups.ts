import { join } from 'node:path';
import { poll, removeRecordedCgroups } from '@wherry/basics';
import type { ClusterPaths } from '../../host/paths.ts';

/** Time for which the processes of removed containers can stay in their cgroups. */
const releaseMs = 3_000;

/** Removes the cgroups that the kubelet has created for pods. Their containers must have been removed. */
export async function removePodCgroups(paths: ClusterPaths): Promise<string | void> {
  let kept: string[] = [];
  const remove = async (): Promise<boolean> => {
    kept = await removeRecordedCgroups(join(paths.state, 'kubelet'));
    return kept.length === 0;
  };
  if (!(await poll(remove, { timeoutMs: releaseMs, intervalMs: 200 })))
    return `kept, because processes still run in ${kept.join(', ')}`;
}
