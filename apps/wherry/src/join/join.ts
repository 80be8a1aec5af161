import { join as joinPath } from 'node:path';
import type { RestClient } from '@wherry/client';
import { readFileIfPresent, writePublicFile } from '@wherry/pki';
import { findFlagProblems } from '../daemons/check-flags.ts';
import { hostDaemons } from '../daemons/host-daemons.ts';
import { hasStoreData, leftoverStoreMessage } from '../life-cycle/start-control-plane.ts';
import { prepareHostFolders, type SetupContext } from '../life-cycle/start-daemons.ts';
import { findNode, isNodeReady, startNode } from '../life-cycle/start-node.ts';
import { evaluateHost } from '../doctor/evaluate-host.ts';
import { gatherHost } from '../doctor/gather-host.ts';
import { hasAddress, hostNetworks } from '../host/host-address.ts';
import { hostControlPlane, type Host, requiredPorts, readHost, writeHost } from '../host/host.ts';
import { Progress } from '../host/progress.ts';
import { rangeConflicts, isClusterAddress } from '../init/cluster-configuration.ts';
import { blockingProblems, failOnProblems, warningTexts, hostConflict } from '../init/host-checks.ts';
import { chooseServiceManager } from '../daemon-managers/choose-service-manager.ts';
import { extraArgsOf } from '../settings/settings.ts';
import { buildAppImages } from '../addons/app-images.ts';
import { dockerClient } from '../host/docker-engine.ts';
import { registerControlPlane, checkSharedFiles, joinControlPlane, fetchSharedFiles } from './join-control-plane.ts';
import { discoverCluster, type DiscoveredCluster } from './join-discovery.ts';
import type { JoinOptions } from './join-options.ts';

const rangeConflictFix = 'use another network on this host, or create the cluster again with other ranges';

/** Joins this host to a cluster. It is safe to run it again if it was interrupted. */
export async function join(options: JoinOptions): Promise<string> {
  const { paths, role, nodeName, nodeIp, dockerEndpoint, kubeletExtraArgs, token } = options;
  const existing = readHost(paths);
  await checkHost(options, existing);
  const progress = new Progress();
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

  const node = { role, nodeName, nodeIp, dockerEndpoint, kubeletExtraArgs };
  const host: Host = { ...node, cluster, store: existing?.store, complete: false };
  failOnProblems(await findFlagProblems(hostDaemons(paths, host), extraArgsOf(host, paths)));
  if (role === 'control-plane')
    await progress.step('certificates of control planes', () =>
      fetchSharedFiles(bootstrap, paths.pki, options.certificateKey),
    );
  const context: SetupContext = { paths, host, services: chooseServiceManager(paths), progress };
  writeHost(paths, host);
  prepareHostFolders(paths);
  // The images are built in the background. Pods of add-ons may be scheduled on this host.
  const images = buildAppImages(dockerClient(dockerEndpoint), paths, 'shared');
  await writePublicFile(joinPath(paths.pki, 'ca.crt'), caPem);
  const isControlPlane = role === 'control-plane';
  const joined = isControlPlane ? await joinControlPlane(context, servers) : context;
  const nodeServers = isControlPlane ? [...new Set([hostControlPlane(host).url, ...servers])] : servers;
  await startNode(joined, { caPem, servers: nodeServers, token, bootstrap });
  if (isControlPlane) await registerControlPlane(joined);
  let missing: string[] = [];
  await progress.step('images of add-ons', async () => {
    missing = await images.all();
  });
  printWarnings(missing);
  writeHost(paths, { ...joined.host, complete: true });
  return `\nThis host has joined the cluster as ${role} ${nodeName}. Run "wherry get nodes" on a control plane to see it.\n`;
}

/** Checks the host before anything is changed and before the cluster is contacted. */
async function checkHost(options: JoinOptions, existing: Host | undefined): Promise<void> {
  const { paths, role, nodeName, nodeIp, dockerEndpoint } = options;
  const taken = hostConflict(existing, { verb: 'join', role, nodeName });
  failOnProblems(taken === undefined ? [] : [taken]);
  if (existing === undefined && hasStoreData(paths)) failOnProblems([leftoverStoreMessage]);
  failOnProblems(hasAddress(nodeIp) ? [] : [`--node-ip ${nodeIp} is not an address of this host`]);
  // An interrupted run may have started daemons that use their ports.
  const ports = existing === undefined ? requiredPorts(role) : [];
  const findings = evaluateHost(
    await gatherHost({ paths, nodeName, nodeIp, dockerEndpoint, ports, evictsForDisk: true }),
    role,
  );
  failOnProblems(blockingProblems(findings, options.ignorePreflightErrors));
  if (role === 'control-plane') await checkSharedFiles(paths.pki, options.certificateKey);
  printWarnings(warningTexts(findings));
}

function printWarnings(lines: readonly string[]): void {
  for (const line of lines) process.stderr.write(`  warn ${line}\n`);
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
