import { checkRestart } from '../../checks/check-restart.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';

/**
 * Removes all damaged images, with their containers in this cluster. A new copy of an image would use a damaged layer
 * again, as long as any image or container has that layer. The kubelet would replace the containers at once, so it is
 * stopped meanwhile.
 * @throws {CliError} if a damaged image is left
 */
export async function removeDamagedImages(paths: ClusterPaths, print: (text: string) => void): Promise<void> {
  const host = requireHost(paths);
  const runtime = await requireHostRuntime(host.runtimeEndpoint);
  using _lock = await lockHost(paths);
  const damaged = [];
  for (const image of await runtime.listImages()) if (await runtime.isDamaged(image.id)) damaged.push(image);
  if (damaged.length === 0) return print('no damaged image found\n');

  const daemons = chooseDaemonManager(paths, host);
  const kubelet = (await daemons.list(['kubelet'])).find(({ state }) => state !== 'stopped');
  if (kubelet !== undefined) {
    await checkRestart(paths, daemons, [kubelet]);
    await daemons.stop(kubelet.name);
    print('kubelet stopped\n');
  }
  const problems = [];
  for (const { id, names } of damaged) {
    const name = names[0] ?? id;
    try {
      await runtime.removeImage(id, paths);
      print(`damaged image ${name} removed\n`);
    } catch (error) {
      problems.push(`the damaged image ${name} was not removed: ${(error as Error).message}`);
    }
  }
  if (kubelet !== undefined) {
    await daemons.restart(kubelet.name);
    await waitUntilHealthy(daemons, kubelet);
    print('kubelet started\n');
  }
  failOnProblems(problems);
}
