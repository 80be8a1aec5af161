import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps } from '@wherry/api';
import { familyOf, retry } from '@wherry/basics';
import { isTemporaryFailure, RestClient } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { readAddressState } from '@wherry/host';
import { type KeyPair, writePublicFile } from '@wherry/pki';
import { areCaCertsPinned, caCertHashes, parseCaCertHash } from '../../certs/bootstrap/ca-cert-hash.ts';
import { clusterInfoName, clusterInfoNamespace, parseClusterInfo } from '../../certs/bootstrap/cluster-info.ts';
import {
  kubeletIdentity,
  kubeProxyIdentity,
  requestClientCertificate,
} from '../../certs/bootstrap/request-client-certificate.ts';
import { rejoinRemedy } from '../../certs/check-certificates.ts';
import { certificatePath, findCertificates, isValidAt } from '../../certs/find-certificates.ts';
import { kubeletClientCertificate } from '../../certs/known-certificates.ts';
import { saveCertificate } from '../../certs/renew-certificates.ts';
import { removeOldKubeletCertificates } from '../../certs/rotation/change-files.ts';
import { readPlan } from '../../certs/rotation/plan.ts';
import { progressPath } from '../../certs/rotation/stages.ts';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { findDamagedCredentials } from '../../checks/files/damaged-credentials.ts';
import { blockingProblems, failOnProblems, newAddressProblems } from '../../checks/host-checks.ts';
import { evaluateClocks } from '../../checks/host/check-clock.ts';
import { parseEndpoint } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { compareClock } from '../../host/clock.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { forgetKubeletStore } from '../../host/files/kubelet-store.ts';
import { writeHost, requireHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { certificateUser, changeServers, writeKubeconfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { addressesToward, hasAddress } from '../../host/network/host-address.ts';
import { chooseAddresses, listAddresses, waitForAddresses } from '../../host/network/node-addresses.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { enableLiveRestore } from '../../runtimes/docker-configuration.ts';
import { joinWireguard } from '../steps/join-wireguard.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { startDaemons } from '../steps/start-daemons.ts';
import { waitForNode } from '../steps/start-node.ts';
import { discoverCluster, explainRejectedToken } from './join-discovery.ts';
import type { JoinOptions } from './join-options.ts';

const reachTimeoutMs = 30_000;

/**
 * Repairs a worker in place: it changes to the given server and to its own current address, and replaces certificates
 * that are not valid. It trusts the authority that it already has, or with a token and a hash the one that has replaced
 * it. Nothing changes before the server is verified and has signed the certificates.
 */
export async function rejoin(options: JoinOptions): Promise<string> {
  const { paths, nodeName, token } = options;
  const before = requireHost(paths);
  const known = readCaCertificate(paths);
  const caPem = nodeName === before.nodeName ? await currentAuthorities(options, known) : undefined;
  if (caPem === undefined)
    throw new CliError(
      `this host already belongs to a cluster, as worker ${before.nodeName}; run "wherry reset" first`,
    );
  const host = { ...before, ...(await currentAddresses(before, options)), movedFrom: undefined };
  failOnProblems(newAddressProblems(host));
  await checkHostFlags(paths, host);
  const progress = new Progress();
  let servers: readonly string[] = [];
  await progress.step('cluster', async () => (servers = await fetchServers(options, caPem)).join(', '));
  let pairs: { kubelet: KeyPair; proxy: KeyPair } | undefined;
  const invalid = caPem === known ? invalidCertificates(paths, host) : ['ca.crt'];
  if (invalid.length > 0) {
    if (token === '')
      throw new CliError(`${invalid.join(' and ')} must be replaced, which needs a token; ${rejoinRemedy}`);
    await progress.step('certificates', async () => {
      pairs = await requestCertificates({ servers, ca: caPem, token }, nodeName);
    });
  }
  if (options.liveRestore) await progress.step('live-restore', () => enableLiveRestore(host.runtimeEndpoint));
  using _lock = await lockHost(paths);
  if (pairs !== undefined) await saveCredentials(paths, caPem, servers, pairs);
  changeServers(paths, () => servers);
  writeHost(paths, host);
  const context = { paths, host, daemons: chooseServiceManager(paths), progress, mustRestart: () => true };
  // If the cluster is split, the given server is the owner's choice.
  await context.daemons.stop('kubelet');
  forgetKubeletStore(paths);
  const startMs = Date.now();
  await startDaemons(context, ['kubelet', 'kube-proxy']);
  await context.daemons.scheduleMaintenance();
  await using client = openHostClient(paths);
  await waitForNode(context, client, startMs);
  if (token !== '' && host.cluster.podNetwork.backend === 'wireguard') {
    await using bootstrap = new RestClient({ servers, ca: caPem, token });
    await joinWireguard(context, bootstrap).catch((error: unknown) => Promise.reject(explainRejectedToken(error)));
  }
  return `\nThis host is back in the cluster as worker ${nodeName}.\n`;
}

/** Returns undefined if the given hashes are those of another cluster. */
async function currentAuthorities(options: JoinOptions, known: string): Promise<string | undefined> {
  const pins = options.caCertHashes.map(parseCaCertHash);
  if (pins.length === 0 || areCaCertsPinned(known, pins)) return known;
  if (options.token === '') return undefined;
  const { caPem, bootstrap } = await discoverCluster(options).catch((error: unknown) => {
    throw new CliError(
      `this host already belongs to a cluster with another authority, and ${(error as Error).message}`,
    );
  });
  await using _ = bootstrap;
  return (await readPlan(bootstrap, caPem))?.former.includes(caCertHashes(known)[0]!) ? caPem : undefined;
}

/** A recorded address stays, unless the command gives another one of its family, or it is gone and no flag gave it. */
async function currentAddresses(
  host: Host,
  { givenIps, endpoint }: JoinOptions,
): Promise<Pick<Host, 'nodeIp' | 'secondaryNodeIp' | 'followsAddress'>> {
  const recorded = listAddresses(host).filter((ip) => givenIps.every((given) => familyOf(given) !== familyOf(ip)));
  await waitForAddresses([], givenIps);
  for (const address of recorded)
    if ((await readAddressState(address)).isAssigned) await waitForAddresses([], [address]);
  const gone = recorded.find((address) => !hasAddress(address));
  if (gone !== undefined && host.followsAddress !== true)
    throw new CliError(`the address ${gone} of this host is gone; give the new one with --node-ip`);
  const preferred = [...recorded.filter(hasAddress), ...(await addressesToward(parseEndpoint(endpoint)!.host))];
  const followsAddress = givenIps.length === 0 && host.followsAddress === true;
  return { ...chooseAddresses(host.cluster.networking, givenIps, preferred), followsAddress };
}

/** Returns the apiservers from cluster-info, which is public. The connection is verified with the given authority. */
async function fetchServers({ endpoint, ignorePreflightErrors }: JoinOptions, ca: string): Promise<readonly string[]> {
  const source = `https://${endpoint}`;
  await using client = new RestClient({ servers: [source], ca });
  const path = client.resource(configMaps).path(clusterInfoNamespace, clusterInfoName);
  const fetchInfo = async () => {
    const requestedAt = Date.now();
    const { headers } = await client.raw({ method: 'GET', path, timeoutMs: reachTimeoutMs });
    const clock = compareClock(headers['date'], requestedAt, Date.now());
    const { data } = await client.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace });
    return { clock, servers: parseClusterInfo(data?.['kubeconfig'] ?? '').servers };
  };
  const isTemporary = (error: unknown): boolean => isTemporaryFailure(error) && !/certificate/.test(String(error));
  const { clock, servers } = await retry(fetchInfo, { timeoutMs: reachTimeoutMs, intervalMs: 500, isTemporary }).catch(
    (error: unknown) => {
      throw new CliError(
        `${endpoint} was not verified as an apiserver of this host's cluster: ${(error as Error).message}. Check the address and the clocks; to join another cluster, run "wherry reset" first`,
      );
    },
  );
  if (clock !== undefined)
    failOnProblems(blockingProblems(evaluateClocks([{ source, ...clock }]), ignorePreflightErrors));
  return servers;
}

