import { createPublicKey } from 'node:crypto';
import { basename, join, normalize, relative, resolve } from 'node:path';
import { CliError } from '@wherry/command-line';
import { sharedFiles } from '@wherry/pki/cluster-keys';
import { snapshotStatus } from '@wherry/store/backup';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { filesInFlags } from '../../config/extra-args.ts';
import { extraArgsOf, type Settings, settingsOf } from '../../config/settings.ts';
import { upSettingsFile, decodeHost, type StoredHost, decodeUpSettings } from '../../config/stored-host.ts';
import { hostRecordPath } from '../../host/host.ts';
import { kubeconfigFiles } from '../../host/kubeconfigs/kubeconfigs.ts';
import { isKubeconfigRecord } from '../../host/kubeconfigs/user-kubeconfig.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { type BackupManifest, readBackupFiles, readStoreSnapshot, verifyBackup } from './archive.ts';

export interface RestorePlan {
  settings: Settings;
  /** The content of the files to write, by their paths. */
  files: Map<string, Buffer>;
}

/** Verifies that a file has everything that a restore on an empty host needs. */
export async function verifyRestorable(
  file: string,
  paths: ClusterPaths,
): Promise<{ manifest: BackupManifest; revision: number; plan: RestorePlan }> {
  const manifest = await verifyBackup(file);
  if (manifest.revision === undefined) fail('it contains only volumes, so use --volumes');
  const { revision } = await snapshotStatus(readStoreSnapshot(file));
  const entries = await readBackupFiles(file);
  const plan = planRestore(manifest, entries, paths);
  for (const name of sharedFiles) {
    try {
      // The function accepts certificates and private keys too.
      createPublicKey(entries.get(`config/pki/${name}`)!);
    } catch {
      fail(`its config/pki/${name} is damaged`);
    }
  }
  return { manifest, revision, plan };
}

/**
 * Decides where the files of a backup go. Those that describe the lost host are left out, and created again. A file
 * that a flag names keeps its path, even if the cluster gets another home folder.
 * @throws {CliError} if the backup lacks a file, or has one outside its folder
 */
export function planRestore(
  manifest: BackupManifest,
  entries: ReadonlyMap<string, Buffer>,
  paths: ClusterPaths,
): RestorePlan {
  const entry = (name: string): Buffer => entries.get(name) ?? fail(`it does not contain ${name}`);
  for (const name of sharedFiles) entry(`config/pki/${name}`);
  const settings = settingsInBackup(manifest, entries);
  const ofHost = [basename(hostRecordPath(paths)), upSettingsFile, ...kubeconfigFiles()];
  const files = new Map<string, Buffer>();
  for (const [name, content] of entries) {
    if (normalize(name) !== name) fail(`its entry ${JSON.stringify(name)} is not a plain path`);
    const rest = /^config\/(.+)/s.exec(name)?.[1];
    if (rest !== undefined && !ofHost.includes(rest) && !isKubeconfigRecord(rest))
      files.set(join(paths.config, rest), content);
  }
  for (const flag of filesInFlags(Object.values(extraArgsOf(settings)).flat())) {
    const path = resolve(flag.path);
    const isInConfig = path.startsWith(`${manifest.folders.config}/`);
    files.set(path, entry(isInConfig ? `config/${relative(manifest.folders.config, path)}` : `files${path}`));
  }
  return { settings, files };
}

function settingsInBackup({ setup }: BackupManifest, entries: ReadonlyMap<string, Buffer>): Settings {
  const name = 'config/host.json';
  const record = entries.get(name)?.toString();
  if (record !== undefined) return settingsOf(decodeHost(JSON.parse(record) as StoredHost, `${name} in the backup`));
  if (setup === 'init') fail(`it does not contain ${name}`);
  const settings = entries.get(`config/${upSettingsFile}`)?.toString();
  // The first version had no file for the settings.
  if (settings === undefined) return { cluster: defaultClusterConfiguration() };
  return decodeUpSettings(JSON.parse(settings) as Settings);
}

function fail(reason: string): never {
  throw new CliError(`the backup cannot be restored: ${reason}`);
}
