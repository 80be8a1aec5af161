import { blockingProblems, failOnProblems, hostConflict, warningTexts } from '../../checks/host-checks.ts';
import { checkApiAddressIsFree } from '../../checks/host/check-api-address.ts';
import { checkMachine, checkMachineForCluster } from '../../checks/host/check-list.ts';
import { checkNetworkSupport } from '../../checks/host/network-support.ts';
import { announcedAddress, type ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { type Host, requiredPorts } from '../../config/host.ts';
import { ipvsSchedulerOf, proxyModeOf } from '../../config/proxy-mode.ts';
import { setupOf } from '../../config/setup.ts';
import { asWarning } from '../../host/finding.ts';
import { readJoinedHost } from '../../host/host.ts';
import { hasAddress } from '../../host/network/host-address.ts';
import { listAddresses, type NodeAddresses } from '../../host/network/node-addresses.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { gatherRuntime } from '../../runtimes/engine-facts.ts';
import { checkRegistries } from '../../runtimes/apply-registries.ts';
import { protectRegistriesFile, readRegistriesFile } from '../../runtimes/registries-file.ts';
import { requireStore } from '../../store/missing-store.ts';
import { checksOfPrograms, installNodePrograms } from './install-missing.ts';
import { hasStoreData } from './start-control-plane.ts';

const leftoverStoreMessage =
  'this host still has the store data of another cluster; if you no longer need it, delete it with "wherry down" or "wherry reset"';

type CheckedHost = NodeAddresses &
  Pick<Host, 'role' | 'nodeName' | 'runtimeEndpoint' | 'kubeletExtraArgs'> & {
    paths: ClusterPaths;
    ignorePreflightErrors: readonly string[];
    /** Whether the command turns on the live-restore of Docker. */
    liveRestore: boolean;
    /** Whether to install missing programs and start the runtime, if all other checks pass. */
    installMissing?: boolean;
  };

/**
 * Checks this host before `init` or `join` changes anything.
 * @returns warnings for the user
 * @throws {CliError} if the command cannot succeed
 */
export async function checkHost(verb: 'init' | 'join', options: CheckedHost): Promise<string[]> {
  const { paths, role, nodeName } = options;
  const existing = readJoinedHost(paths);
  requireStore(paths);
  const conflict = hostConflict(existing, { verb, role, nodeName });
  if (conflict !== undefined) failOnProblems([conflict]);
  if (existing === undefined && hasStoreData(paths)) failOnProblems([leftoverStoreMessage]);
  protectRegistriesFile(paths, new Progress());
  const registries = readRegistriesFile(paths);
  const flag = verb === 'init' ? '--apiserver-advertise-address' : '--node-ip';
  const missing = listAddresses(options).filter((address) => !hasAddress(address));
  failOnProblems(missing.map((address) => `${flag} ${address} is not an address of this host`));
  // An interrupted run may have started daemons that use their ports.
  const ports = existing === undefined ? requiredPorts(role) : [];
  const thresholds = options.kubeletExtraArgs?.findLast(({ name }) => name === 'eviction-hard')?.value;
  const evictsForDisk = thresholds?.includes('fs.') ?? true;
  const query = { ...options, ports, evictsForDisk };
  if (options.installMissing === true) {
    const ignored = [...options.ignorePreflightErrors, ...checksOfPrograms];
    failOnProblems(blockingProblems((await checkMachine(query)).findings, ignored));
    await installNodePrograms(paths, options.runtimeEndpoint, new Progress());
  }
  const machine = await checkMachine(query);
  const findings = machine.findings.filter(({ check }) => check !== 'live-restore' || !options.liveRestore);
  failOnProblems(blockingProblems(findings, options.ignorePreflightErrors));
  if (registries !== undefined) await checkRegistries(paths, options.runtimeEndpoint, registries);
  return warningTexts(findings);
}

/** Runs the checks of `checkHost` for `up`, which only warns: it has no flag to ignore a check. */
export async function warnAboutHost(paths: ClusterPaths, host: Host, progress: Progress): Promise<void> {
  const { evictsForDisk } = setupOf(host);
  const { findings } = await checkMachine({ ...host, paths, ports: requiredPorts(host.role), evictsForDisk });
  for (const warning of warningTexts(findings.map(asWarning))) progress.warn(warning);
}

/**
 * Checks the requirements that depend on the configuration of the cluster: its IP families, proxy mode and pod network.
 * @throws {CliError} if pods or Services cannot work
 */
export async function checkClusterNetwork(host: Host, ignored: readonly string[], progress: Progress): Promise<void> {
  const findings = await checkMachineForCluster(host, await gatherRuntime(host.runtimeEndpoint));
  failOnProblems(blockingProblems(findings, ignored));
  for (const warning of warningTexts(findings)) progress.warn(warning);
}

/** @throws {CliError} if a new configuration has another proxy mode or scheduler, which this host does not support */
export async function checkProxyChange(before: ClusterConfiguration, after: ClusterConfiguration): Promise<void> {
  if (proxyModeOf(before) === proxyModeOf(after) && ipvsSchedulerOf(before) === ipvsSchedulerOf(after)) return;
  failOnProblems(blockingProblems(await checkNetworkSupport(after)));
}

/** @throws {CliError} if a machine has the address that the first control plane of a cluster would announce */
export async function requireFreeApiAddress(
  paths: ClusterPaths,
  { cluster }: Host,
  ignored: readonly string[],
): Promise<void> {
  // After an interrupted run, the cluster itself may have the address.
  const earlier = readJoinedHost(paths)?.cluster;
  if (earlier !== undefined && announcedAddress(earlier) === announcedAddress(cluster)) return;
  failOnProblems(blockingProblems(await checkApiAddressIsFree(cluster), ignored));
}
