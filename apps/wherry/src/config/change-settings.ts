import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '@wherry/command-line';
import { stringify } from 'yaml';
import { type ClusterConfiguration, configurationVersion } from './cluster-configuration.ts';
import { parseConfiguration } from './configuration-file.ts';
import type { ExtraArg } from './extra-args.ts';
import type { Host } from './host.ts';
import { clusterSettings, hostSettings } from './setting-table.ts';
import { parseValue, rowsOf, type SettingRow, valueAt, withValue } from './setting.ts';
import { removeEmptyFields, type Settings, settingsOf } from './settings.ts';

type Role = Host['role'];

const hostRows = rowsOf(hostSettings);
const allRows = [...rowsOf(clusterSettings, ['cluster']), ...hostRows];

/** The names that `wherry settings set` accepts. */
export const settingNames = {
  daemons: namesOf(allRows.filter(({ type }) => type === 'flags')),
  others: namesOf(allRows.filter(({ type }) => type !== 'flags')),
  ofHost: namesOf(hostRows),
};

/**
 * Sets the values of `NAME=VALUE` texts. All earlier values of a flag are replaced, and a flag can occur several times.
 */
export function setSettings(settings: Settings, texts: readonly string[], role: Role = 'control-plane'): Settings {
  const assignments = texts.map((text) => {
    const at = text.indexOf('=');
    if (at < 1) throw new UsageError(`${JSON.stringify(text)} is not NAME=VALUE`);
    return { places: findPlaces(text.slice(0, at), role), value: text.slice(at + 1) };
  });
  let result = assignments.flatMap(({ places }) => places).reduce(removeValue, settings);
  for (const { places, value } of assignments) for (const place of places) result = addValue(result, place, value);
  return settingsOf(removeEmptyFields(result));
}

/** Removes settings, so that the defaults apply again. Throws an error for a setting that has no value. */
export function unsetSettings(settings: Settings, names: readonly string[], role: Role = 'control-plane'): Settings {
  let result = settings;
  for (const name of names) {
    const before = result;
    const places = name === 'backup' ? placesOfSchedule(role) : findPlaces(name, role);
    result = places.reduce(removeValue, before);
    if (isSameSettings(before, result))
      throw new UsageError(`${name} is not set; "wherry settings" shows all settings`);
  }
  return settingsOf(removeEmptyFields(result));
}

/** Takes a configuration that the owner gave on this host. If it changes the directory, this host's backups move. */
export function withGivenCluster(current: Settings, given: ClusterConfiguration): Settings {
  const settings = { ...settingsOf(current), cluster: given };
  const directory = given.backup?.directory;
  if (directory === current.cluster.backup?.directory) return settings;
  return settingsOf(removeEmptyFields({ ...settings, hostBackup: { ...current.hostBackup, directory } }));
}

/** Returns the fields at the top of a configuration in which a fixed setting differs. */
export function changedFixedFields(before: ClusterConfiguration, after: ClusterConfiguration): string[] {
  const changed = rowsOf(clusterSettings).filter(
    (row) => row.isFixed && !isSameSettings(valueAt(before, row), valueAt(after, row)),
  );
  return [...new Set(changed.flatMap(({ path }) => path.slice(0, 1)))];
}

export function isSameSettings(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(removeEmptyFields(a), removeEmptyFields(b));
}

/** Formats settings as a file for --config of `up`, `init` and `settings apply`. Those that files lack are a comment. */
export function formatSettings(settings: Settings): string {
  const { cluster, kubeletExtraArgs = [] } = settings;
  const documents: object[] = [cluster];
  if (kubeletExtraArgs.length > 0)
    documents.push({
      apiVersion: configurationVersion,
      kind: 'InitConfiguration',
      nodeRegistration: { kubeletExtraArgs },
    });
  const text = documents.map((document) => stringify(document, { lineWidth: 0 })).join('---\n');
  const assignments = hostRows.flatMap((row) => {
    const value = valueAt(settings, row);
    return value === undefined || row.type === 'flags' ? [] : `${row.name}=${value as string}`;
  });
  return assignments.length === 0 ? text : `${text}# On this host: ${assignments.join(' ')}\n`;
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

/** A setting, or one flag in a setting of the type `flags`. */
interface Place {
  row: SettingRow;
  flag?: string;
}

/** A name can have a row for the cluster and one for the host. A control plane sets both, and a worker only its own. */
function findPlaces(text: string, role: Role): Place[] {
  const name = text.replace('.--', '.');
  const places = allRows.flatMap((row): Place[] => {
    if (row.type !== 'flags') return row.name === name ? [{ row }] : [];
    const prefix = `${row.name}.`;
    return name.startsWith(prefix) && name !== prefix ? [{ row, flag: name.slice(prefix.length) }] : [];
  });
  if (places.length === 0) {
    const known = `DAEMON.FLAG with one of ${settingNames.daemons.join(', ')}, or one of ${settingNames.others.join(', ')}`;
    throw new UsageError(`unknown setting ${JSON.stringify(text)}; use ${known}`);
  }
  const own = places.filter(({ row }) => hostRows.includes(row));
  return role === 'worker' && own.length > 0 ? own : places;
}

/** `unset backup` ends the schedule. It leaves `backup.keys`, so that a later schedule makes complete backups again. */
function placesOfSchedule(role: Role): Place[] {
  const rows = role === 'worker' ? hostRows : allRows;
  return rows.filter(({ name = '' }) => name.startsWith('backup.') && name !== 'backup.keys').map((row) => ({ row }));
}

function addValue(settings: Settings, { row, flag }: Place, value: string): Settings {
  if (flag === undefined) return withValue(settings, row.path, parseValue(row, value));
  return withValue(settings, row.path, [...flagsAt(settings, row), { name: flag, value }]);
}

function removeValue(settings: Settings, { row, flag }: Place): Settings {
  if (flag === undefined) return withValue(settings, row.path, row.default);
  const others = flagsAt(settings, row).filter(({ name }) => name !== flag);
  return withValue(settings, row.path, others);
}

function flagsAt(settings: Settings, row: SettingRow): ExtraArg[] {
  return (valueAt(settings, row) ?? []) as ExtraArg[];
}

function namesOf(rows: readonly SettingRow[]): string[] {
  return [...new Set(rows.flatMap(({ name }) => name ?? []))];
}
