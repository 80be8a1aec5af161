import { canCreateLink } from '../../checks/facts/gather-kernel.ts';
import { requiredPrograms } from '../../checks/facts/host-facts.ts';
import type { ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { findPackageManager, type HostProgram, isOnPath, proxyPrograms } from '../../host/packages.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { Progress } from '../../host/progress.ts';
import { enableLiveRestore } from '../../runtimes/docker-configuration.ts';
import { ensureRuntime, installPrograms, missingRuntimePrograms, runtimeTitle } from '../../runtimes/ensure-runtime.ts';

// The steps of --install-missing. There are two, because `join` learns the configuration of the cluster late.

const nodePrograms = requiredPrograms.map(({ name }) => name);

/** The checks that may fail until `installNodePrograms` has run. */
export const checksOfPrograms: readonly string[] = [...nodePrograms, 'Docker', 'container runtime', 'cri-o'];

/** Installs the runtime and the programs that a node of any cluster needs, and starts the runtime. */
export async function installNodePrograms(paths: ClusterPaths, endpoint: string, progress: Progress): Promise<void> {
  const missing = [...(await missingRuntimePrograms(endpoint)), ...nodePrograms.filter((name) => !isOnPath(name))];
  // Only moves and imports of volumes need rsync, so a host without a package manager still becomes a node.
  if (!isOnPath('rsync') && findPackageManager() !== undefined) missing.push('rsync');
  await progress.step('programs', () => installPrograms(missing, progress));
  await progress.step(runtimeTitle(endpoint), () => ensureRuntime(paths, endpoint));
  // The settings of an engine that was there before belong to its owner.
  if (missing.includes('dockerd')) await progress.step('live-restore', () => enableLiveRestore(endpoint));
}

/** Installs the programs that the proxy mode and the pod network of a cluster need. */
export async function installNetworkPrograms(cluster: ClusterConfiguration, progress: Progress): Promise<void> {
  const needed: HostProgram[] = proxyPrograms(cluster);
  if (cluster.podNetwork.backend === 'wireguard') {
    needed.push('wg');
    if ((await canCreateLink(['wireguard'])) === false) needed.push('wireguard-go');
  }
  const missing = needed.filter((name) => !isOnPath(name));
  if (missing.length > 0) await progress.step('network programs', () => installPrograms(missing, progress));
}
