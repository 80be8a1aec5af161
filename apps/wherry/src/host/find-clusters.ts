// Finds out which clusters this machine has. It reads no private file, so it also works for an ordinary user.
import { accessSync, constants, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { unlessFailing } from './expected-errors.ts';
import { hostRecords } from './host.ts';
import { kubeconfigFiles } from './kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, namedClustersFolder, namedClustersRunFolder, pathsOnDisk } from './paths.ts';
import { findRunningDaemons } from './processes/running-daemons.ts';
import { countControlPlanes } from './store-folders.ts';

export interface NamedClusterFacts {
  readonly name: string;
  /** The name of a running node that has the API. It is undefined if all nodes are off. */
  readonly controlPlane: string | undefined;
}

/** Whether this host has a cluster, or a part of one. The files that `down` and `reset` keep do not count. */
export function hasCluster(paths: ClusterPaths): boolean {
  const files = [
    ...privateFiles(paths),
    ...hostRecords(paths).map(({ copyPath }) => copyPath),
    join(paths.pki, 'ca.crt'),
    join(paths.state, 'services'),
    join(paths.state, 'up-services'),
  ];
  if (files.some(mayExist) || countControlPlanes(paths) > 0) return true;
  // Only root can tell the daemons of this host from those of a named cluster's node.
  return process.platform === 'linux' && process.getuid?.() === 0 && findRunningDaemons(paths).length > 0;
}

/** Whether this host has the credentials of a node, and nothing of a control plane. */
export function isWorker(paths: ClusterPaths): boolean {
  const ofControlPlane = [paths.adminKubeconfig, join(paths.pki, 'ca.key'), join(paths.pki, 'etcd')];
  const isNode = existsSync(join(paths.config, 'kubelet.kubeconfig'));
  return isNode && !ofControlPlane.some(mayExist) && countControlPlanes(paths) === 0;
}

export function mayReadHostFiles(paths: ClusterPaths): boolean {
  return privateFiles(paths).every(mayRead);
}

/** Whether no missing permission keeps this user from reading a file. */
export function mayRead(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch (error) {
    // The command itself reports a missing or damaged file, if it needs that file.
    return (error as NodeJS.ErrnoException).code !== 'EACCES';
  }
}

/**
 * Returns the clusters of `wherry up --name`. An ordinary user sees only those that run.
 * @returns undefined if none runs, and this user cannot see whether there are others
 */
export function findNamedClusters(): NamedClusterFacts[] | undefined {
  const isHidden = !mayRead(namedClustersFolder);
  const names = isHidden
    ? namesIn(namedClustersRunFolder).filter((name) => runningNodes(name).length > 0)
    : namesIn(namedClustersFolder).filter(hasNodesOrRecord);
  if (isHidden && names.length === 0) return undefined;
  return names.map((name) => ({ name, controlPlane: runningNodes(name).find((node) => !isWorkerNode(name, node)) }));
}

/** The folder of a removed cluster stays if it has the data of volumes. */
function hasNodesOrRecord(name: string): boolean {
  const folder = join(namedClustersFolder, name);
  return namesIn(folder).some((entry) => entry === 'cluster.json' || hasCluster(pathsOnDisk(join(folder, entry))));
}

/** An ordinary user cannot see the role. The first node is a control plane, unless somebody has removed it. */
function isWorkerNode(name: string, node: string): boolean {
  return isWorker(pathsOnDisk(join(namedClustersFolder, name, node)));
}

function runningNodes(name: string): string[] {
  const pidFiles = namesIn(join(namedClustersRunFolder, name)).filter((file) => /-\d+\.pid$/.test(file));
  return pidFiles.map((file) => file.replace(/\.pid$/, ''));
}

function namesIn(folder: string): string[] {
  const names = unlessFailing(['ENOENT', 'ENOTDIR', 'EACCES'], () => readdirSync(folder)) ?? [];
  return names.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

function privateFiles(paths: ClusterPaths): string[] {
  return [...hostRecords(paths).map(({ path }) => path), ...kubeconfigFiles().map((name) => join(paths.config, name))];
}

/** A file in a folder that this user cannot enter may exist. */
function mayExist(path: string): boolean {
  return existsSync(path) || !mayRead(path);
}
