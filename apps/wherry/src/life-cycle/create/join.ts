import { join as joinPath } from 'node:path';
import { isNodeReady } from '@wherry/api';
import { familyOf, parseIp } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { readFileIfPresent, writePublicFile } from '@wherry/pki';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { addressesInRanges, failOnProblems } from '../../checks/host-checks.ts';
import { findNode } from '../../host/node-state.ts';
import { parseEndpoint, rangeConflicts } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { hostControlPlane, type Host } from '../../config/host.ts';
import { readHost, writeHost } from '../../host/host.ts';
import { addressesToward, anyOwnAddress, hostNetworks } from '../../host/network/host-address.ts';
import { chooseAddresses, requireFamilies, waitForAddresses } from '../../host/network/node-addresses.ts';
import { Progress } from '../../host/progress.ts';
import { applyRegistries } from '../../runtimes/apply-registries.ts';
import { enableLiveRestore } from '../../runtimes/docker-configuration.ts';
import { checkClusterNetwork, checkHost } from '../steps/check-host.ts';
import { installNetworkPrograms } from '../steps/install-missing.ts';
import { beginSetup } from '../steps/start-daemons.ts';
import { startNode } from '../steps/start-node.ts';
import { registerControlPlane, checkSharedFiles, joinControlPlane, fetchSharedFiles } from './join-control-plane.ts';
import { discoverCluster, type DiscoveredCluster } from './join-discovery.ts';
import type { JoinOptions } from './join-options.ts';

const rangeConflictFix = 'use another network on this host, or create the cluster again with other ranges';

/** Joins this host to a cluster. It is safe to run it again if it was interrupted. */
export async function join(options: JoinOptions): Promise<string> {
  const { paths, role, nodeName, givenIps, runtimeEndpoint, kubeletExtraArgs, token } = options;
  const progress = new Progress();
  const printWarnings = (lines: readonly string[]): void => lines.forEach((line) => progress.warn(line));
  const { sources, hostWarnings } = await checkBeforeDiscovery(options);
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
  await waitForAddresses(familiesOf(cluster.networking), givenIps);
  const addresses = {
    ...chooseAddresses(cluster.networking, givenIps, sources),
    followsAddress: givenIps.length === 0,
  };
  const node = { role, nodeName, ...addresses, runtimeEndpoint, kubeletExtraArgs };
  const hostBackup = role === 'control-plane' ? ({ keys: true } as const) : undefined;
  const host: Host = { ...node, cluster, hostBackup, store: readHost(paths)?.store, complete: false };
  failOnProblems([
    ...rangeConflicts(cluster, hostNetworks(), rangeConflictFix),
    ...(await nodeNameConflict(bootstrap, host)),
  ]);
  failOnProblems(addressesInRanges(host, rangeConflictFix));
  if (options.installMissing === true) await installNetworkPrograms(cluster, progress);
  await checkClusterNetwork(host, options.ignorePreflightErrors, progress);
  await checkHostFlags(paths, host);
  if (role === 'control-plane')
    await progress.step('certificates of control planes', () =>
      fetchSharedFiles(bootstrap, paths.pki, options.certificateKey),
    );
  if (options.liveRestore) await progress.step('live-restore', () => enableLiveRestore(runtimeEndpoint));
  writeHost(paths, host);
  await applyRegistries(progress, paths, runtimeEndpoint);
  const context = await beginSetup(paths, host, progress);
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

/**
 * Checks this host as far as that is possible without the configuration of the cluster.
 * @returns the addresses from which this host reaches the endpoint, and warnings for the user
 */
async function checkBeforeDiscovery(options: JoinOptions): Promise<{ sources: string[]; hostWarnings: string[] }> {
  const { host: server } = parseEndpoint(options.endpoint)!;
  requireFamilies([server, ...options.givenIps].map(familyOf));
  // The family of a name is unknown, so any address is sufficient for it.
  const family = parseIp(server)?.family ?? familyOf(options.givenIps[0] ?? anyOwnAddress() ?? '0.0.0.0');
  await waitForAddresses([family], options.givenIps);
  const sources = await addressesToward(server);
  const [nodeIp = sources[0] ?? anyOwnAddress(), secondaryNodeIp] = options.givenIps;
  if (nodeIp === undefined) throw new CliError('this host has no address at which other hosts can reach it; add one');
  return { sources, hostWarnings: await checkHost('join', { ...options, nodeIp, secondaryNodeIp }) };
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
async function nodeNameConflict(bootstrap: RestClient, { nodeName, nodeIp }: Host): Promise<string[]> {
  const node = await findNode(bootstrap, nodeName);
  if (node === undefined || !isNodeReady(node)) return [];
  const addresses = (node.status?.addresses ?? []).filter(({ type }) => type === 'InternalIP');
  if (addresses.some(({ address }) => address === nodeIp)) return [];
  const addressList = addresses.map(({ address }) => address).join(', ');
  return [
    `a Node with name ${JSON.stringify(nodeName)} and status "Ready" already exists in the cluster, on ${addressList}; choose another --node-name, or delete that Node`,
  ];
}
