import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '@wherry/command-line';
import { stringify } from 'yaml';
import type { HostBackup } from './backup-settings.ts';
import { type ClusterConfiguration, configurationVersion } from './cluster-configuration.ts';
import { parseConfiguration } from './configuration-file.ts';
import type { ExtraArg } from './extra-args.ts';
import { type Settings, removeEmptyFields } from './settings.ts';

/**
 * Sets the values of `NAME=VALUE` texts. All earlier values of a flag are replaced, and a flag can occur several times.
 */
export function setSettings(settings: Settings, assignments: readonly string[]): Settings {
  const replaced = new Set<string>();
  let result = settings;
  // A directory is chosen for backups with keys or volumes only if these are enabled before.
  const rank = (text: string): number => (/^backup\.(keys|volumes)=/.test(text) ? 0 : 1);
  for (const text of assignments.toSorted((a, b) => rank(a) - rank(b))) {
    const at = text.indexOf('=');
    if (at < 1) throw new UsageError(`${JSON.stringify(text)} is not NAME=VALUE`);
    const { section, name } = parseName(text.slice(0, at));
    const value = text.slice(at + 1);
    if (section === 'backup') {
      result = setBackupField(result, name, value);
      continue;
    }
    const key = `${section}.${name}`;
    const others = readArgs(result, section).filter((arg) => replaced.has(key) || arg.name !== name);
    replaced.add(key);
    result = writeArgs(result, section, [...others, { name, value }]);
  }
  return result;
}

/** Removes settings, so that the defaults apply again. Throws an error for a setting that has no value. */
export function unsetSettings(settings: Settings, names: readonly string[]): Settings {
  let result = settings;
  for (const text of names) {
    const before = result;
    const { section, name } = parseName(text === 'backup' ? 'backup.interval' : text);
    if (text === 'backup') result = withoutSchedule(result);
    else if (section === 'backup') result = setBackupField(result, name, undefined);
    else {
      const args = readArgs(result, section);
      result = writeArgs(
        result,
        section,
        args.filter((arg) => arg.name !== name),
      );
    }
    if (isSameSettings(before, result))
      throw new UsageError(`${text} is not set; "wherry settings" shows all settings`);
  }
  return result;
}

/** Takes a configuration that the owner gave on this host. If it changes the directory, backups with keys move too. */
export function withGivenCluster({ cluster, hostBackup }: Settings, given: ClusterConfiguration): Settings {
  const directory = given.backup?.directory;
  const hasMoved = hostBackup !== undefined && directory !== cluster.backup?.directory;
  return { cluster: given, hostBackup: hasMoved ? { ...hostBackup, directory } : hostBackup };
}

function setBackupField(settings: Settings, name: string, value: string | undefined): Settings {
  const { cluster, hostBackup } = settings;
  if (name === 'keys' || name === 'volumes') {
    if (value !== undefined && value !== 'true' && value !== 'false')
      throw new UsageError(`backup.${name}: ${JSON.stringify(value)} is not true or false`);
    return withHostBackup(settings, { [name]: value === 'true' || undefined });
  }
  if (name === 'command' || (name === 'directory' && hasWorkerBackups(settings)))
    return withHostBackup(settings, { [name]: value });
  const backup = { ...cluster.backup, [name]: name === 'retention' && value !== undefined ? Number(value) : value };
  const changed = withCluster(settings, { backup });
  return name === 'directory' && hostBackup ? { ...changed, hostBackup: { ...hostBackup, directory: value } } : changed;
}

function withoutSchedule(settings: Settings): Settings {
  const changed = withHostBackup(settings, { volumes: undefined, directory: undefined, command: undefined });
  return hasWorkerBackups(settings) ? changed : withCluster(changed, { backup: undefined });
}

/** A worker cannot change the settings of the cluster. */
function hasWorkerBackups({ hostBackup }: Settings): boolean {
  return hostBackup !== undefined && !hostBackup.keys;
}

function withHostBackup(settings: Settings, change: HostBackup): Settings {
  const hostBackup = removeEmptyFields({ ...settings.hostBackup, ...change });
  const isUsed = hostBackup.keys || hostBackup.volumes || hostBackup.command !== undefined;
  return { ...settings, hostBackup: isUsed ? hostBackup : undefined };
}

