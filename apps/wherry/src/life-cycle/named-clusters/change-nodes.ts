import { nodes } from '@wherry/api';
import { ProgramError } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { findNode } from '../../host/node-state.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { type Host, hostControlPlane } from '../../config/host.ts';
import { readHost, requireHost } from '../../host/host.ts';
import { runWherry } from '../../host/processes/processes.ts';
import { Progress } from '../../host/progress.ts';
import { leaveStore, leavingMember } from '../../store/leave-store.ts';
import { formatDryRun } from '../remove/dry-run.ts';
import { removeFromClusterInfo } from '../remove/reset.ts';
import { formatLeftovers } from '../remove/volume-data.ts';
import { machineNumber } from '../virtual-hosts/fabric.ts';
import { type NodeRecord, writeCluster } from './cluster-record.ts';
import type { LocalNode } from './local-node.ts';
import { kubeconfigOf, type NamedCluster } from './named-cluster.ts';
import { addTaint, outOfService, removeTaint } from './node-objects.ts';
import { countControlPlanes, memoryProblems, planNextNode } from './plan.ts';
import { clearDisk, findFilesOnDisk } from './remove-disk.ts';
import { startNodes, thisInstallation } from './start-nodes.ts';
import {
  checkWorkingPlanes,
  electionMs,
  explainApiDown,
  findWorkingPlane,
  hasQuorum,
  requireWorkingPlane,
} from './working-api.ts';

// The functions of this file need the lock of the cluster, and return the text for the user.

const storeTimeoutMs = 30_000;

export async function addNode(cluster: NamedCluster, role: Host['role']): Promise<string> {
  const record = planNextNode(cluster.record.nodes, role);
  await requireWorkingPlane(cluster, electionMs);
  await checkStart(cluster, record);
  const node = cluster.node(record);
  clearDisk(node);
  cluster.record.nodes = [...cluster.record.nodes, record].toSorted((a, b) => a.number - b.number);
  writeCluster(cluster.record);
  await startNodes(cluster, [record], new Progress());
  return `node/${node.name} added\n`;
}

export async function startNode(cluster: NamedCluster, record: NodeRecord): Promise<string> {
  const node = cluster.node(record);
  await checkStart(cluster, record);
  const canBeReady =
    record.role === 'worker' ? (await findApi(cluster)) !== undefined : await hasQuorum(cluster, record);
  if (canBeReady) await startNodes(cluster, [record], new Progress());
  else {
    await cluster.startNode(record);
    if (record.hasJoined) node.startDaemons();
  }
  return `node/${node.name} started${await publishStates(cluster)}\n`;
}

export async function stopNode(cluster: NamedCluster, record: NodeRecord): Promise<string> {
  const node = cluster.node(record);
  await node.host.powerOff();
  return `node/${node.name} stopped${await publishStates(cluster)}\n`;
}

export async function setConnected(cluster: NamedCluster, record: NodeRecord, isConnected: boolean): Promise<string> {
  const { name, number } = requireRunning(cluster.node(record));
  await (isConnected ? cluster.fabric.connect(number) : cluster.fabric.disconnect(number));
  return `node/${name} ${isConnected ? 'connected' : 'disconnected'}${await publishStates(cluster)}\n`;
}

export async function removeNode(cluster: NamedCluster, record: NodeRecord, deleteVolumes: boolean): Promise<string> {
  const node = cluster.node(record);
  const { name } = cluster.record;
  const plane = (await cluster.routeApiAmong(await checkRemoval(cluster, record)))!;
  await using admin = cluster.adminClient(plane);
  const progress = new Progress();
  if (record.hasJoined && (await node.state()) === 'running' && (await findNode(admin, node.name)) !== undefined)
    await progress.step('drain', () => drain(cluster, node, plane));
  // If the files of the node are lost, its member is found by its address.
  const nodeIp = cluster.fabric.address(node.number, familiesOf(cluster.record.settings.cluster.networking)[0]);
  const host = readHost(node.paths) ?? { ...requireHost(plane.paths), role: record.role, nodeName: node.name, nodeIp };
  let members: string[] = [];
  if (host.role === 'control-plane')
    await progress.step('store', async () => {
      const access = {
        pki: plane.paths.pki,
        endpoints: [hostControlPlane(requireHost(plane.paths)).clientUrl],
        'command-timeout': storeTimeoutMs,
      };
      const left = await leaveStore(access, leavingMember(host));
      members = left.others;
      return left.done;
    });
  await node.host.powerOff();
  if (members.length > 0) await progress.step('cluster-info', () => removeFromClusterInfo(plane.paths, host, members));
  if ((await findNode(admin, node.name)) !== undefined) await admin.resource(nodes).delete(node.name);
  cluster.record.nodes = cluster.record.nodes.filter((one) => one !== record);
  writeCluster(cluster.record);
  return `node/${node.name} removed\n${formatLeftovers(clearDisk(node, deleteVolumes), `wherry down --name ${name}`)}`;
}

