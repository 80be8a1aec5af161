import { shellWord } from '@wherry/basics';
import { failOnProblems } from '../../checks/host-checks.ts';
import { controlPlaneLabel } from '../../config/host.ts';
import { isNewerVersion } from '../../daemons/managers/versions.ts';
import { mergeMessages } from './host-messages.ts';
import { changedNames, fixedDifferences, planSettings, type SettingChanges } from './host-settings.ts';
import { type FoundHost, sharesCluster } from './host-state.ts';
import type { HostsFile } from './hosts-file.ts';
import type { Tarball } from './tarball.ts';

const lastWithoutInstallMissing = '0.3.0';

export interface ApplyOptions {
  /** Whether hosts that have joined get the settings in the file. */
  updateSettings?: boolean;
  installMissing?: boolean;
  /** Without a value, no node is drained before its upgrade. */
  drainTimeoutMs?: number | undefined;
}

export interface PlannedHost extends FoundHost {
  nodeName: string;
  tarball: Tarball;
  action: 'init' | 'join' | 'upgrade' | 'configure' | 'none';
  /** The settings that change. They can go with any action but `none`. */
  changes: SettingChanges;
  /** The names of the settings that differ from the file, and stay. */
  kept: string[];
}

export interface Plan {
  /** Control planes come first. */
  hosts: PlannedHost[];
  /** The first control plane that has the cluster, or the one that creates it. */
  first: PlannedHost;
  options: ApplyOptions;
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
  options: ApplyOptions = {},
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
    const planned = { ...host, nodeName, tarball, ...planSettings(host, options.updateSettings === true) };
    if (host.record?.complete !== true) return { ...planned, action: host === origin ? 'init' : 'join' };
    const isCurrent = !host.isUpgrading && host.running.every((version) => version === tarball.version);
    if (!isCurrent) return { ...planned, action: 'upgrade' };
    return { ...planned, action: changedNames(planned.changes).length > 0 ? 'configure' : 'none' };
  });
  const first = hosts[0]!;
  failOnProblems(
    hosts.flatMap((host, index) => {
      const problem =
        duplicateProblem(host, hosts.slice(0, index)) ?? membershipProblem(host, first) ?? versionProblem(host);
      return problem === undefined ? [] : `${host.ssh} ${problem}`;
    }),
  );
  if (options.installMissing === true) failOnProblems(installMissingProblems(hosts));
  return { hosts, first, options, warnings: settingsWarnings(hosts, cluster) };
}

/** Returns a paragraph for the user if a cluster without workers gets new control planes, and otherwise no text. */
export function taintAdvice({ hosts }: Plan): string {
  const added = hosts.filter(({ action }) => action === 'init' || action === 'join');
  if (added.length === 0 || hosts.some(({ role }) => role === 'worker')) return '';
  const names = added.map(({ nodeName }) => shellWord(nodeName)).join(' ');
  const command = `wherry taint nodes ${names} ${controlPlaneLabel}-`;
  return `\nThe file lists no workers. To let your pods run on the new control planes, run:\n\n  ${command}\n`;
}

function installMissingProblems(hosts: readonly PlannedHost[]): string[] {
  const version = hosts.find(({ record }) => record?.complete !== true)?.tarball.version;
  if (version === undefined || isNewerVersion(version, lastWithoutInstallMissing)) return [];
  return [
    `Wherry ${releaseOf(version)} has no --install-missing; use a newer tarball, or install the programs and omit the flag`,
  ];
}

function tarballProblems(hosts: readonly FoundHost[], tarballs: readonly Tarball[]): string[] {
  const releases = new Set(tarballs.map(({ version }) => releaseOf(version)));
  if (releases.size > 1) return [`the tarballs have different versions: ${[...releases].join(', ')}`];
  if (new Set(tarballs.map(({ formats }) => formats)).size > 1)
    return ['the tarballs have different formats of the store; build them from one commit'];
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
  if (sharesCluster(host, first)) return undefined;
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

/** Removes the build, which differs between architectures. A version such as 1.0.0-rc.1 has a hyphen too. */
function releaseOf(version: string): string {
  return version.replace(/-[^-]*$/, '');
}

function settingsWarnings(hosts: readonly PlannedHost[], cluster: HostsFile['cluster']): string[] {
  const warnings = hosts.flatMap((host, index) => {
    const fixed = fixedDifferences(host, index === 0 ? cluster : undefined);
    const texts: string[] = [];
    if (fixed.length > 0) texts.push(`the file differs in ${fixed.join(', ')}, which only a new host or cluster gets`);
    if (host.kept.length > 0)
      texts.push(`the file differs in ${host.kept.join(', ')}; use --update-settings to apply it`);
    return texts.map((text) => ({ ssh: host.ssh, text }));
  });
  return mergeMessages(warnings);
}
