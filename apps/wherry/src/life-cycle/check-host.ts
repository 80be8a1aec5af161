import { checkCniPlugins } from '../doctor/check-cri.ts';
import { checkResolver } from '../doctor/check-resolver.ts';
import { evaluateHost } from '../doctor/evaluate-host.ts';
import { evaluateFirewall, gatherFirewall } from '../doctor/firewall.ts';
import { gatherRuntime } from '../doctor/gather-engine.ts';
import { gatherHost } from '../doctor/gather-host.ts';
import { hasAddress } from '../host/host-address.ts';
import { type Host, readHost, requiredPorts } from '../host/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { Progress } from '../host/progress.ts';
import { blockingProblems, failOnProblems, hostConflict, warningTexts } from '../init/host-checks.ts';
import { readRegistriesFile } from '../runtimes/registries-file.ts';
import { hasStoreData } from './start-control-plane.ts';

const leftoverStoreMessage =
  'this host still has the store data of another cluster; if you no longer need it, delete it with "wherry down" or "wherry reset"';

type CheckedHost = Pick<Host, 'role' | 'nodeName' | 'nodeIp' | 'runtimeEndpoint' | 'kubeletExtraArgs'> & {
  paths: ClusterPaths;
  ignorePreflightErrors: readonly string[];
  /** Whether the command turns on the live-restore of Docker. */
  liveRestore: boolean;
};

/**
 * Checks this host before `init` or `join` changes anything.
 * @returns warnings for the user
 * @throws {CliError} if the command cannot succeed
 */
export async function checkHost(verb: 'init' | 'join', options: CheckedHost): Promise<string[]> {
  const { paths, role, nodeName, nodeIp, runtimeEndpoint } = options;
  const existing = readHost(paths);
  failOnProblems([hostConflict(existing, { verb, role, nodeName }) ?? []].flat());
  if (existing === undefined && hasStoreData(paths)) failOnProblems([leftoverStoreMessage]);
  readRegistriesFile(paths);
  const flag = verb === 'init' ? '--apiserver-advertise-address' : '--node-ip';
  failOnProblems(hasAddress(nodeIp) ? [] : [`${flag} ${nodeIp} is not an address of this host`]);
  // An interrupted run may have started daemons that use their ports.
  const ports = existing === undefined ? requiredPorts(role) : [];
  const facts = await gatherHost({ paths, nodeName, nodeIp, runtimeEndpoint, ports, evictsForDisk: true });
  const firewall = await gatherFirewall(nodeIp);
  const findings = [
    ...evaluateHost(facts, role).filter(({ check }) => check !== 'live-restore' || !options.liveRestore),
    ...(firewall === undefined ? [] : [evaluateFirewall(firewall, role)]),
    ...(await checkResolver(nodeIp, options.kubeletExtraArgs)),
  ];
  failOnProblems(blockingProblems(findings, options.ignorePreflightErrors));
  return warningTexts(findings);
}

/** Checks the CNI plugins, which depend on the configuration of the cluster. @throws {CliError} if pods cannot run */
export async function checkPodNetworkPlugins(
  host: Host,
  ignored: readonly string[],
  progress: Progress,
): Promise<void> {
  const findings = checkCniPlugins(await gatherRuntime(host.runtimeEndpoint), host.cluster.podNetwork.backend);
  failOnProblems(blockingProblems(findings, ignored));
  for (const warning of warningTexts(findings)) progress.warn(warning);
}
