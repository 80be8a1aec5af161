import { join } from 'node:path';
import { nodeReference } from '../events.ts';
import type { KubeletContext } from '../options.ts';
import { ManifestFolder } from '../static-pods/manifest-folder.ts';
import { StaticPods, type StaticPodsOptions } from '../static-pods/static-pods.ts';
import { runPeriodically } from '../timers.ts';

/**
 * Starts the pods of --pod-manifest-path. Returns a function that follows the manifests until the kubelet stops.
 * The container cache must be filled.
 */
export async function startStaticPods(
  { flags, log, signal }: KubeletContext,
  options: Omit<StaticPodsOptions, 'folder'>,
): Promise<() => Promise<void>> {
  if (flags.staticPodPath === '') return () => Promise.resolve();
  const { nodeName, recorder } = options.parts;
  const folder = new ManifestFolder({
    path: flags.staticPodPath,
    recordFile: join(flags.rootDir, 'static-pods.json'),
    nodeName,
    problem(path, reason) {
      log.warn({ path, reason }, 'static pod manifest not applied');
      recorder.event(nodeReference(nodeName), 'Warning', 'InvalidStaticPod', `${path} is not applied: ${reason}`);
    },
  });
  const staticPods = new StaticPods({ ...options, folder });
  await staticPods.start();
  const failed = (error: unknown): void => log.warn({ err: error }, 'static pods not updated');
  return () => runPeriodically(flags.fileCheckFrequency, () => staticPods.refresh(), failed, signal);
}
