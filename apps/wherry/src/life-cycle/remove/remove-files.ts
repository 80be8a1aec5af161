import { existsSync, globSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isTemporaryName } from '@wherry/basics';
import { backupRecordName } from '@wherry/host';
import { directoryRecordName } from '@wherry/store/backup-directory';
import { imageRecordPath } from '../../add-ons/images/image-record.ts';
import { upSettingsFile } from '../../config/stored-host.ts';
import { isWithin, realPathOf, removeFolder } from '../../host/files/mounts.ts';
import { lastingRecordPath, notificationSettingsName } from '../../host/files/notification-files.ts';
import { oldUpRecords } from '../../host/files/old-up-records.ts';
import { hostRecordPath } from '../../host/host.ts';
import { kubeconfigFiles } from '../../host/kubeconfigs/kubeconfigs.ts';
import { isKubeconfigRecord } from '../../host/kubeconfigs/user-kubeconfig.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { findRunningDaemons } from '../../host/processes/running-daemons.ts';
import { type Leftovers, cleanUpVolumes, findLeftovers } from './volume-data.ts';

const stateFolders = /^(apiserver(-\d+)?|controller-manager|scheduler|kube-proxy|new-store|services|copies|rotation)$/;

export interface RemovalOptions {
  paths: ClusterPaths;
  /** Whether the user chose the folder with --home. It can contain files that do not belong to Wherry. */
  customHome: boolean;
  deleteVolumes: boolean;
  /** The folder with the files of the host, if it is a node of a named cluster. `paths` must be below it. */
  root?: string;
}

/**
 * Removes the files of a stopped cluster. The data of volumes is kept unless `deleteVolumes` is set.
 * @returns the remaining files
 * @throws {Error} while a daemon of this cluster is running
 */
export function removeFiles(options: RemovalOptions): Leftovers {
  const { paths, deleteVolumes, root } = options;
  removeRunFiles(paths);
  const backups = findBackupsInConfig(options);
  for (const path of listDataFiles(options)) removeFolder(path, backups);
  const { volumes, others } = cleanUpVolumes(paths.state, deleteVolumes, root);
  return { volumes, others: [...others, ...backups] };
}

/** The files of a host before its removal. */
export interface FoundFiles extends Leftovers {
  /** Wherry's files and folders, which are always deleted. */
  own: string[];
}

/** Finds the files that `removeFiles` would delete or keep. It changes nothing, and the cluster may be running. */
export function findFiles(options: RemovalOptions): FoundFiles {
  const { paths, root } = options;
  const own = resolveOwnFiles([...listRunFiles(paths), ...listDataFiles(options)]);
  const { volumes, others } = findLeftovers(paths.state, own, root);
  return { own, volumes, others: [...others, ...findBackupsInConfig(options)] };
}

/** Like `findFiles`, for `removeRunFiles`. */
export function findRunFiles(paths: ClusterPaths): string[] {
  return resolveOwnFiles(listRunFiles(paths));
}

/**
 * Removes logs, sockets and the kubelet's files for pods. Its records of CSI volumes stay, so that it can tell the
 * drivers about volumes that are no longer needed. Throws an error while a daemon is running.
 */
export function removeRunFiles(paths: ClusterPaths): void {
  const running = findRunningDaemons(paths).map(({ app, pid }) => `${app} (process ${pid})`);
  if (running.length > 0) throw new Error(`files cannot be deleted while daemons are running: ${running.join(', ')}`);
  for (const path of listRunFiles(paths)) removeFolder(path);
}

/** Returns the store, the keys, the settings and the records, in the order of their removal. */
function listDataFiles({ paths, customHome }: RemovalOptions): string[] {
  const { config, state, kubeletRoot } = paths;
  // The other folders of plugins/ belong to drivers, and can contain the data of volumes.
  const kubeletNames = [
    'pulled-images.json',
    'image-pull-records.json',
    backupRecordName,
    directoryRecordName,
    'unreported-backups.json',
    'plugins/kubernetes.io',
  ];
  const isOwnConfig = (name: string): boolean =>
    isKubeconfigRecord(name) || [upSettingsFile, notificationSettingsName, ...kubeconfigFiles()].includes(name);
  return [
    ...listMatching(state, (name) => stateFolders.test(name)),
    ...kubeletNames.map((name) => join(kubeletRoot, name)),
    ...[config, state, kubeletRoot].flatMap((folder) => listMatching(folder, isTemporaryName)),
    oldUpRecords(paths).runtime.path,
    imageRecordPath(paths),
    lastingRecordPath(paths),
    paths.pki,
    ...(customHome ? listMatching(config, isOwnConfig) : [config]),
    // The host's record is removed late, because an interrupted command needs it when it is run again.
    hostRecordPath(paths),
  ];
}

function listRunFiles(paths: ClusterPaths): string[] {
  const names = [
    'pods',
    'network',
    'nodejs',
    'pki',
    'cluster-identity.json',
    'static-pods.json',
    'volume-moves',
    'backup-hooks',
    'plugins_registry',
    'device-plugins',
    'pod-resources',
    'pods-api',
    'device-allocations.json',
  ];
  const kubelet = [...names.map((name) => join(paths.kubeletRoot, name)), ...driverSockets(paths)];
  return [paths.run, paths.log, ...kubelet, join(paths.state, 'sysctls-before.json')];
}

/** With --home, the configuration folder stays anyway. A node of a named cluster loses its whole /etc. */
function findBackupsInConfig({ paths, customHome, root }: RemovalOptions): string[] {
  const folder = realPathOf(paths.config);
  if (customHome || root !== undefined || folder === undefined) return [];
  return globSync('**/*.backup', { cwd: folder, exclude: ['pki/**'] }).map((name) => join(folder, name));
}

/** Returns the paths that exist and are in none of the others. Like `removeFolder`, it follows only links to folders. */
function resolveOwnFiles(paths: readonly string[]): string[] {
  const found = paths.flatMap((path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return [];
    return stats.isDirectory() ? (realPathOf(path) ?? []) : path;
  });
  return found.filter((path) => !found.some((other) => other !== path && isWithin(path, other))).sort();
}

function listMatching(folder: string, matches: (name: string) => boolean): string[] {
  return (existsSync(folder) ? readdirSync(folder) : []).filter(matches).map((name) => join(folder, name));
}

function driverSockets({ kubeletRoot }: ClusterPaths): string[] {
  return globSync(['plugins/*', 'plugins/*/*'], { cwd: kubeletRoot, withFileTypes: true })
    .filter((entry) => entry.isSocket())
    .map(({ parentPath, name }) => join(parentPath, name));
}