const fixedFields = ['networking', 'podNetwork', 'controlPlaneEndpoint', 'announceEndpoint'] as const;

/** Returns the fields that differ and cannot be changed after the creation of a cluster. */
export function changedFixedFields(before: ClusterConfiguration, after: ClusterConfiguration): string[] {
  return fixedFields.filter((field) => !isSameSettings(before[field], after[field]));
}

export function isSameSettings(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(removeEmptyFields(a), removeEmptyFields(b));
}

/** Daemons whose flags can be set, with their names in `wherry settings set DAEMON.FLAG=VALUE`. `etcd` is the store. */
const flagSections = ['apiserver', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy', 'etcd'] as const;
type FlagSection = (typeof flagSections)[number];
const backupFields = ['interval', 'retention', 'directory', 'keys', 'volumes', 'command'];

function parseName(text: string): { section: FlagSection | 'backup'; name: string } {
  const [, section = '', name = ''] = /^([^.]+)\.(?:--)?(.+)$/.exec(text) ?? [];
  if (section === 'backup' && backupFields.includes(name)) return { section, name };
  const known = flagSections.find((one) => one === section);
  if (known !== undefined) return { section: known, name };
  const settings = backupFields.map((field) => `backup.${field}`).join(', ');
  throw new UsageError(
    `unknown setting ${JSON.stringify(text)}; use DAEMON.FLAG with one of ${flagSections.join(', ')}, or one of ${settings}`,
  );
}

function readArgs({ cluster, kubeletExtraArgs }: Settings, section: FlagSection): readonly ExtraArg[] {
  const args = {
    apiserver: cluster.apiServer?.extraArgs,
    'controller-manager': cluster.controllerManager?.extraArgs,
    scheduler: cluster.scheduler?.extraArgs,
    kubelet: kubeletExtraArgs,
    'kube-proxy': cluster.proxy?.extraArgs,
    etcd: cluster.etcd?.local?.extraArgs,
  };
  return args[section] ?? [];
}

function writeArgs(settings: Settings, section: FlagSection, args: ExtraArg[]): Settings {
  const extraArgs = args.length === 0 ? undefined : args;
  if (section === 'kubelet') return { ...settings, kubeletExtraArgs: extraArgs };
  const changes: Record<Exclude<FlagSection, 'kubelet'>, Partial<ClusterConfiguration>> = {
    apiserver: { apiServer: { ...settings.cluster.apiServer, extraArgs } },
    'controller-manager': { controllerManager: { extraArgs } },
    scheduler: { scheduler: { extraArgs } },
    'kube-proxy': { proxy: { extraArgs } },
    etcd: { etcd: { local: { extraArgs } } },
  };
  return withCluster(settings, changes[section]);
}

function withCluster(settings: Settings, change: Partial<ClusterConfiguration>): Settings {
  return { ...settings, cluster: removeEmptyFields({ ...settings.cluster, ...change }) };
}

/** Formats settings as a file for --config of `up`, `init` and `settings apply`. */
export function formatSettings({ cluster, kubeletExtraArgs = [], hostBackup }: Settings): string {
  const documents: object[] = [cluster];
  if (kubeletExtraArgs.length > 0)
    documents.push({
      apiVersion: configurationVersion,
      kind: 'InitConfiguration',
      nodeRegistration: { kubeletExtraArgs },
    });
  const text = documents.map((document) => stringify(document, { lineWidth: 0 })).join('---\n');
  if (hostBackup === undefined) return text;
  const { directory = 'the default directory', ...fields } = hostBackup;
  const assignments = Object.entries(fields).map(([name, value]) => `backup.${name}=${value}`);
  return `${text}# On this host: ${assignments.join(' ')}, in ${directory}\n`;
}

/**
 * Reads a configuration file. A missing document leaves its part of the settings unchanged.
 * @throws {Error} if the file is not valid
 */
export function parseSettings(text: string, path: string, current: Settings): Settings {
  const { cluster, init, join } = parseConfiguration(text, path);
  const node = init ?? join;
  return {
    ...withGivenCluster(current, cluster ?? current.cluster),
    kubeletExtraArgs: node === undefined ? current.kubeletExtraArgs : node.nodeRegistration?.kubeletExtraArgs,
  };
}
