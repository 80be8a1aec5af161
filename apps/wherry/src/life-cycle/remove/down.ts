import { failOnProblems, multiHostConflict } from '../../checks/host-checks.ts';
import { findUpRuntime } from '../../host/choose-runtime.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { readHost } from '../../host/host.ts';
import { removeFromUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { defaultDockerEndpoint, clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { requireRootOnLinux } from '../../host/requirements.ts';
import { runtimeTitle, stopRuntime } from '../../runtimes/ensure-runtime.ts';
import { removeRunFiles } from './remove-files.ts';
import { removeClusterFiles, stopDaemons, undoHostChanges } from './tear-down.ts';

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
  using _lock = await lockHost(paths);
  const progress = new Progress();
  const step = progress.step.bind(progress);
  await stopDaemons(step, paths);
  const runtime = (await findUpRuntime(paths)) ?? defaultDockerEndpoint;
  await undoHostChanges(step, paths, runtime);
  await step(runtimeTitle(runtime), () => stopRuntime(paths, runtime));
  await step('kubeconfig', async () => removeFromUserKubeconfig(paths));
  if (options.keepData) return await step('logs and sockets (data kept)', async () => removeRunFiles(paths));
  await removeClusterFiles(step, 'down', { ...options, paths, customHome: options.home !== undefined });
}
