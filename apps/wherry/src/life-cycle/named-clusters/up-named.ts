import { typedCommandAsRoot } from '@wherry/bundle/typed-command';
import { loadPodPrograms } from '../../add-ons/images/app-images.ts';
import { waitForAddOn } from '../../add-ons/workload-status.ts';
import { findNewAdminGroup } from '../../certs/users/admin-user.ts';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { blockingProblems, failOnProblems } from '../../checks/host-checks.ts';
import { checkProxyModules } from '../../checks/host/network-support.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { warmCompileCache } from '../../daemons/compile-cache.ts';
import { singleHost } from '../../host/host.ts';
import { mergeIntoUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { requireFamilies } from '../../host/network/node-addresses.ts';
import { type HostProgram, hostPrograms, isOnPath } from '../../host/packages.ts';
import { Progress } from '../../host/progress.ts';
import { formatSuggestions, kubectlCommand } from '../../host/suggestions.ts';
import { installPrograms } from '../../runtimes/ensure-runtime.ts';
import { checkExistingCluster, type ClusterRequest, planCluster } from './check-request.ts';
import { startNetwork } from './cluster-network.ts';
import { type ClusterRecord, readCluster, writeCluster, withMachineLock } from './cluster-record.ts';
import { kubeconfigOf, lockCluster, NamedCluster } from './named-cluster.ts';
import { startNetworkKeeper } from './network-keeper.ts';
import { memoryProblems, nameProblems } from './plan.ts';
import { publishRegistry } from './publish-registry.ts';
import { registryPortProblems } from './registry-relay.ts';
import { clearDisk } from './remove-disk.ts';
import { startNodes, thisInstallation } from './start-nodes.ts';

const dnsTimeoutMs = 300_000;

/** Creates a named cluster, or starts the parts of an existing one that do not run. Returns the text for the user. */
export async function upNamed(request: ClusterRequest): Promise<string> {
  failOnProblems([...nameProblems(request.name), ...registryPortProblems(request.registryPort ?? 0)]);
  using _lock = await lockCluster(request.name);
  const progress = new Progress();
  const cluster = await withMachineLock(() => claim(request, progress));
  const { name, nodes } = cluster.record;
  const isNew = nodes.every(({ hasJoined }) => !hasJoined);
  await progress.step('compile cache', async () => {
    const [remark] = await Promise.all([warmCompileCache(), isNew && loadPodPrograms()]);
    return remark;
  });
  await startNodes(cluster, nodes, progress).catch((cause: Error) => {
    const choices = `Run the command again to continue, or "wherry down --name ${name}" to remove the cluster`;
    throw new Error(`${cause.message}\n${choices}`, { cause });
  });
  const plane = await cluster.requireControlPlane();
  await using admin = cluster.adminClient(plane);
  if ((await findNewAdminGroup(plane.paths, admin)) !== undefined) await plane.wherry(['maintain']);
  cluster.writeKubeconfig(plane);
  const kubeconfig = await withMachineLock(() => mergeIntoUserKubeconfig(kubeconfigOf(name)));
  await publishRegistry(admin, cluster.record.registryPort, progress);
  const limits = { timeoutMs: dnsTimeoutMs, enoughPods: 1 };
  if (isNew) await progress.step('cluster DNS answers', () => waitForAddOn(admin, 'dns', limits));
  return nextSteps(cluster, kubeconfig);
}

/** Checks the request, and then records the cluster and creates its network. */
async function claim(request: ClusterRequest, progress: Progress): Promise<NamedCluster> {
  const existing = readCluster(request.name);
  if (existing !== undefined) await checkExistingCluster(request, existing);
  const record = existing ?? (await planCluster(request, await thisInstallation()));
  const cluster = new NamedCluster(record);
  const stopped = record.nodes.filter((node) => !cluster.node(node).host.isOn);
  failOnProblems(memoryProblems(stopped, process.availableMemory()));
  if (existing === undefined) await checkSettings(cluster);
  await progress.step('programs', () => installPrograms(missingPrograms(record), progress));
  if (existing === undefined) {
    // An interrupted `down` may have left the files of earlier nodes.
    for (const node of record.nodes) clearDisk(cluster.node(node));
    writeCluster(record);
  }
  if (request.registryPort !== undefined) {
    record.registryPort = request.registryPort || undefined;
    writeCluster(record);
  }
  await progress.step('network', () => startNetwork(record));
  await startNetworkKeeper(record.name);
  return cluster;
}

async function checkSettings(cluster: NamedCluster): Promise<void> {
  const { settings, nodes } = cluster.record;
  requireFamilies(familiesOf(settings.cluster.networking));
  failOnProblems(blockingProblems(await checkProxyModules(settings.cluster)));
  const { paths, address } = cluster.node(nodes[0]!);
  await checkHostFlags(paths, singleHost(1, settings, address));
}

function missingPrograms({ settings }: ClusterRecord): HostProgram[] {
  // The way out uses iptables with every proxy mode.
  const needed = new Set<HostProgram>(['dockerd', 'iptables-restore', ...hostPrograms(settings.cluster)]);
  return [...needed].filter((program) => !isOnPath(program));
}

function nextSteps({ record: { name } }: NamedCluster, kubeconfig: string): string {
  const command = typedCommandAsRoot();
  const tries = [
    [`${kubectlCommand()} get nodes -o wide`, `context "${kubeconfigOf(name).context}" in ${kubeconfig}`],
    [`${command} node add ${name}`, 'adds a worker'],
    [`${command} node list`, 'shows the nodes, which "node stop" and "node disconnect" can make fail'],
    [`${command} down --name ${name}`, 'removes the cluster, but keeps the data of PersistentVolumes'],
  ] as const;
  return `\nThe cluster ${name} is up. Try:\n${formatSuggestions(tries)}`;
}
