import { isNodeReady } from '@wherry/api';
import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { cordonNode, drainNode, evictPod, holdWithoutCordon, isHeld, whyNoDrain } from '../cluster-api.ts';
import type { SshTarget } from '../ssh.ts';
import { type Cluster, nodeNamed, readWorkloads } from './read-cluster.ts';
import { gatheredWorkloads, servesElsewhere } from './replicas.ts';
import { waitingPods } from './waiting-pods.ts';

const intervalMs = 1_000;

/**
 * Drains a node. If all ready pods of a workload are there, one moves first, and the others serve until it is ready.
 * The node has the annotation of the cordon afterwards, also without a drain.
 * @returns a remark if the node is not drained
 */
export async function drainInTurn(
  plane: SshTarget,
  cluster: Cluster,
  nodeName: string,
  timeoutMs: number,
): Promise<string | void> {
  const deadlineMs = performance.now() + timeoutMs;
  const limits = () => ({ timeoutMs: Math.max(intervalMs, Math.round(deadlineMs - performance.now())), intervalMs });
  const node = nodeNamed(cluster, nodeName);
  // Without a working kubelet, evicted pods never end.
  const remark = isNodeReady(node) ? whyNoDrain(cluster.nodes, nodeName) : 'skipped, because the node is not ready';
  if (remark !== undefined) {
    if (node !== undefined && !isHeld(node)) await holdWithoutCordon(plane, nodeName);
    return remark;
  }
  const waiting = waitingPods(cluster, nodeName).map(({ pod }) => pod);
  const gathered = gatheredWorkloads(cluster, nodeName, waiting);
  if (gathered.length > 0) {
    await cordonNode(plane, nodeName);
    for (const { first } of gathered) if (first !== undefined) await retry(() => evictPod(plane, first), limits());
    const titles = gathered.map(({ title }) => title);
    await retry(() => requirePodsElsewhere(plane, titles, nodeName), limits());
  }
  await drainNode(plane, nodeName, { timeoutMs: limits().timeoutMs, force: false });
}

async function requirePodsElsewhere(plane: SshTarget, titles: readonly string[], nodeName: string): Promise<void> {
  const workloads = await readWorkloads(plane);
  const lacking = titles.filter((title) => !servesElsewhere(workloads, title, nodeName));
  if (lacking.length > 0)
    throw new CliError(`the node ${nodeName} was not drained: no other node has a ready pod of ${lacking.join(', ')}`);
}
