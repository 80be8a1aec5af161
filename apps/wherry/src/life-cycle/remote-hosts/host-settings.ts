import { isDeepStrictEqual } from 'node:util';
import { isMap } from '@wherry/apimachinery';
import { CliError } from '@wherry/command-line';
import { stringify } from 'yaml';
import { isSameSettings } from '../../config/change-settings.ts';
import { withoutOwnEndpoint } from '../../config/cluster-configuration.ts';
import type { ExtraArg } from '../../config/extra-args.ts';
import { encodeNotificationSettings } from '../../config/notification-settings.ts';
import { hostSettings } from '../../config/setting-table.ts';
import { rowsOf, type SettingRow, valueAt } from '../../config/setting.ts';
import { removeEmptyFields } from '../../config/settings.ts';
import { toSocketUrl } from '../../host/choose-runtime.ts';
import { splitAddresses } from '../../host/network/node-addresses.ts';
import type { Progress } from '../../host/progress.ts';
import { parseRegistries } from '../../runtimes/registries-file.ts';
import { decodeRegistries } from '../../runtimes/registries/decode.ts';
import type { HostMessage } from './host-messages.ts';
import { type FoundHost, registriesFile } from './host-state.ts';
import type { HostsFile } from './hosts-file.ts';
import { changeHost, runOnHost, warningsIn } from './ssh.ts';

export interface SettingChanges {
  /** The arguments of `wherry settings set`. */
  assignments: string[];
  /** The new content of registries.yaml. */
  registries: string | undefined;
  /** The input for `wherry notifications enable`. */
  notifications: string | undefined;
}

/**
 * Compares the settings that the file names with those of a host. A new host gets them. Other hosts get them only with
 * `mayUpdate`, so that an old file never undoes `wherry settings` unasked.
 */
export function planSettings(host: FoundHost, mayUpdate: boolean): { changes: SettingChanges; kept: string[] } {
  const isNew = host.record?.complete !== true;
  const { kubeletExtraArgs } = host.nodeRegistration ?? {};
  // `init` and `join` get the flags of the kubelet themselves.
  const present = isNew ? { kubeletExtraArgs } : host.record!;
  const assignments = rowsOf(hostSettings).flatMap((row) => assignmentsOf(row, { ...host, kubeletExtraArgs }, present));
  const all = {
    assignments,
    registries: hasOtherRegistries(host) ? stringify(host.registries) : undefined,
    notifications: hasOtherNotifications(host) ? stringify(host.notifications) : undefined,
  };
  if (mayUpdate) return { changes: all, kept: [] };
  const changes = {
    assignments: isNew ? assignments : [],
    registries: isNew && host.registriesText === '' ? all.registries : undefined,
    notifications: isNew ? all.notifications : undefined,
  };
  return { changes, kept: changedNames(all).filter((name) => !changedNames(changes).includes(name)) };
}

export function changedNames({ assignments, registries, notifications }: SettingChanges): string[] {
  const names = new Set(assignments.map((text) => text.slice(0, text.indexOf('='))));
  if (registries !== undefined) names.add('registries');
  if (notifications !== undefined) names.add('notifications');
  return [...names];
}

/** Returns the fields that differ from the file, and that apply only to a new host or cluster. */
export function fixedDifferences(
  { record, nodeIP, nodeRegistration }: FoundHost,
  cluster: HostsFile['cluster'],
): string[] {
  if (record?.complete !== true) return [];
  const wanted = cluster === undefined ? {} : withoutOwnEndpoint(cluster, record.nodeIp);
  const fields = differences(removeEmptyFields(wanted), { backup: { interval: '0' }, ...record.cluster }, []);
  if (splitAddresses(nodeIP).some((ip) => ip !== record.nodeIp && ip !== record.secondaryNodeIp)) fields.push('nodeIP');
  const socket = nodeRegistration?.criSocket;
  if (socket !== undefined && toSocketUrl(socket) !== record.runtimeEndpoint) fields.push('nodeRegistration.criSocket');
  return fields;
}

/** Changes the settings of hosts that have joined. They go one at a time, so that a bad setting stops at the first. */
export async function configureHosts(
  hosts: readonly (FoundHost & { changes: SettingChanges })[],
  progress: Progress,
  warnings: HostMessage[],
): Promise<void> {
  for (const host of hosts.filter(({ changes }) => changedNames(changes).length > 0))
    await progress.step(`configure ${host.ssh}`, async () => {
      warnings.push(...(await changeSettings(host, host.changes)));
    });
}

async function changeSettings(host: FoundHost, changes: SettingChanges): Promise<HostMessage[]> {
  const { assignments, registries, notifications } = changes;
  try {
    const log = registries === undefined ? '' : await runOnHost(host, replaceRegistries, { input: registries });
    const ofSettings = assignments.length === 0 ? [] : await changeHost(host, ['settings', 'set', ...assignments]);
    if (notifications !== undefined) await changeHost(host, ['notifications', 'enable'], { input: notifications });
    return [...warningsIn(host, log), ...ofSettings];
  } catch (error) {
    throw new CliError(`${(error as Error).message}\nRemove the cause, and run the command with --update-settings`);
  }
}

/** A file that the host rejects must not stay, because the next run would regard it as applied. */
const replaceRegistries = [
  `file=${registriesFile}`,
  // The file can contain logins. printf and test are part of the shell, so no process has them as arguments.
  'put() { rm -f $file.new; (umask 077; printf "%s\\n" "$1" > $file.new); sync $file.new; mv $file.new $file; }',
  'before=$(test ! -e $file || cat $file)',
  'undo() { if test -n "$before"; then put "$before"; else rm $file; fi; }',
  'wanted=$(cat)',
  // The input is empty if the connection has ended early.
  'test -n "$wanted"',
  'put "$wanted"',
  'log=$(wherry registries 2>&1) || { undo; printf "%s\\n" "$log" >&2; exit 1; }',
  'printf %s "$log"',
];

function assignmentsOf(row: SettingRow, wanted: object, present: object): string[] {
  const value = valueAt(wanted, row);
  if (value === undefined) return [];
  const before = valueAt(present, row);
  if (row.type !== 'flags') {
    // A switch that is off is not stored. A new host has no record yet, and may get the switch by default.
    const isOff = row.type === 'switch' && before === undefined && 'complete' in present;
    const current = isOff ? false : before;
    if (isSameSettings(value, current)) return [];
    return [`${row.name}=${value as string}`];
  }
  const named = (flags: unknown, name: string): ExtraArg[] => (flags as ExtraArg[]).filter((one) => one.name === name);
  return (value as ExtraArg[])
    .filter(({ name }) => !isSameSettings(named(value, name), named(before ?? [], name)))
    .map((flag) => `${row.name}.${flag.name}=${flag.value}`);
}

function hasOtherRegistries({ registries, registriesText }: FoundHost): boolean {
  if (registries === undefined) return false;
  try {
    return !isDeepStrictEqual(decodeRegistries(registries), parseRegistries(registriesText));
  } catch {
    // The hosts file has been checked, so an invalid file on the host differs from it.
    return true;
  }
}

function hasOtherNotifications({ notifications, notificationsText }: FoundHost): boolean {
  return notifications !== undefined && encodeNotificationSettings(notifications).trim() !== notificationsText;
}

function differences(wanted: unknown, present: unknown, path: readonly string[]): string[] {
  if (!isMap(wanted)) return isSameSettings(wanted, present) ? [] : [path.join('.')];
  return Object.entries(wanted).flatMap(([key, value]) =>
    differences(value, isMap(present) ? present[key] : undefined, [...path, key]),
  );
}
