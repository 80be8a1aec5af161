import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isTemporaryName } from '@wherry/basics';
import { hostRecordPath } from '../host/host.ts';
import { kubeconfigFiles } from '../host/kubeconfigs.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { findRunningDaemons } from '../host/running-daemons.ts';
import { upSettingsFile } from '../host/single-host.ts';
import { isKubeconfigRecord } from '../host/user-kubeconfig.ts';
import { upRuntimePath } from '../runtimes/choose-runtime.ts';
import { realPathOf } from './mounts.ts';
import { removeFolder } from './remove-folder.ts';
import { type Leftovers, cleanUpVolumes } from './volume-data.ts';

export interface RemovalOptions {
  paths: ClusterPaths;
  /** Whether the user chose the folder with --home. It can contain files that do not belong to Wherry. */
  customHome: boolean;
  deleteVolumes: boolean;
}

/**
 * Removes the files of a stopped cluster. The data of volumes is kept unless `deleteVolumes` is set.
 * @returns the remaining files
 * @throws {Error} while a daemon of this cluster is running
 */
export function removeFiles({ paths, customHome, deleteVolumes }: RemovalOptions): Leftovers {
  removeRunFiles(paths);
  const state = realPathOf(paths.state);
  const names = state === undefined ? [] : readdirSync(state);
  for (const name of names.filter((one) => /^(apiserver(-\d+)?|services)$/.test(one)))
    removeFolder(join(paths.state, name));
  const kubelet = join(paths.state, 'kubelet');
  for (const name of ['pulled-images.json', 'image-pull-records.json']) removeFolder(join(kubelet, name));
  for (const folder of [paths.config, paths.state, kubelet].filter((one) => existsSync(one)))
    for (const name of readdirSync(folder).filter(isTemporaryName)) removeFolder(join(folder, name));
  removeFolder(upRuntimePath(paths));
  removeFolder(paths.pki);
  if (!customHome) removeFolder(paths.config);
  else if (existsSync(paths.config)) {
    const records = readdirSync(paths.config).filter((name) => isKubeconfigRecord(name));
    for (const name of [...records, upSettingsFile, ...kubeconfigFiles()]) removeFolder(join(paths.config, name));
  }
  // The host's record is removed late, because an interrupted command needs it when it is run again.
  removeFolder(hostRecordPath(paths));
  return cleanUpVolumes(paths.state, deleteVolumes);
}

/** Removes logs, sockets and the kubelet's files for pods. Throws an error while a daemon is running. */
export function removeRunFiles(paths: ClusterPaths): void {
  const running = findRunningDaemons(paths).map(({ app, pid }) => `${app} (process ${pid})`);
  if (running.length > 0) throw new Error(`files cannot be deleted while daemons are running: ${running.join(', ')}`);
  const kubelet = ['pods', 'network', 'pki', 'static-pods.json'].map((name) => join(paths.state, 'kubelet', name));
  const files = [paths.run, paths.log, ...kubelet, join(paths.state, 'sysctls-before.json')];
  for (const path of files) removeFolder(path);
}