export function invalidCertificates(paths: ClusterPaths, host: Host): string[] {
  const damaged = findDamagedCredentials(paths, host).flatMap(({ files }) => files);
  if (damaged.length > 0) return [...new Set(damaged)];
  const { certificates } = findCertificates(paths);
  return [kubeletClientCertificate.name, 'kube-proxy.kubeconfig'].filter((name) => {
    const cert = certificates.find(({ known }) => known.name === name)?.cert;
    return cert === undefined || !isValidAt(cert, new Date());
  });
}

async function requestCertificates(
  config: { servers: readonly string[]; ca: string; token: string },
  nodeName: string,
): Promise<{ kubelet: KeyPair; proxy: KeyPair }> {
  await using bootstrap = new RestClient(config);
  try {
    const kubelet = await requestClientCertificate(bootstrap, kubeletIdentity(nodeName));
    return { kubelet, proxy: await requestClientCertificate(bootstrap, kubeProxyIdentity) };
  } catch (error) {
    throw explainRejectedToken(error);
  }
}

/** Writes both kubeconfigs anew, because they may be damaged too. */
async function saveCredentials(
  paths: ClusterPaths,
  caPem: string,
  servers: readonly string[],
  pairs: { kubelet: KeyPair; proxy: KeyPair },
): Promise<void> {
  await saveCertificate(paths, kubeletClientCertificate, pairs.kubelet);
  const file = certificatePath(paths, kubeletClientCertificate);
  writeKubeconfig(paths, 'kubelet', caPem, servers, { 'client-certificate': file, 'client-key': file });
  writeKubeconfig(paths, 'kube-proxy', caPem, servers, certificateUser(pairs.proxy));
  if (caPem === readCaCertificate(paths)) return;
  removeOldKubeletCertificates(paths, caPem);
  rmSync(progressPath(paths), { force: true });
  await writePublicFile(join(paths.pki, 'ca.crt'), caPem);
}
