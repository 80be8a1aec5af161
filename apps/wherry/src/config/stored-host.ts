import { CliError } from '@wherry/command-line/errors';
import { makesArchives } from './backup-settings.ts';
import type { Host } from './host.ts';
import { type Settings, settingsOf } from './settings.ts';

const formatVersion = 1;

/** The content of host.json. */
export interface StoredHost extends Omit<Host, 'runtimeEndpoint'> {
  /** Wherry 0.3.0 and older wrote format 1 without its number. */
  version?: number;
  /** The socket of any runtime. */
  dockerEndpoint: string;
  /** The directory for backups without keys. Wherry 0.3.0 would add the keys if it found any `hostBackup`. */
  snapshotDirectory?: string | undefined;
}

export function encodeHost({ runtimeEndpoint, hostBackup, ...rest }: Host): StoredHost {
  const backups = makesArchives(hostBackup) ? { hostBackup } : { snapshotDirectory: hostBackup?.directory };
  return { version: formatVersion, ...rest, ...backups, dockerEndpoint: runtimeEndpoint };
}

/** @throws {CliError} if the record has a newer format */
export function decodeHost(stored: StoredHost, path: string): Host {
  const { version = 1, dockerEndpoint, snapshotDirectory, ...rest } = stored;
  if (version !== formatVersion)
    throw new CliError(
      `${path} has version ${JSON.stringify(version)}, but this program reads only version ${formatVersion}; use a newer version of Wherry`,
    );
  const host = { ...rest, runtimeEndpoint: dockerEndpoint };
  if (snapshotDirectory !== undefined) host.hostBackup ??= { directory: snapshotDirectory };
  return host;
}

/** The file with the settings of `wherry up` in all backups, and on hosts up to Wherry 0.3.0. */
export const upSettingsFile = 'settings.json';

export function encodeUpSettings(host: Host): Settings {
  return settingsOf(encodeHost(host));
}

/** The API cannot change the settings of `wherry up`, so the owner has chosen the cluster's directory on this host. */
export function decodeUpSettings(stored: Settings): Settings {
  const settings = settingsOf(stored);
  const directory = settings.cluster.backup?.directory;
  if (directory !== undefined) settings.hostBackup ??= { directory };
  return settings;
}
