import { existsSync } from 'node:fs';
import { shellWord, parseIp } from '@wherry/basics';
import { readAddressState } from '@wherry/host';
import { Nftables, NftablesError } from '@wherry/nftables';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { ipvsSchedulerOf, proxyModeOf } from '../../config/proxy-mode.ts';
import { finding, onlyRootMessage, type Finding } from '../../host/finding.ts';
import { whyIpv6IsOff } from '../../host/network/host-address.ts';
import { linkRemedy } from '../../host/network/node-addresses.ts';
import {
  findPackageManager,
  type HostProgram,
  installHint,
  isOnPath,
  type PackageManager,
  proxyPrograms,
} from '../../host/packages.ts';
import { withContainerRemedies } from '../container/container-remedies.ts';
import { gatherIptables, isModuleAvailable } from '../facts/gather-kernel.ts';
import type { IptablesFacts } from '../facts/host-facts.ts';

/** Facts about the programs and parts of the kernel that the IP families and the proxy mode of a cluster need. */
export interface NetworkSupport {
  root: boolean;
  packageManager: PackageManager | undefined;
  ipv6Off: ReturnType<typeof whyIpv6IsOff>;
  /** Whether each necessary program is on PATH. */
  programs: Partial<Record<HostProgram, boolean>>;
  /** Whether the kernel has each necessary module or can load it; undefined if this is unknown. */
  modules: Record<string, boolean | undefined>;
  iptables: IptablesFacts | undefined;
}

/** Checks whether this host supports the IP families and the proxy mode of a cluster. */
export async function checkNetworkSupport(cluster: ClusterConfiguration): Promise<Finding[]> {
  const usesIptables = proxyModeOf(cluster) !== 'nftables';
  const [modules, iptables] = await Promise.all([gatherModules(cluster), usesIptables ? gatherIptables() : undefined]);
  const findings = evaluateNetworkSupport(cluster, {
    root: process.getuid?.() === 0,
    packageManager: findPackageManager(),
    ipv6Off: whyIpv6IsOff(),
    programs: Object.fromEntries(proxyPrograms(cluster).map((name) => [name, isOnPath(name)])),
    modules,
    iptables,
  });
  return withContainerRemedies(findings);
}

/** Checks only the modules, which no package manager installs. */
export async function checkProxyModules(cluster: ClusterConfiguration): Promise<Finding[]> {
  return withContainerRemedies(evaluateModules(cluster, await gatherModules(cluster)));
}

export function evaluateNetworkSupport(cluster: ClusterConfiguration, facts: NetworkSupport): Finding[] {
  const mode = proxyModeOf(cluster);
  const { ipv6Off, programs, packageManager } = facts;
  return [
    ...(familiesOf(cluster.networking).includes(6)
      ? [finding('IPv6', ipv6Off === undefined, { found: 'on', fatal: true, ...ipv6Off })]
      : []),
    ...proxyPrograms(cluster).map((name) =>
      finding(name, programs[name] === true, {
        found: 'installed',
        fatal: true,
        problem: `${name} is not installed: Services and network policies do not work in the proxy mode ${mode}`,
        remedy: installHint(name, packageManager),
      }),
    ),
    ...(mode === 'nftables' ? [] : [checkIptables(facts)]),
    ...evaluateModules(cluster, facts.modules),
  ];
}

function evaluateModules(cluster: ClusterConfiguration, modules: NetworkSupport['modules']): Finding[] {
  return Object.entries(modules).map(([name, present]) =>
    finding(name, present !== false, {
      found: present === true ? 'available' : 'cannot be detected from here',
      fatal: true,
      problem: `the kernel module ${name} is not available; it is needed for the proxy mode ${proxyModeOf(cluster)}`,
      remedy: `load it with "modprobe ${shellWord(name)}", install a kernel that includes it, or use the proxy mode iptables`,
    }),
  );
}

async function gatherModules(cluster: ClusterConfiguration): Promise<NetworkSupport['modules']> {
  const mode = proxyModeOf(cluster);
  if (mode === 'iptables' || mode === 'none') return {};
  if (mode === 'nftables') return { nf_tables: await hasNftables() };
  const scheduler = `ip_vs_${ipvsSchedulerOf(cluster)}`;
  return {
    // The kernel loads the other modules on demand. This one needs modprobe, and so the lists of modules.
    ip_vs: existsSync('/proc/net/ip_vs') || isModuleAvailable('ip_vs') === true,
    [scheduler]: isModuleAvailable(scheduler),
  };
}

async function hasNftables(): Promise<boolean | undefined> {
  try {
    await Nftables.open({ timeoutMs: 30_000 });
    return true;
  } catch (error) {
    if (!(error instanceof NftablesError)) throw error;
    // A missing program and missing permissions have their own checks.
    return error.code === 'unsupported' ? false : isModuleAvailable('nf_tables');
  }
}

function checkIptables({ iptables: found, root: isRoot }: NetworkSupport): Finding {
  if (!isRoot) return finding('iptables backend', true, { found: onlyRootMessage });
  // A missing iptables program has its own check.
  if (found === undefined) return finding('iptables backend', true, { found: '-' });
  const { version, backend, problem, rules } = found;
  if (problem !== undefined) {
    return finding('iptables backend', false, {
      fatal: true,
      problem: `iptables ${version} (${backend}) cannot read its rules: ${problem}`,
      remedy: backend === 'nf_tables' ? 'modprobe nf_tables' : 'modprobe ip_tables',
    });
  }
  const other = backend === 'legacy' ? 'nf_tables' : 'legacy';
  const otherRules = rules[other] ?? 0;
  return finding('iptables backend', otherRules === 0, {
    found: `${version} (${backend}), ${rules[backend] ?? 0} rules`,
    problem: `iptables uses the backend ${backend}, but another program has added ${otherRules} rules with ${other}: packets pass both sets of rules, in no defined order`,
    remedy: `make all programs use the same backend (update-alternatives --set iptables /usr/sbin/iptables-${backend === 'legacy' ? 'legacy' : 'nft'}), then reboot`,
  });
}

/**
 * Reports an address that only seems to be gone, because its interface does not work.
 * @param address any other text if the host has no known address
 */
export async function checkLateLink(address: string): Promise<Finding | undefined> {
  const { isAssigned, isUsable, delay } = await readAddressState(parseIp(address) === undefined ? 4 : address);
  return isAssigned && !isUsable
    ? { check: 'address', ok: false, fatal: true, problem: delay, remedy: linkRemedy }
    : undefined;
}
