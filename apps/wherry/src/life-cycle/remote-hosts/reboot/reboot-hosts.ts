import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../../checks/host-checks.ts';
import { Progress } from '../../../host/progress.ts';
import { annotateNodes, holdWithoutCordon, isHeld, undoCordon } from '../cluster-api.ts';
import type { SshTarget } from '../ssh.ts';
import { readMembers } from '../store-members.ts';
import { drainInTurn } from './drain-in-turn.ts';
import { readBootId, startReboot } from './host-boot.ts';
import { markAnnotation, type RebootMark } from './mark.ts';
import { clusterProblems } from './plan.ts';
import { choosePlane, type Reboot } from './prepare-reboot.ts';
import { type Cluster, nodeNamed, readCluster } from './read-cluster.ts';
import { countReady, type ReadyCounts } from './replicas.ts';
import { waitForHost, waitForReplicas } from './wait-for-host.ts';
import { lockedOutPods } from './waiting-pods.ts';

export interface RebootLimits {
  /** The limit for a drain, and again for the pods after the reboot. */
  readonly drainTimeoutMs: number;
  readonly returnTimeoutMs: number;
}

/** The work on one host. */
interface Turn extends RebootLimits {
  readonly host: Reboot['hosts'][number];
  /** The control plane that makes the requests. */
  readonly plane: SshTarget;
  readonly progress: Progress;
}

/** Works on one host after another. The first failure ends the run. Returns a message for the user. */
export async function rebootHosts({ hosts, planes }: Reboot, limits: RebootLimits): Promise<string> {
  const progress = new Progress();
  const due = hosts.filter(({ action }) => action !== 'none');
  if (due.length === 0) return '\nNo host needs a reboot.\n';
  for (const host of due) {
    try {
      const turn = { ...limits, host, progress, plane: await choosePlane(planes, host.nodeName) };
      await (host.action === 'reboot' ? rebootHost(turn) : finishHost(turn));
    } catch (error) {
      const advice = 'Remove the cause, and run the command again to continue';
      throw new CliError(`${(error as Error).message}\nThe reboots have stopped at ${host.ssh}. ${advice}`);
    }
  }
  const names = due.map(({ nodeName }) => nodeName);
  await annotateNodes(await choosePlane(planes), names, markAnnotation, undefined);
  return `\nThese hosts are ready again: ${due.map(({ ssh }) => ssh).join(', ')}.\n`;
}

async function rebootHost(turn: Turn): Promise<void> {
  const { host, plane, progress } = turn;
  const { ssh, nodeName } = host;
  const cluster = await readCluster(plane);
  failOnProblems(clusterProblems(nodeName, cluster, await readMembers(plane)));
  let bootId = await readBootId(host);
  const ready = podsToExpect(cluster, host);
  const mark: RebootMark = { version: 1, startedAt: new Date().toISOString(), ssh, bootId, ready };
  await annotateNodes(plane, [nodeName], markAnnotation, JSON.stringify(mark));
  try {
    await progress.step(`drain ${nodeName}`, () => drainInTurn(plane, cluster, nodeName, turn.drainTimeoutMs));
    // A drain can take minutes, in which another control plane can fail, and the host can reboot by itself.
    failOnProblems(clusterProblems(nodeName, await readCluster(plane), await readMembers(plane)));
    bootId = await readBootId(host);
    await startReboot(host);
  } catch (error) {
    await undoCordon(plane, nodeName).catch(({ message }: Error) =>
      progress.warn(`the node ${nodeName} may still be cordoned: ${message}`),
    );
    throw error;
  }
  await progress.step(`reboot ${ssh}`, () => waitForHost(plane, host, bootId, turn.returnTimeoutMs));
  await reopenNode(turn, ready);
}

function podsToExpect(cluster: Cluster, { nodeName, mark }: Turn['host']): ReadyCounts {
  const lockedOut = lockedOutPods(cluster, nodeName);
  const ready = countReady({ ...cluster, pods: cluster.pods.filter((pod) => !lockedOut.includes(pod)) }, nodeName);
  const node = nodeNamed(cluster, nodeName);
  // An interrupted run may have evicted some pods already.
  return node !== undefined && isHeld(node) ? { ...ready, ...mark?.ready } : ready;
}

async function finishHost(turn: Turn): Promise<void> {
  const { host, plane, progress } = turn;
  // A host that was down may only have lost its network, so it must show a new boot too.
  const formerBootId = host.state === undefined ? host.mark?.bootId : undefined;
  await progress.step(`wait for ${host.ssh}`, () => waitForHost(plane, host, formerBootId, turn.returnTimeoutMs));
  await reopenNode(turn, host.mark?.ready ?? {});
}

/** The annotation outlasts the cordon, because some pods can only start on this node. */
async function reopenNode({ host, plane, progress, drainTimeoutMs }: Turn, ready: ReadyCounts): Promise<void> {
  await progress.step(`wait for the pods of ${host.nodeName}`, async () => {
    await holdWithoutCordon(plane, host.nodeName);
    try {
      await waitForReplicas(plane, ready, drainTimeoutMs);
    } finally {
      // The host works, so pods that stay away are no longer a part of its reboot.
      await undoCordon(plane, host.nodeName);
    }
  });
}
