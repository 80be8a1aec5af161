import { stopRunningDaemons } from '../daemons/processes.ts';
import { restoreSysctls } from '../life-cycle/sysctls.ts';
import { readHost } from '../host/host.ts';
import { clusterPaths } from '../host/paths.ts';
import { Progress } from '../host/progress.ts';
import { removeFromUserKubeconfig } from '../host/user-kubeconfig.ts';
import { failOnProblems, multiHostConflict } from '../init/host-checks.ts';
import {
  removeContainers,
  removeImages,
  removePodNetworkInterfaces,
  removeIptablesRules,
} from '../reset/clean-host.ts';
import { type Leftovers, formatLeftovers } from '../reset/volume-data.ts';
import { unmountPods } from '../reset/mounts.ts';
import { removeFiles, removeRunFiles } from '../reset/remove-files.ts';
import { isEngineRunning, dockerClient, stopEngine } from '../host/docker-engine.ts';
import { requireRootOnLinux } from './requirements.ts';

export interface DownOptions {
  home: string | undefined;
  /** Whether to keep the certificates and all API objects for the next `up`. */
  keepData: boolean;
  deleteVolumes: boolean;
}

/** Stops the cluster of `wherry up`, and removes its files except the data of volumes. */
export async function down(options: DownOptions): Promise<void> {
  requireRootOnLinux('down');
  const paths = clusterPaths(options.home);
  failOnProblems([multiHostConflict(readHost(paths)) ?? []].flat());
  const progress = new Progress();
  await progress.step('daemons', async () => {
    const stopped = await stopRunningDaemons(paths);
    return stopped.length > 0 ? `stopped ${stopped.join(', ')}` : 'none running';
  });
  if (await isEngineRunning()) {
    await progress.step('containers', () => removeContainers(dockerClient(), paths));
    await progress.step('images', () => removeImages(dockerClient()));
  }
  await progress.step('Docker engine', () => stopEngine(paths));
  await progress.step('iptables rules', removeIptablesRules);
  await progress.step('pod network', removePodNetworkInterfaces);
  await progress.step('mounts', () => unmountPods(paths));
  await progress.step('kernel settings', async () => restoreSysctls(paths));
  await progress.step('kubeconfig', async () => removeFromUserKubeconfig(paths));
  if (options.keepData) return await progress.step('logs and sockets (data kept)', async () => removeRunFiles(paths));
  const customHome = options.home !== undefined;
  let left: Leftovers = { volumes: [], others: [] };
  await progress.step('data, certificates and logs', async () => {
    left = removeFiles({ paths, customHome, deleteVolumes: options.deleteVolumes });
  });
  process.stdout.write(formatLeftovers(left, customHome ? `wherry down --home=${paths.home}` : 'wherry down'));
}
