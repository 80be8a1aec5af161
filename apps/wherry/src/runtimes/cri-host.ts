import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { builtInConfigurationFile, usualConfigurationFolder } from '@wherry/cni';
import {
  connectCri,
  type Cri,
  ignoreNotFound,
  inspectImage,
  type Layer,
  loadImages,
  type NewImage,
  qualifiedName,
  readCriProperties,
  toLayer,
  writeImageArchive,
} from '@wherry/cri';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';
import {
  clusterLabels,
  contentLabel,
  type HostRuntime,
  type ImageRecipe,
  imagesKept,
  wherryLabel,
  removePodLogs,
} from './host-runtime.ts';

const timeoutMs = 120_000;

/** The connection is never closed. While it is idle, it does not keep the process alive. */
export function criHost(endpoint: string): HostRuntime {
  const cri = connectCri(endpoint, timeoutMs);
  const contentOf = async (image: string): Promise<string | undefined> =>
    (await inspectImage(cri, image))?.configuration.Labels?.[contentLabel];
  const build = imageBuilder(cri);
  return {
    contentOf,
    async ensureImage(image) {
      const contents = await Promise.all(image.names.map(contentOf));
      if (contents.some((content) => content !== image.configuration.Labels[contentLabel])) await build(image);
    },
    removeContainers: (paths) => removeContainers(cri, paths),
    removeImages: () => removeImages(cri),
  };
}

/** Each archive must contain the large layer with Node.js. So images that wait for their turn share one archive. */
function imageBuilder(cri: Cri): (image: ImageRecipe) => Promise<void> {
  const layers = new Map<string, Promise<Layer>>();
  const layerOf = (image: ImageRecipe): Promise<Layer> => {
    const layer = layers.get(image.names[0]) ?? image.files().then(buffer).then(toLayer);
    layers.set(image.names[0], layer);
    return layer;
  };
  const describe = async (image: ImageRecipe): Promise<NewImage> => ({
    names: image.names.map(qualifiedName),
    configuration: image.configuration,
    layers: await Promise.all([image.base ?? [], image].flat().map(layerOf)),
  });
  const waiting: ImageRecipe[] = [];
  let last: Promise<unknown> = Promise.resolve();
  const loadWaiting = async (): Promise<unknown> =>
    loadImages(cri, writeImageArchive(await Promise.all(waiting.splice(0).map(describe))));
  return async (image) => {
    if (waiting.push(image) === 1) last = Promise.allSettled([last, describe(image)]).then(loadWaiting);
    await last;
  };
}

/** CRI removes the containers of a sandbox together with it, and calls the CNI plugins. */
export async function removeContainers(cri: Cri, paths: ClusterPaths): Promise<number> {
  const filter = { labelSelector: clusterLabels(paths) };
  const { containers } = await cri.runtime.call('ListContainers', { filter });
  const { items: sandboxes } = await cri.runtime.call('ListPodSandbox', { filter });
  // CRI-O would give each container the whole time limit of StopPodSandbox to end.
  await Promise.all(
    containers.map(({ id }) =>
      cri.runtime.call('StopContainer', { containerId: id, timeout: 0 }).catch(ignoreNotFound),
    ),
  );
  for (const { id: podSandboxId } of sandboxes) {
    await cri.runtime.call('StopPodSandbox', { podSandboxId }).catch(ignoreNotFound);
    await cri.runtime.call('RemovePodSandbox', { podSandboxId }).catch(ignoreNotFound);
  }
  for (const { id, labels } of [...containers, ...sandboxes]) removePodLogs(paths, id, labels);
  const { containerd, crio } = await readCriProperties(cri);
  const file = join((containerd ?? crio)?.cniConfigFolder ?? usualConfigurationFolder, builtInConfigurationFile);
  // The file names the folder of the kubelet that has written it.
  if (readFileIfExists(file)?.includes(join(paths.state, 'kubelet', 'network'))) rmSync(file);
  return containers.length + sandboxes.length;
}

async function removeImages(cri: Cri): Promise<string> {
  const { items } = await cri.runtime.call('ListPodSandbox', { filter: { labelSelector: { [wherryLabel]: 'true' } } });
  if (items.length > 0) return imagesKept(items.length);
  let removed = 0;
  for (const { id } of (await cri.images.call('ListImages', {})).images) {
    if ((await inspectImage(cri, id))?.configuration.Labels?.[wherryLabel] !== 'true') continue;
    await cri.images.call('RemoveImage', { image: { image: id } }).catch(ignoreNotFound);
    removed++;
  }
  return `${removed} removed`;
}
