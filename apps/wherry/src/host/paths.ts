import { createHash } from 'node:crypto';
import { join, resolve } from 'node:path';
import { shellWord } from '@wherry/basics';

/** Folders and files of a cluster on this host. */
export interface ClusterPaths {
  /** Base folder, which identifies the containers and processes of this cluster if a host has several clusters. */
  home: string;
  state: string;
  config: string;
  pki: string;
  run: string;
  log: string;
  /** Folder with links to the logs of containers. */
  podLogs: string;
  adminKubeconfig: string;
  kubeletRoot: string;
  /** Root directory of upstream's kubelet. One cluster of a host can have a link to `kubeletRoot` there. */
  kubeletLink: string;
}

export const defaultDockerEndpoint = 'unix:///var/run/docker.sock';
export const dockerConfigurationPath = '/etc/docker/daemon.json';
export const defaultContainerdEndpoint = 'unix:///run/containerd/containerd.sock';
export const defaultCrioEndpoint = 'unix:///var/run/crio/crio.sock';
/** The clusters of `wherry up --name` are not below the default folders, which `wherry down` and `reset` clean up. */
export const namedClustersFolder = '/var/lib/wherry-clusters';
export const namedClustersRunFolder = '/run/wherry-clusters';
const defaultHome = '/var/lib/wherry';

/** Returns the paths of the default cluster, or those below `folder`. */
export function clusterPaths(folder?: string): ClusterPaths {
  // The path must be absolute, because daemons run in another working directory.
  const home = folder === undefined ? undefined : resolve(folder);
  const of = (state: string, config: string, run: string, log: string): ClusterPaths => ({
    home: home ?? defaultHome,
    state,
    config,
    pki: join(config, 'pki'),
    run,
    log,
    podLogs: join(home === undefined ? '/var/log' : log, 'pods'),
    adminKubeconfig: join(config, 'admin.kubeconfig'),
    kubeletRoot: join(state, 'kubelet'),
    kubeletLink: '/var/lib/kubelet',
  });
  return home === undefined
    ? of(defaultHome, '/etc/wherry', '/run/wherry', '/var/log/wherry')
    : of(join(home, 'state'), home, join(home, 'run'), join(home, 'log'));
}

/**
 * Returns the cgroup that contains the pods of a cluster with --home, so that clusters on one machine do not change
 * each other's limits. Returns undefined for the default cluster, whose pods are where upstream has them.
 */
export function cgroupRootOf({ home }: Pick<ClusterPaths, 'home'>): string | undefined {
  return home === defaultHome ? undefined : `/wherry_${createHash('sha256').update(home).digest('hex').slice(0, 8)}`;
}

/** Returns the file in which a daemon keeps the current apiservers. Its unit lets it write only to that folder. */
export function apiserverListPath({ state }: Pick<ClusterPaths, 'state'>, daemon: string): string {
  return join(state, daemon, 'apiservers.json');
}

/** Returns a `wherry` command for the user to run, with the --home of this cluster if it has one. */
export function commandFor({ home }: Pick<ClusterPaths, 'home'>, args: string, program = 'wherry'): string {
  return home === defaultHome ? `${program} ${args}` : `${program} ${args} --home=${shellWord(home)}`;
}

/** Returns the paths of the default cluster on a host whose root folder is `disk`. */
export function pathsOnDisk(disk: string): ClusterPaths {
  const entries = Object.entries(clusterPaths()).map(([name, path]) => [name, join(disk, path)]);
  return Object.fromEntries(entries) as ClusterPaths;
}
