import {
  findUntoleratedTaint,
  losesBackupsOn,
  volumeMoveOf,
  type Node,
  type PersistentVolume,
  type Pod,
  type StatefulSet,
} from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { preferencesOfPods } from '@wherry/diagnosis';
import { claimKeyOf, isLocalPath, liveClaimOf, nodeNameOf, usersOf, type ClusterObjects } from './cluster-objects.ts';
import { newestNodeOf } from './existing-data.ts';
import { isEphemeral, moveProblem, withCompanions, type MovePlan } from './move-checks.ts';

/**
 * Returns the volumes that leave a drained node, in groups that move together. Unfinished moves come first, because
 * their pods may be waiting. A volume stays if one of its pods stays.
 * @param onlyOfPods whether volumes stay that no evicted pod uses
 */
export function volumesToDrain(
  cluster: ClusterObjects,
  node: string,
  evicted: readonly Pod[],
  onlyOfPods: boolean,
): PersistentVolume[][] {
  const isEvicted = (pod: Pod): boolean => evicted.some(({ metadata }) => metadata.uid === pod.metadata.uid);
  const unfinished = cluster.volumes.filter((volume) => volumeMoveOf(volume)?.from === node);
  const resting = cluster.volumes.filter(
    (one) => isLocalPath(one) && nodeNameOf(one) === node && liveClaimOf(cluster, one) && !isEphemeral(cluster, one),
  );
  const groups: PersistentVolume[][] = [];
  for (const volume of [...unfinished, ...resting]) {
    if (groups.some((group) => group.includes(volume))) continue;
    const group = withCompanions(cluster, [volume]);
    const here = usersOf(cluster.pods, group).filter(({ spec }) => spec.nodeName === node);
    const leaves = here.length === 0 ? !onlyOfPods : here.every(isEvicted);
    if (leaves || unfinished.includes(volume)) groups.push(group);
  }
  return groups;
}

/**
 * Returns the target of an unfinished move, or the node that has the newest data. Otherwise it ranks the suitable nodes
 * by whether they continue the scheduled backups, then by the preferences of the pods, and then by their free space.
 * @throws {CliError} with the reason for each node, if none is suitable
 */
export async function chooseTarget(
  client: RestClient,
  cluster: ClusterObjects,
  from: string,
  plan: Omit<MovePlan, 'to'>,
): Promise<string> {
  const unfinished = plan.volumes.map(volumeMoveOf).find((move) => move?.from === from);
  if (unfinished !== undefined) return unfinished.to;
  const [newest] = plan.volumes.flatMap((volume) => newestNodeOf(cluster, volume) ?? []);
  if (newest !== undefined) return newest;
  const users = usersOf([...cluster.pods, ...cluster.laterPods], plan.volumes);
  const problems = new Set<string>();
  const suitable: { node: Node; freeBytes: number; losesBackups: boolean }[] = [];
  for (const node of cluster.nodes) {
    const { name } = node.metadata;
    const { spec } = node;
    if (name === from || spec.unschedulable) continue;
    // The tolerations of a later pod are unknown.
    if (users.length === 0 && findUntoleratedTaint(spec.taints ?? [], [], ['NoSchedule', 'NoExecute'])) continue;
    const losesBackups = plan.volumes.some((volume) => losesBackupsOn(volume, node, Date.now()));
    const problem = moveProblem(cluster, { ...plan, to: name });
    if (problem !== undefined) problems.add(problem);
    else
      await readFreeBytes(client, name).then(
        (freeBytes) => suitable.push({ node, freeBytes, losesBackups }),
        (error: Error) => problems.add(`${name}: ${error.message}`),
      );
  }
  const statefulSets = cluster.workloads.filter((one): one is StatefulSet => one.kind === 'StatefulSet');
  const nodes = suitable.map(({ node }) => node);
  const scoreOf = preferencesOfPods({ ...cluster, statefulSets }, users, nodes);
  const [best] = suitable.toSorted(
    (a, b) =>
      Number(a.losesBackups) - Number(b.losesBackups) || scoreOf(b.node) - scoreOf(a.node) || b.freeBytes - a.freeBytes,
  );
  if (best !== undefined) return best.node.metadata.name;
  const reasons = [...problems].join('; ') || 'no other node accepts pods';
  throw new CliError(`no node can take ${plan.volumes.map(claimKeyOf).join(', ')}: ${reasons}`);
}

async function readFreeBytes(client: RestClient, node: string): Promise<number> {
  const path = `/api/v1/nodes/${node}/proxy/stats/summary`;
  const summary = await client.request<{ node?: { fs?: { availableBytes?: number } } }>({ method: 'GET', path });
  return summary.node?.fs?.availableBytes ?? 0;
}
