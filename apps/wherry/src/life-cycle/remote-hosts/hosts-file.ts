import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { failOnProblems } from '../../checks/host-checks.ts';
import { hostBackupProblems } from '../../config/backup-settings.ts';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { type HostListEntry, parseHostsConfiguration } from '../../config/configuration-file.ts';
import type { Host } from '../../config/host.ts';
import { notificationProblems, type NotificationSettings } from '../../config/notification-settings.ts';
import { hostSettings } from '../../config/setting-table.ts';
import { rowsOf, valueProblems } from '../../config/setting.ts';
import type { Settings } from '../../config/settings.ts';
import { defaultDockerEndpoint } from '../../host/paths.ts';
import { decodeRegistries } from '../../runtimes/registries/decode.ts';
import { initOptions, initProblems } from '../create/init-options.ts';

export interface ListedHost extends HostListEntry {
  /** The destination for ssh. */
  ssh: string;
  role: Host['role'];
  /** The same for all hosts. */
  notifications?: NotificationSettings | undefined;
}

/** The file of `wherry hosts apply`, with absolute paths. */
export interface HostsFile {
  hosts: ListedHost[];
  tarballs: string[];
  kubeconfig: string;
  cluster: ClusterConfiguration | undefined;
}

/** ssh passes the destination to the shell of a ProxyCommand, so it must have no special characters. */
const destinationPattern = /^(ssh:\/\/)?(\w[\w.-]*@)*(\w[\w.:-]*|\[[\da-fA-F:]+\](:\d+)?)$/;
/** These values replace those that only the host knows. */
const placeholders = { nodeName: 'host', runtimeEndpoint: defaultDockerEndpoint };

/** @throws {Error} with all problems that can be found without the hosts */
export function parseHostsFile(text: string, path: string): HostsFile {
  const { list, cluster } = parseHostsConfiguration(text, path);
  if (list === undefined) throw new Error(`${path}: the file contains no HostList`);
  const { hosts = [], tarballs = [], kubeconfig, registries, notifications } = list;
  const options = initOptions({}, { cluster }, placeholders);
  const problems = hosts.flatMap((host, index) => {
    const found = [...entryProblems(host), ...settingProblems(host, options.cluster)];
    return found.map((problem) => `hosts[${index}]: ${problem}`);
  });
  problems.push(...initProblems(options), ...registriesProblems(registries));
  if (notifications !== undefined)
    problems.push(...notificationProblems(notifications).map((problem) => `notifications: ${problem}`));
  if (tarballs.length === 0) problems.push('tarballs: name a tarball of Wherry for each architecture of the hosts');
  if (!hosts.some(({ role }) => role === 'control-plane')) problems.push('hosts: no host has the role control-plane');
  failOnProblems(problems.map((problem) => `${path}: ${problem}`));
  const absolute = (name: string): string => resolve(dirname(path), name.replace(/^~(?=\/)/, homedir));
  return {
    hosts: hosts.map((host) => ({ ...host, registries: host.registries ?? registries, notifications })) as ListedHost[],
    tarballs: tarballs.map(absolute),
    kubeconfig: absolute(kubeconfig || 'admin.kubeconfig'),
    cluster,
  };
}

/** Names the credentials that a file contains, if it has any. */
export function credentialsIn({ hosts }: HostsFile): string | undefined {
  const configs = hosts.flatMap(({ registries }) => [...decodeRegistries(registries).configs.values()]);
  if (configs.some(({ login }) => login !== undefined)) return 'logins for registries';
  return hosts.some(({ notifications }) => notifications !== undefined) ? 'URLs for notifications' : undefined;
}

function entryProblems({ ssh = '', role = '', nodeIP, nodeRegistration }: HostListEntry): string[] {
  const problems = initProblems(initOptions({ nodeIp: nodeIP }, { init: { nodeRegistration } }, placeholders));
  if (!destinationPattern.test(ssh) || /^[^:]+:\d+$/.test(ssh))
    problems.push(`ssh: ${JSON.stringify(ssh)} is not HOST, USER@HOST or ssh://USER@HOST:PORT`);
  if (role !== 'control-plane' && role !== 'worker')
    problems.push(`role: ${JSON.stringify(role)} is not control-plane or worker`);
  return problems;
}

function settingProblems(entry: HostListEntry, cluster: ClusterConfiguration): string[] {
  const problems = [...valueProblems(entry, rowsOf(hostSettings)), ...registriesProblems(entry.registries)];
  const { hostBackup } = entry as Partial<Settings>;
  if (entry.role !== 'worker') {
    const settings: Settings = { cluster, hostBackup: { keys: true, ...hostBackup } };
    return [...problems, ...hostBackupProblems({ role: 'control-plane' }, settings)];
  }
  if (hostBackup?.keys) problems.push('hostBackup.keys: a worker has no keys of the cluster');
  return [...problems, ...hostBackupProblems({ role: 'worker' }, { cluster, hostBackup })];
}

function registriesProblems(registries: unknown): string[] {
  try {
    decodeRegistries(registries, 'registries');
    return [];
  } catch (error) {
    return [(error as Error).message];
  }
}
