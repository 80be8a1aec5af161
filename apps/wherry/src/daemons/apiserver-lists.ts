import { readServerList, writeServerList } from '@wherry/client/server-list';
import type { Host } from '../config/host.ts';
import { serversInKubeconfig } from '../host/kubeconfigs/known-apiservers.ts';
import { apiserverListPath, type ClusterPaths } from '../host/paths.ts';
import { kubeconfigPath } from './components.ts';
import { daemonsWithApiserverList } from './host-daemons.ts';
import { readServiceFile } from './service-files.ts';

/** Returns the paths of the lists that are missing or damaged. While their disk is not mounted, there are none. */
export function findLostApiserverLists(paths: ClusterPaths, host: Host): string[] {
  return daemonsWithApiserverList(host)
    .filter((daemon) => readServiceFile(paths, daemon) !== undefined)
    .map((daemon) => apiserverListPath(paths, daemon))
    .filter((path) => typeof readServerList(path) === 'string');
}

/**
 * Gives the kubelet's apiservers to each daemon without a list. The daemon's kubeconfig has those of the day on which
 * the host joined, which may all be gone. Returns the paths of the new lists.
 */
export async function restoreApiserverLists(paths: ClusterPaths, host: Host): Promise<string[]> {
  const servers = serversInKubeconfig(kubeconfigPath(paths, 'kubelet'));
  if (servers.length === 0) return [];
  const lost = findLostApiserverLists(paths, host);
  for (const path of lost) await writeServerList(path, servers);
  return lost;
}
