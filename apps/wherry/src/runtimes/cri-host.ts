import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { builtInConfigurationFile, usualConfigurationFolder } from '@wherry/cni';
import {
  connectCri,
  type Cri,
  ignoreNotFound,
  inspectImage,
  isCriImageDamaged,
  loadImages,
  qualifiedName,
  readCriProperties,
  writeImageArchive,
} from '@wherry/grpc/cri';
import { flushImageStore } from '@wherry/host/image-damage';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';
import {
  clusterLabels,
  contentLabel,
  type HostRuntime,
  imagesKept,
  removePodLogs,
  requireOwnContainers,
  wherryLabel,
} from './host-runtime.ts';

const timeoutMs = 120_000;

/** The connection is never closed. While it is idle, it does not keep the process alive. */
export function criHost(endpoint: string): HostRuntime {
  const cri = connectCri(endpoint, timeoutMs);
  return {
    contentOf: async (image) => (await inspectImage(cri, image))?.configuration.Labels?.[contentLabel],
    isDamaged: (image) => isCriImageDamaged(cri, image),
    async listImages() {
      const { images } = await cri.images.call('ListImages', {});
      return images.map(({ id, repoTags, repoDigests }) => ({ id, names: [...repoTags, ...repoDigests] }));
    },
    removeImage: (id, paths) => removeImage(cri, id, paths),
    async loadImages(images) {
      const qualified = images.map((image) => ({ ...image, names: image.names.map(qualifiedName) }));
      await loadImages(cri, writeImageArchive(qualified));
      await flushImageStore((await readCriProperties(cri)).imageFsPath);
    },
    removeContainers: (paths) => removeContainers(cri, paths),
    removeImages: () => removeImages(cri),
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

async function removeImage(cri: Cri, id: string, paths: ClusterPaths): Promise<void> {
  const names = [id, ...((await inspectImage(cri, id))?.repoDigests ?? [])];
  const removeUsers = async (): Promise<void> => {
    const { containers } = await cri.runtime.call('ListContainers', {});
    const users = containers.filter(({ imageRef }) => names.includes(imageRef));
    requireOwnContainers(paths, users);
    for (const user of users) await cri.runtime.call('RemoveContainer', { containerId: user.id }).catch(ignoreNotFound);
  };
  await removeUsers();
  await cri.images.call('RemoveImage', { image: { image: id } }).catch(ignoreNotFound);
  // The runtime may have finished a request of the stopped kubelet in the meantime.
  await removeUsers();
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
