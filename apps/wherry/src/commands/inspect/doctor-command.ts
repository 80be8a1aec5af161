import { hostname } from 'node:os';
import {
  bool,
  type CommandSpec,
  describeSystemErrors,
  type Invocation,
  withTypedName,
  SilentExit,
  string,
  CliError,
} from '@wherry/command-line';
import {
  cisBenchmarkVersion,
  controlResultRows,
  runCisBenchmark,
  formatBenchmarkSummary,
} from '../../checks/cis/benchmark.ts';
import { gatherCisFacts } from '../../checks/cis/gather-cis.ts';
import { checkBackups } from '../../checks/cluster/check-backups.ts';
import { checkAcme } from '../../checks/cluster/check-acme.ts';
import { checkMembership, orUnchecked } from '../../checks/cluster/check-membership.ts';
import { checkSharedVolumes, missingNfsPrograms } from '../../checks/cluster/check-shared-volumes.ts';
import { gatherClocks } from '../../checks/cluster/gather-clocks.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { checkImageDamage } from '../../checks/host/check-image-damage.ts';
import { checkMachine, checkMachineForCluster } from '../../checks/host/check-list.ts';
import { evaluateClocks } from '../../checks/host/check-clock.ts';
import { type ClusterConfiguration, defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { type Host, requiredPorts } from '../../config/host.ts';
import { withNetworkFlags } from '../../config/network-flags.ts';
import { proxyModeProblems } from '../../config/proxy-mode.ts';
import type { Settings } from '../../config/settings.ts';
import { setupOf } from '../../config/setup.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { installedRuntime, listeningRuntime } from '../../host/choose-runtime.ts';
import { checkKubeletLink } from '../../host/files/kubelet-link.ts';
import { mayReadHostFiles } from '../../host/find-clusters.ts';
import { finding, type Finding } from '../../host/finding.ts';
import { readHost, findCompleteHost, isUpHost } from '../../host/host.ts';
import { clusterClientConfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import { anyOwnAddress, ownAddresses } from '../../host/network/host-address.ts';
import { listAddresses, type NodeAddresses, splitAddresses } from '../../host/network/node-addresses.ts';
import { findPackageManager, installHint, isOnPath } from '../../host/packages.ts';
import { type ClusterPaths, clusterPaths, commandFor } from '../../host/paths.ts';
import { findRunningDaemons } from '../../host/processes/running-daemons.ts';
import { Progress } from '../../host/progress.ts';
import { countControlPlanes } from '../../host/store-folders.ts';
import { installNetworkPrograms, installNodePrograms } from '../../life-cycle/steps/install-missing.ts';
import { installPrograms } from '../../runtimes/ensure-runtime.ts';
import { givenRuntime, installMissingFlag, runtimeFlags, noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { asRoot } from '../needs/refusals.ts';
import { outputFlags, printTable } from '../output.ts';

export const doctorCommand: CommandSpec = defineClusterCommand({
  name: 'doctor',
  summary: 'Check this host for problems, and suggest how to fix them',
  usage: '[flags]',
  description: `Check whether this host meets the requirements of Wherry's daemons, and suggest a fix for each problem.

You can run the command before or after the host joins a cluster. It changes nothing, except with --install-missing. The
exit code is 1 if a check fails (FAIL); warnings do not count. In a cluster, it also checks the certificates, and tries the
cluster's DNS, the connections to the other nodes, and the export of shared volumes.

With --cis, the command checks the running cluster and this host against the CIS Kubernetes Benchmark instead. Run it on
each host.`,
  flags: {
    ...outputFlags,
    cis: bool('Check the controls of the CIS Kubernetes Benchmark'),
    home: string('Directory of the cluster, if "init" or "join" was run with --home'),
    'node-name': string("Name of the node (default: the host's name)"),
    'node-ip': string('IP address of the node (default: the address of the interface with the default route)'),
    'proxy-mode': string(
      'Check the requirements of this proxy mode: iptables, nftables, ipvs or none (default: that of the cluster)',
    ),
    ...runtimeFlags,
    ...installMissingFlag,
  },
  needs: ({ flags }) => {
    if (flags.cis) return ['host', 'root'];
    return flags['install-missing'] ? ['root'] : [];
  },
  checkArguments: noArguments,
  run: async (invocation) => {
    const { flags } = invocation;
    const paths = clusterPaths(flags.home || undefined);
    if (flags.cis) return await checkCisBenchmark(invocation, paths);
    const { host, isUp, findings: recordFindings } = readKnownHost(paths);
    const settings: Settings = host ?? { cluster: defaultClusterConfiguration() };
    const cluster = withNetworkFlags(settings.cluster, { proxyMode: flags['proxy-mode'] || undefined });
    failOnProblems(proxyModeProblems(cluster));
    const defaults = hostOrDefaults(host, cluster, splitAddresses(flags['node-ip'] || undefined));
    const role = host?.role ?? 'control-plane';
    const localControlPlanes = isUp ? countControlPlanes(paths) : undefined;
    // A runtime that hangs is chosen too, so that the check of the runtime reports it.
    const runtimeEndpoint =
      givenRuntime(flags) ?? host?.runtimeEndpoint ?? (await listeningRuntime()) ?? installedRuntime();
    if (flags['install-missing']) await installMissing(paths, runtimeEndpoint, cluster);
    const machine = await checkMachine({
      paths,
      role,
      kubeletExtraArgs: settings.kubeletExtraArgs,
      nodeName: flags['node-name'] || defaults.nodeName,
      nodeIp: defaults.nodeIp,
      runtimeEndpoint,
      ports: requiredPorts(role),
      evictsForDisk: setupOf({ localControlPlanes }).evictsForDisk,
    });
    const forCluster = await checkMachineForCluster({ ...defaults, role, cluster, localControlPlanes }, machine.engine);
    const asMember = (
      await Promise.all([checkClocks(paths), checkAsMember(paths, recordFindings.length === 0)])
    ).flat();
    const findings = [
      ...recordFindings,
      ...machine.findings,
      ...forCluster.filter(({ check }) => !asMember.some((stricter) => stricter.check === check)),
      checkKubeletLink(
        paths,
        findRunningDaemons(paths).some(({ app }) => app === 'kubelet'),
      ),
      // A cluster of `up` has no other node to which a volume could move.
      ...(isUp ? [] : [checkRsync()]),
      ...asMember,
      ...(recordFindings.length > 0 ? [] : await checkScheduledBackups(paths)),
    ];
    printFindings(invocation, findings);
    if (findings.some(({ ok, fatal }) => !ok && fatal)) throw new SilentExit(1);
  },
});

async function installMissing(paths: ClusterPaths, endpoint: string, cluster: ClusterConfiguration): Promise<void> {
  const progress = new Progress();
  await installNodePrograms(paths, endpoint, progress);
  await installNetworkPrograms(cluster, progress);
  const forNfs = await missingNfsPrograms(paths).catch(({ message }: Error) => {
    progress.warn(`cannot tell whether this host needs the programs for NFS: ${message}`);
    return [];
  });
  if (forNfs.length > 0) await progress.step('NFS programs', () => installPrograms(forNfs, progress));
}

function readKnownHost(paths: ClusterPaths): { host?: Host | undefined; isUp: boolean; findings: Finding[] } {
  const isUp = isUpHost(paths);
  try {
    return { host: readHost(paths), isUp, findings: [] };
  } catch (error) {
    // Only root can read the record. The defaults describe the machine well enough.
    if (!mayReadHostFiles(paths)) return { isUp, findings: [] };
    const check = isUp ? 'settings' : 'record';
    return { isUp, findings: [{ check, ok: false, fatal: true, problem: (error as Error).message }] };
  }
}

/** Returns the host's record or default values, even if the host has no IP address, so that other checks run. */
function hostOrDefaults(
  host: Host | undefined,
  { networking }: ClusterConfiguration,
  given: readonly string[],
): NodeAddresses & Pick<Host, 'nodeName'> {
  const known =
    host === undefined || !setupOf(host).keepsAddress
      ? familiesOf(networking).flatMap((family) => ownAddresses(family)[0]?.address ?? [])
      : listAddresses(host);
  const [nodeIp = anyOwnAddress() ?? 'none', secondaryNodeIp] = given.length > 0 ? given : known;
  return { nodeName: host?.nodeName ?? hostname().toLowerCase(), nodeIp, secondaryNodeIp };
}

/** Only root can read the certificates and kubeconfigs, so other users get no findings. */
async function checkAsMember(paths: ClusterPaths, isRecordReadable: boolean): Promise<Finding[]> {
  const host = isRecordReadable && process.getuid?.() === 0 ? findCompleteHost(paths) : undefined;
  if (host === undefined) return [];
  const checks = [
    checkMembership(paths, host, new Date()),
    checkSharedVolumes(paths, host),
    checkAcme(paths),
    orUnchecked('files of images', () => checkImageDamage(paths, host.runtimeEndpoint)),
  ];
  return (await Promise.all(checks)).flat();
}

function checkRsync(): Finding {
  return finding('rsync', isOnPath('rsync'), {
    found: 'installed',
    problem: 'rsync is not installed: volumes cannot move to or from this node',
    remedy: installHint('rsync', findPackageManager()),
  });
}

async function checkClocks(paths: ClusterPaths): Promise<Finding[]> {
  if (!mayReadHostFiles(paths)) return [];
  try {
    const access = clusterClientConfig(paths);
    return access === undefined ? [] : evaluateClocks(await gatherClocks(access));
  } catch (error) {
    const remedy = 'run "wherry maintain"';
    return [{ check: 'kubeconfig', ok: false, fatal: false, problem: (error as Error).message, remedy }];
  }
}

/** Checks the scheduled backups. Only root can read them, so other users get no findings. */
async function checkScheduledBackups(paths: ClusterPaths): Promise<Finding[]> {
  if (process.getuid?.() !== 0) return [];
  return (await checkBackups(paths, chooseDaemonManager(paths), new Date())).map(
    ({ directory, count, problem, remedy }) => ({
      check: 'backups',
      ok: problem === undefined,
      fatal: false,
      found: `${count} in ${directory}`,
      problem,
      remedy,
    }),
  );
}

function printFindings(invocation: Invocation<typeof outputFlags>, findings: readonly Finding[]): void {
  const { argv, commands, io } = invocation;
  const remedy = `run: ${asRoot(argv).trim()}`;
  const shown = findings.map((found) => (found.check === 'root' && !found.ok ? { ...found, remedy } : found));
  const rows = shown.flatMap(tableRows).map((row) => row.map((cell) => withTypedName(cell, commands, io)));
  printTable(invocation, { columns: ['CHECK', '', 'FOUND'], rows, json: shown });
}

function tableRows({ check, ok, fatal, found, problem, remedy }: Finding): string[][] {
  if (ok) return [[check, 'ok', found ?? '']];
  const row = [check, fatal ? 'FAIL' : 'warn', describeSystemErrors(problem ?? '')];
  return remedy === undefined ? [row] : [row, ['', '', `-> ${remedy}`]];
}

/** Prints the result of each control. The exit code is 1 if one fails. */
async function checkCisBenchmark(
  invocation: { flags: { output: string }; out(text: string): void },
  paths: ClusterPaths,
): Promise<void> {
  const facts = await gatherCisFacts(paths);
  if (facts.daemons.length === 0)
    throw new CliError(`the daemons of this host do not run; "${commandFor(paths, 'status')}" shows how to start them`);
  const results = runCisBenchmark(facts, paths.home === clusterPaths().home ? undefined : paths.home);
  const columns = ['CONTROL', 'TITLE', '', 'FOUND'];
  printTable(invocation, { columns, rows: controlResultRows(results), json: results });
  if (invocation.flags.output === '')
    invocation.out(`\nCIS Kubernetes Benchmark ${cisBenchmarkVersion}: ${formatBenchmarkSummary(results)}.\n`);
  if (results.some(({ status }) => status === 'fail')) throw new SilentExit(1);
}
