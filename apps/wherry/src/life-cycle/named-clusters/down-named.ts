import { existsSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { typedCommandAsRoot } from '@wherry/bundle/typed-command';
import { failOnProblems } from '../../checks/host-checks.ts';
import { mountPoints, removeIfEmpty } from '../../host/files/mounts.ts';
import { removeFromUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { namedClustersFolder, namedClustersRunFolder } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { quotedCommand } from '../../host/suggestions.ts';
import { downActions, formatDryRun } from '../remove/dry-run.ts';
import { formatLeftovers, type Leftovers } from '../remove/volume-data.ts';
import { fabricOf, removeNetwork } from './cluster-network.ts';
import { clusterFolder, forgetCluster, unknownCluster, withMachineLock } from './cluster-record.ts';
import { LocalNode } from './local-node.ts';
import { kubeconfigOf, lockCluster } from './named-cluster.ts';
import { stopNetworkKeeper } from './network-keeper.ts';
import { nameProblems } from './plan.ts';
import { clearDisk, findFilesOnDisk } from './remove-disk.ts';

export interface DownRequest {
  readonly name: string;
  /** Whether to keep the disks of the nodes for the next `up`. */
  readonly keepData: boolean;
  readonly deleteVolumes: boolean;
}

/**
 * Stops a named cluster, and removes its files except the data of volumes. It finds everything by the name, so it also
 * works with a damaged record. Returns the text for the user.
 */
export async function downNamed({ name, keepData, deleteVolumes }: DownRequest): Promise<string> {
  failOnProblems(nameProblems(name));
  using _lock = await lockCluster(name);
  const folder = clusterFolder(name);
  const nodes = findNodes(name);
  const progress = new Progress();
  await progress.step('nodes', async () => {
    for (const node of nodes) await node.host.powerOff();
    return `${nodes.length} stopped`;
  });
  await withMachineLock(async () => {
    await stopNetworkKeeper(name);
    await progress.step('network', () => removeNetwork(name));
    await progress.step('kubeconfig', async () => removeFromUserKubeconfig(kubeconfigOf(name)));
    rmSync(join(namedClustersRunFolder, name), { recursive: true, force: true });
    removeFolderIfEmpty(namedClustersRunFolder);
  });
  const start = quotedCommand(`${typedCommandAsRoot()} up --name ${name}`);
  if (keepData) return `\nThe data of the cluster is kept. ${start} starts it again.\n`;
  const left: Leftovers[] = [];
  await progress.step('data, certificates and logs', async () => {
    forgetCluster(folder);
    for (const node of nodes) left.push(clearDisk(node, deleteVolumes));
    for (const entry of listFolder(folder)) if (entry.isFile()) rmSync(join(folder, entry.name));
    removeFolderIfEmpty(folder);
    await withMachineLock(() => removeFolderIfEmpty(namedClustersFolder));
  });
  const all = { volumes: left.flatMap(({ volumes }) => volumes), others: left.flatMap(({ others }) => others) };
  return formatLeftovers(all, `${typedCommandAsRoot()} down --name ${name}`);
}

/** Describes the effects of `downNamed`, and changes nothing. */
export function previewDownNamed({ name, keepData, deleteVolumes }: DownRequest): string {
  failOnProblems(nameProblems(name));
  const nodes = findNodes(name);
  const actions = [
    ...nodes.map((node) => `${keepData ? 'stop' : 'remove'} the node ${node.name} with its pods`),
    'remove the network of the cluster',
    ...downActions(keepData),
  ];
  const disks = nodes.map(findFilesOnDisk).map((found) => (keepData ? { ...found, own: [] } : found));
  return formatDryRun(actions, disks, deleteVolumes);
}

/** Finds the nodes that have a disk or a PID file. @throws {CliError} if the cluster has no files */
function findNodes(name: string): LocalNode[] {
  const folders = [clusterFolder(name), join(namedClustersRunFolder, name)];
  if (!folders.some((folder) => existsSync(folder))) throw unknownCluster(name);
  const pattern = new RegExp(String.raw`^${name}-(\d+)(?:\.pid)?$`);
  const numbers = folders.flatMap(listFolder).flatMap((entry) => pattern.exec(entry.name)?.[1] ?? []);
  return [...new Set(numbers)].map((number) => new LocalNode(name, Number(number), fabricOf({ name })));
}

function listFolder(folder: string) {
  return existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
}

/** A link to another disk belongs to the user. */
function removeFolderIfEmpty(folder: string): void {
  if (lstatSync(folder, { throwIfNoEntry: false })?.isDirectory() === true) removeIfEmpty(folder, mountPoints());
}
