import { join } from 'node:path';
import type { RestClient } from '@wherry/client';
import { keepAddOnsCurrent } from '../addons/keep-add-ons-current.ts';
import { hostAdminClient } from '../life-cycle/start-control-plane.ts';
import type { Host } from '../host/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { Progress } from '../host/progress.ts';
import { dnsServiceIp } from '../init/cluster-configuration.ts';
import { type AppImages, buildAppImages } from '../addons/app-images.ts';
import { dockerClient } from '../host/docker-engine.ts';
import { contentHashOfImage } from '../addons/node-image.ts';
import { replaceOutdatedPods } from './replace-outdated-pods.ts';

/** Starts to build the images of the add-ons in the background. The image names are the same on all hosts. */
export function buildAddOnImages(paths: ClusterPaths, host: Host): AppImages {
  return buildAppImages(dockerClient(host.dockerEndpoint), paths, 'shared');
}

/** Replaces the pods of add-ons on this host whose image has changed. */
export async function replaceOutdatedAddOnPods(
  { host, progress }: { host: Host; progress: Progress },
  client: RestClient,
  images: AppImages,
): Promise<void> {
  let problems: string[] = [];
  await progress.step('pods of add-ons', async () => {
    const missing = await images.all();
    const docker = dockerClient(host.dockerEndpoint);
    const result = await replaceOutdatedPods(client, host.nodeName, (image) => contentHashOfImage(docker, image));
    problems = [...missing, ...result.problems];
    return result.replaced.length > 0 ? `replaced ${result.replaced.join(', ')}` : 'current';
  });
  for (const problem of problems) progress.warn(problem);
}

/** Updates the add-ons of the cluster to the version of this program. */
export async function renewAddOns(
  { paths, host, progress }: { paths: ClusterPaths; host: Host; progress: Progress },
  images: AppImages,
): Promise<void> {
  await using admin = hostAdminClient(paths);
  const volumeFolder = join(paths.state, 'local-path');
  await keepAddOnsCurrent(admin, {
    imageOf: images.of,
    dnsAddress: dnsServiceIp(host.cluster),
    volumeFolder,
    progress,
  });
}