/** Makes the checks of `removeNode` and describes its effects. It changes nothing. */
export async function previewNodeRemoval(
  cluster: NamedCluster,
  record: NodeRecord,
  deleteVolumes: boolean,
): Promise<string> {
  await checkRemoval(cluster, record);
  const node = cluster.node(record);
  const actions = [`remove the node ${node.name}, and its pods with their emptyDir volumes`];
  if (record.role === 'control-plane') actions.push('remove its member from the store');
  return formatDryRun(actions, [findFilesOnDisk(node)], deleteVolumes);
}

/** @throws {CliError} if the node is off */
export function requireRunning(node: LocalNode): LocalNode {
  if (node.host.isOn) return node;
  throw new CliError(`the node ${node.name} is stopped; start it with "wherry node start ${node.name}"`);
}

/**
 * Routes the API to a running control plane, and taints the nodes that are off. It updates all nodes, because some may
 * have changed while the API did not work.
 * @returns a remark for the user if the API does not work
 */
async function publishStates(cluster: NamedCluster): Promise<string> {
  await cluster.routeApi();
  const plane = await findApi(cluster);
  if (plane === undefined) return `; ${await explainApiDown(cluster)}`;
  await using admin = cluster.adminClient(plane);
  for (const node of cluster.record.nodes.map((record) => cluster.node(record))) {
    const state = await node.state();
    if (state === 'stopped') await addTaint(admin, node.name, outOfService);
    if (state === 'running') await removeTaint(admin, node.name, outOfService.key);
  }
  return '';
}

async function findApi(cluster: NamedCluster): Promise<LocalNode | undefined> {
  return (await hasQuorum(cluster)) ? await findWorkingPlane(cluster, electionMs) : undefined;
}

/** Returns the other control planes that work. @throws {CliError} if the node cannot leave */
async function checkRemoval(cluster: NamedCluster, record: NodeRecord): Promise<LocalNode[]> {
  if (countControlPlanes(cluster.record.nodes.filter((one) => one !== record && one.hasJoined)) === 0)
    throw new CliError(
      `${cluster.node(record).name} is the only control plane; "wherry down --name ${cluster.record.name}" removes the whole cluster`,
    );
  // The disk is cleared only if another control plane has shown that it has the store.
  const planes = await checkWorkingPlanes(cluster, electionMs, record);
  await checkRemainingMajority(cluster, record);
  return planes;
}

/** @throws {CliError} if the store needs this node for its majority */
async function checkRemainingMajority(cluster: NamedCluster, record: NodeRecord): Promise<void> {
  const node = cluster.node(record);
  if (record.role === 'worker' || !record.hasJoined || (await node.state()) !== 'running') return;
  const remaining = countControlPlanes(cluster.record.nodes.filter(({ hasJoined }) => hasJoined)) - 1;
  if ((await cluster.runningPlanes(record)).length <= remaining / 2)
    throw new CliError(
      `the store would have no majority without ${node.name}; first start or remove the control planes that are not running`,
    );
}

async function drain(cluster: NamedCluster, node: LocalNode, plane: LocalNode): Promise<void> {
  cluster.writeKubeconfig(plane);
  const flags = ['--ignore-daemonsets', '--delete-emptydir-data', '--force', '--timeout=2m'];
  try {
    await runWherry(kubeconfigOf(cluster.record.name), ['drain', node.name, ...flags]);
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    const reason = error.detail.split('\n').at(-1);
    throw new CliError(
      `${node.name} is cordoned, but still has pods: ${reason}. To remove it anyway, run "wherry node stop ${node.name}" first`,
    );
  }
}

/** Single nodes can start only in a cluster that `up` has started with this installation. @throws {CliError} */
async function checkStart(cluster: NamedCluster, record: NodeRecord): Promise<void> {
  const { name, installation } = cluster.record;
  if (!(await cluster.fabric.isConnected(machineNumber)))
    throw new CliError(`the cluster ${name} is stopped; start it with "wherry up --name ${name}"`);
  if (installation !== (await thisInstallation()))
    throw new CliError(
      `the cluster ${name} runs another installation of Wherry; upgrade it with "wherry up --name ${name}"`,
    );
  if (!cluster.node(record).host.isOn) failOnProblems(memoryProblems([record], process.availableMemory()));
}
