import { join as joinPath } from 'node:path';
import type { RestClient } from '@wherry/client';
import { readFileIfPresent, writePublicFile } from '@wherry/pki';
import { checkHostFlags } from '../daemons/check-flags.ts';
import { hostNetworks } from '../host/host-address.ts';
import { hostControlPlane, type Host, readHost, writeHost } from '../host/host.ts';
import { applyRegistries } from '../runtimes/apply-registries.ts';
import { enableLiveRestore } from '../runtimes/live-restore.ts';
import { Progress } from '../host/progress.ts';
import { rangeConflicts, isClusterAddress } from '../init/cluster-configuration.ts';
import { failOnProblems } from '../init/host-checks.ts';
import { checkHost, checkPodNetworkPlugins } from '../life-cycle/check-host.ts';
import { beginSetup } from '../life-cycle/start-daemons.ts';
import { findNode, isNodeReady, startNode } from '../life-cycle/start-node.ts';
import { registerControlPlane, checkSharedFiles, joinControlPlane, fetchSharedFiles } from './join-control-plane.ts';
import { discoverCluster, type DiscoveredCluster } from './join-discovery.ts';
import type { JoinOptions } from './join-options.ts';

const rangeConflictFix = 'use another network on this host, or create the cluster again with other ranges';

/** Joins this host to a cluster. It is safe to run it again if it was interrupted. */
export async function join(options: JoinOptions): Promise<string> {
  const { paths, role, nodeName, nodeIp, runtimeEndpoint, kubeletExtraArgs, token } = options;
  const progress = new Progress();
  const printWarnings = (lines: readonly string[]): void => lines.forEach((line) => progress.warn(line));
  const hostWarnings = await checkHost('join', options);
  if (role === 'control-plane') await checkSharedFiles(paths.pki, options.certificateKey);
  printWarnings(hostWarnings);
  let found: DiscoveredCluster | undefined;
  await progress.step('cluster', async () => {
    found = await discoverCluster(options);
    return found.servers.join(', ');
  });
  const { caPem, servers, cluster, bootstrap, warnings } = found as unknown as DiscoveredCluster;
  await using _ = bootstrap;
  printWarnings(warnings);
  failOnProblems(await clusterMismatch(paths.pki, caPem));
  failOnProblems([
    ...rangeConflicts(cluster, hostNetworks(), rangeConflictFix),
    ...(await nodeNameConflict(bootstrap, options)),
  ]);
  if (isClusterAddress(cluster, nodeIp))
    failOnProblems([
      `the address ${nodeIp} of this host is in the CIDR range of the cluster's pods or Services; ${rangeConflictFix}`,
    ]);

  const node = { role, nodeName, nodeIp, followsAddress: options.followsAddress, runtimeEndpoint, kubeletExtraArgs };
  const host: Host = { ...node, cluster, store: readHost(paths)?.store, complete: false };
  await checkPodNetworkPlugins(host, options.ignorePreflightErrors, progress);
  await checkHostFlags(paths, host);
  if (role === 'control-plane')
    await progress.step('certificates of control planes', () =>
      fetchSharedFiles(bootstrap, paths.pki, options.certificateKey),
    );
  if (options.liveRestore) await progress.step('live-restore', () => enableLiveRestore(runtimeEndpoint));
  writeHost(paths, host);
  await applyRegistries(progress, paths, runtimeEndpoint);
  const context = beginSetup(paths, host, progress);
  await writePublicFile(joinPath(paths.pki, 'ca.crt'), caPem);
  const isControlPlane = role === 'control-plane';
  const joined = isControlPlane ? await joinControlPlane(context, servers) : context;
  const nodeServers = isControlPlane ? [...new Set([hostControlPlane(host).url, ...servers])] : servers;
  await startNode(joined, { caPem, servers: nodeServers, token, bootstrap });
  if (isControlPlane) await registerControlPlane(joined);
  let missing: string[] = [];
  await progress.step('images of add-ons', async () => {
    missing = await context.images.all();
  });
  printWarnings(missing);
  writeHost(paths, { ...joined.host, complete: true });
  return `\nThis host has joined the cluster as ${role} ${nodeName}. Run "wherry get nodes" on a control plane to see it.\n`;
}

/** Returns an error if this host still has the CA certificate of another cluster. */
async function clusterMismatch(pki: string, caPem: string): Promise<string[]> {
  const path = joinPath(pki, 'ca.crt');
  const existing = await readFileIfPresent(path);
  return existing === undefined || existing === caPem
    ? []
    : [`${path} belongs to another cluster; run "wherry reset" on this host first`];
}

/** Returns an error if another host has a ready Node with this name. Their kubelets would conflict. */
async function nodeNameConflict(bootstrap: RestClient, { nodeName, nodeIp }: JoinOptions): Promise<string[]> {
  const node = await findNode(bootstrap, nodeName);
  if (node === undefined || !isNodeReady(node)) return [];
  const addresses = (node.status?.addresses ?? []).filter(({ type }) => type === 'InternalIP');
  if (addresses.some(({ address }) => address === nodeIp)) return [];
  const addressList = addresses.map(({ address }) => address).join(', ');
  return [
    `a Node with name ${JSON.stringify(nodeName)} and status "Ready" already exists in the cluster, on ${addressList}; choose another --node-name, or delete that Node`,
  ];
}
