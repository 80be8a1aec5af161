import { globSync } from 'node:fs';
import { join } from 'node:path';
import { clusterServers, parseKubeconfig } from '@wherry/client';
import { readServerList } from '@wherry/client/server-list';
import { apiserverListPath, type ClusterPaths } from '../paths.ts';
import { readFileIfExists } from '../processes/proc.ts';
import { kubeconfigFiles } from './kubeconfigs.ts';

/** Returns the URLs in all intact kubeconfigs and lists of apiservers of this host. Some may be outdated. */
export function knownApiservers(paths: ClusterPaths): string[] {
  const lists = globSync(apiserverListPath({ state: '.' }, '*'), { cwd: paths.state })
    .map((file) => readServerList(join(paths.state, file)))
    .filter((list) => typeof list !== 'string');
  const ofKubeconfigs = kubeconfigFiles().flatMap((name) => serversInKubeconfig(join(paths.config, name)));
  return [...new Set([...lists.flat(), ...ofKubeconfigs])];
}

/** Returns no URLs for a kubeconfig that is missing or damaged. */
export function serversInKubeconfig(path: string): string[] {
  const text = readFileIfExists(path) ?? '';
  try {
    return (parseKubeconfig(text, '/').clusters ?? []).flatMap(({ cluster }) => clusterServers(cluster));
  } catch {
    // `wherry status` reports the file, and `wherry maintain` writes it again.
    return [];
  }
}
