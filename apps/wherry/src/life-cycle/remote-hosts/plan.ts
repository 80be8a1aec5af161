import { isMap } from '@wherry/apimachinery';
import { failOnProblems } from '../../checks/host-checks.ts';
import { isSameSettings } from '../../config/change-settings.ts';
import { withoutOwnEndpoint } from '../../config/cluster-configuration.ts';
import { removeEmptyFields } from '../../config/settings.ts';
import { splitAddresses } from '../../host/network/node-addresses.ts';
import { isNewerVersion } from '../../daemons/managers/versions.ts';
import type { HostState } from './host-state.ts';
import type { HostsFile, ListedHost } from './hosts-file.ts';
import type { SshTarget } from './ssh.ts';
import type { Tarball } from './tarball.ts';

export type FoundHost = ListedHost & SshTarget & HostState;

export interface PlannedHost extends FoundHost {
  nodeName: string;
  tarball: Tarball;
  action: 'init' | 'join' | 'upgrade' | 'none';
}

export interface Plan {
  /** Control planes come first. */
  hosts: PlannedHost[];
  /** The first control plane that has the cluster, or the one that creates it. */
  first: PlannedHost;
  warnings: string[];
}

/**
 * Decides the action for each host.
 * @throws {CliError} with all reasons why the file cannot be applied
 */
export function planHosts(
  found: readonly FoundHost[],
  tarballs: readonly Tarball[],
  cluster: HostsFile['cluster'],
): Plan {
  failOnProblems(tarballProblems(found, tarballs));
  const planes = found.filter(({ role }) => role === 'control-plane');
  const origin =
    planes.find(({ record }) => record?.complete) ??
    planes.find(({ record }) => record?.store?.state === 'new') ??
    planes[0]!;
  const hosts = [...new Set([origin, ...planes, ...found])].map((host): PlannedHost => {
    const tarball = tarballs.find(({ arch }) => arch === host.arch)!;
    const nodeName = (host.nodeRegistration?.name ?? host.record?.nodeName ?? host.hostname).toLowerCase();
    if (host.record?.complete !== true)
      return { ...host, nodeName, tarball, action: host === origin ? 'init' : 'join' };
    const isCurrent = !host.isUpgrading && host.running.every((version) => version === tarball.version);
    return { ...host, nodeName, tarball, action: isCurrent ? 'none' : 'upgrade' };
  });
  const first = hosts[0]!;
  failOnProblems(
    hosts.flatMap((host, index) => {
      const problem =
        duplicateProblem(host, hosts.slice(0, index)) ?? membershipProblem(host, first) ?? versionProblem(host);
      return problem === undefined ? [] : `${host.ssh} ${problem}`;
    }),
  );
  return {
    hosts,
    first,
    warnings: hosts.flatMap((host) => settingsWarnings(host, host === first ? cluster : undefined)),
  };
}

function tarballProblems(hosts: readonly FoundHost[], tarballs: readonly Tarball[]): string[] {
  if (new Set(tarballs.map(({ version }) => releaseOf(version))).size > 1)
    return ['the tarballs have different versions'];
  return hosts.flatMap(({ ssh, arch }) => {
    const { length } = tarballs.filter((tarball) => tarball.arch === arch);
    return length === 1 ? [] : `${ssh} needs one tarball for ${JSON.stringify(arch)}, but the file names ${length}`;
  });
}

function duplicateProblem(host: PlannedHost, earlier: readonly PlannedHost[]): string | undefined {
  const same = earlier.find(({ bootId, hostname }) => bootId === host.bootId && hostname === host.hostname);
  if (same !== undefined) return `is the same host as ${same.ssh}`;
  const namesake = earlier.find(({ nodeName }) => nodeName === host.nodeName);
  return namesake && `has the same node name as ${namesake.ssh}; set nodeRegistration.name`;
}

function membershipProblem(host: PlannedHost, first: PlannedHost): string | undefined {
  const { record, authorities, role, nodeName } = host;
  const remedy = 'correct the file, or run "wherry reset" on that host';
  if (record !== undefined && (record.role !== role || record.nodeName !== nodeName))
    return `is the ${record.role} ${JSON.stringify(record.nodeName)}, but the file makes it the ${role} ${JSON.stringify(nodeName)}; ${remedy}`;
  if (authorities.length === 0) return record?.complete ? 'has lost /etc/wherry/pki/ca.crt' : undefined;
  if (first.action === 'init' && first.record?.store?.state !== 'new')
    return `has a cluster, but the file lists no control plane that "wherry init" or "wherry join" has set up; ${remedy}`;
  if (authorities.some((hash) => first.authorities.includes(hash))) return undefined;
  const missed =
    role === 'worker' ? '. If it was off while the keys were replaced, run "wherry join" there instead' : '';
  return `belongs to another cluster than ${first.ssh}; ${remedy}${missed}`;
}

function versionProblem({ record, hasServices, running, tarball }: PlannedHost): string | undefined {
  if (record?.complete !== true) return undefined;
  if (!hasServices)
    return 'has lost its files in /var/lib/wherry/services; mount the disk of /var/lib/wherry, and run "wherry restart" on that host';
  if (running.length === 0) return 'runs Wherry neither from the tarball in /usr/local nor from the Debian package';
  const newer = running.find((one) => isNewerVersion(one, tarball.version));
  return newer && `runs ${JSON.stringify(newer)}, which is newer than the tarball`;
}

function releaseOf(version: string): string {
  return version.replace(/-.*/s, '');
}

/** The settings in the file apply only to new hosts, so that the file never undoes `wherry settings`. */
function settingsWarnings(
  { ssh, record, nodeIP, nodeRegistration }: PlannedHost,
  cluster: HostsFile['cluster'],
): string[] {
  if (record?.complete !== true) return [];
  const wanted = {
    ...(cluster && withoutOwnEndpoint(cluster, record.nodeIp)),
    kubeletExtraArgs: nodeRegistration?.kubeletExtraArgs,
  };
  const present = { backup: { interval: '0' }, ...record.cluster, kubeletExtraArgs: record.kubeletExtraArgs };
  const fields = differences(removeEmptyFields(wanted), present, []);
  if (splitAddresses(nodeIP).some((ip) => ip !== record.nodeIp && ip !== record.secondaryNodeIp)) fields.push('nodeIP');
  return fields.length === 0 ? [] : [`${ssh} keeps its settings, which differ from the file in ${fields.join(', ')}`];
}

function differences(wanted: unknown, present: unknown, path: readonly string[]): string[] {
  if (!isMap(wanted)) return isSameSettings(wanted, present) ? [] : [path.join('.')];
  return Object.entries(wanted).flatMap(([key, value]) =>
    differences(value, isMap(present) ? present[key] : undefined, [...path, key]),
  );
}
