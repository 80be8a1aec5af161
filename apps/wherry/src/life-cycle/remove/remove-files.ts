import { existsSync, globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { backupRecordName, isTemporaryName } from '@wherry/basics';
import { directoryRecordName } from '@wherry/store/backup-directory';
import { imageRecordPath } from '../../add-ons/images/image-record.ts';
import { upSettingsFile } from '../../config/stored-host.ts';
import { realPathOf, removeFolder } from '../../host/files/mounts.ts';
import { oldUpRecords } from '../../host/files/old-up-records.ts';
import { hostRecordPath } from '../../host/host.ts';
import { kubeconfigFiles } from '../../host/kubeconfigs/kubeconfigs.ts';
import { isKubeconfigRecord } from '../../host/kubeconfigs/user-kubeconfig.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { findRunningDaemons } from '../../host/processes/running-daemons.ts';
import { type Leftovers, cleanUpVolumes } from './volume-data.ts';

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
export function removeFiles({ paths, customHome, deleteVolumes, root }: RemovalOptions): Leftovers {
  removeRunFiles(paths);
  const state = realPathOf(paths.state);
  const names = state === undefined ? [] : readdirSync(state);
  for (const name of names.filter((one) => stateFolders.test(one))) removeFolder(join(paths.state, name));
  const kubelet = paths.kubeletRoot;
  // The other folders of plugins/ belong to drivers, and can contain the data of volumes.
  for (const name of [
    'pulled-images.json',
    'image-pull-records.json',
    backupRecordName,
    directoryRecordName,
    'unreported-backups.json',
    'plugins/kubernetes.io',
  ])
    removeFolder(join(kubelet, name));
  for (const folder of [paths.config, paths.state, kubelet].filter((one) => existsSync(one)))
    for (const name of readdirSync(folder).filter(isTemporaryName)) removeFolder(join(folder, name));
  removeFolder(oldUpRecords(paths).runtime.path);
  removeFolder(imageRecordPath(paths));
  removeFolder(paths.pki);
  if (!customHome) removeFolder(paths.config);
  else if (existsSync(paths.config)) {
    const records = readdirSync(paths.config).filter((name) => isKubeconfigRecord(name));
    for (const name of [...records, upSettingsFile, ...kubeconfigFiles()]) removeFolder(join(paths.config, name));
  }
  // The host's record is removed late, because an interrupted command needs it when it is run again.
  removeFolder(hostRecordPath(paths));
  return cleanUpVolumes(paths.state, deleteVolumes, root);
}

/**
 * Removes logs, sockets and the kubelet's files for pods. Its records of CSI volumes stay, so that it can tell the
 * drivers about volumes that are no longer needed. Throws an error while a daemon is running.
 */
export function removeRunFiles(paths: ClusterPaths): void {
  const running = findRunningDaemons(paths).map(({ app, pid }) => `${app} (process ${pid})`);
  if (running.length > 0) throw new Error(`files cannot be deleted while daemons are running: ${running.join(', ')}`);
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
  const files = [paths.run, paths.log, ...kubelet, join(paths.state, 'sysctls-before.json')];
  for (const path of files) removeFolder(path);
}

function driverSockets({ kubeletRoot }: ClusterPaths): string[] {
  return globSync(['plugins/*', 'plugins/*/*'], { cwd: kubeletRoot, withFileTypes: true })
    .filter((entry) => entry.isSocket())
    .map(({ parentPath, name }) => join(parentPath, name));
}
