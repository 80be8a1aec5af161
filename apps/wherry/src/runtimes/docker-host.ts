import { retry } from '@wherry/basics';
import { type NewImage, writeImageArchive } from '@wherry/grpc/cri/write-archive';
import type Docker from 'dockerode';
import { findImageStore, type ImageStoreInfo } from '@wherry/host';
import { flushImageStore, isDockerImageDamaged, isLayerError } from '@wherry/host/image-damage';
import type { ClusterPaths } from '../host/paths.ts';
import { startTimeOf } from '../host/processes/proc.ts';
import {
  clusterLabels,
  contentLabel,
  type HostRuntime,
  imagesKept,
  removePodLogs,
  requireOwnContainers,
  wherryLabel,
} from './host-runtime.ts';

const removalTimeoutMs = 30_000;
const builtByWherry = { all: true, filters: { label: [`${wherryLabel}=true`] } };
/** The beginning of the names of the containers in which version 0.3.0 and older build images. */
const buildContainer = 'wherry-build-';

export function dockerHost(docker: Docker): HostRuntime {
  return {
    contentOf: (image) => contentOf(docker, image),
    isDamaged: (image) => isDockerImageDamaged(docker.getImage(image)),
    listImages: () => listImages(docker),
    removeImage: (id, paths) => removeImage(docker, id, paths),
    loadImages: (images) => loadImages(docker, images),
    removeContainers: (paths) => removeContainers(docker, paths),
    removeImages: () => removeImages(docker),
  };
}

/**
 * Returns the beginning of the names of the containers in which a process builds images. It contains the start time of
 * the process, because a later process can have the same ID.
 */
export function buildContainerPrefix(pid: number): string {
  return `${buildContainer}${pid}-${startTimeOf(pid) ?? 'ended'}-`;
}

async function contentOf(docker: Docker, image: string): Promise<string | undefined> {
  try {
    const { Config } = await docker.getImage(image).inspect();
    return Config.Labels?.[contentLabel];
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode === 404 || isLayerError(error)) return undefined;
    throw error;
  }
}

async function loadImages(docker: Docker, images: readonly NewImage[]): Promise<void> {
  const answer = await docker.loadImage(writeImageArchive(images), { quiet: true });
  const messages = await new Promise<{ error?: string }[]>((resolve, reject) => {
    docker.modem.followProgress(answer, (error, lines: { error?: string }[]) =>
      error ? reject(error) : resolve(lines),
    );
  });
  // Docker reports most failures, such as a full disk, after the status 200.
  const failure = messages.find(({ error }) => error !== undefined);
  if (failure !== undefined) throw new Error(`the images were not loaded: ${failure.error}`);
  await flushImageStore(findImageStore((await docker.info()) as ImageStoreInfo));
}

async function listImages(docker: Docker): Promise<{ id: string; names: string[] }[]> {
  return childrenFirst(await docker.listImages()).map(({ Id, RepoTags, RepoDigests }) => ({
    id: Id,
    names: [...(RepoTags ?? []), ...(RepoDigests ?? [])].filter((name) => !name.includes('<none>')),
  }));
}

async function removeImage(docker: Docker, id: string, paths: ClusterPaths): Promise<void> {
  const removeUsers = async (): Promise<void> => {
    const users = (await docker.listContainers({ all: true })).filter(({ ImageID }) => ImageID === id);
    requireOwnContainers(
      paths,
      users.map(({ Id, Labels }) => ({ id: Id, labels: Labels })),
    );
    for (const { Id } of users) await removeContainer(docker.getContainer(Id));
  };
  await removeUsers();
  await docker.getImage(id).remove({ force: true });
  // The runtime may have finished a request of the stopped kubelet in the meantime.
  await removeUsers();
}

async function removeContainers(engine: Docker, paths: ClusterPaths): Promise<number> {
  const label = Object.entries(clusterLabels(paths)).map(([name, value]) => `${name}=${value}`);
  const containers = await engine.listContainers({ all: true, filters: { label } });
  for (const { Id, Labels } of containers) {
    await removeContainer(engine.getContainer(Id));
    removePodLogs(paths, Id, Labels);
  }
  await removeAbandonedBuilds(engine);
  return containers.length;
}

/** Removes the containers in which a process was building an image when it was killed. */
async function removeAbandonedBuilds(engine: Docker): Promise<void> {
  const containers = await engine.listContainers({ all: true, filters: { name: [buildContainer] } });
  for (const { Id, Names = [] } of containers) {
    const name = Names.map((each) => each.replace(/^\//, '')).find((each) => each.startsWith(buildContainer));
    const pid = Number.parseInt(name?.slice(buildContainer.length) ?? '', 10);
    if (name !== undefined && !name.startsWith(buildContainerPrefix(pid)))
      await removeContainer(engine.getContainer(Id));
  }
}

/** Removes a container, or waits until it is gone if a kubelet that was stopped has already begun to remove it. */
async function removeContainer(container: Docker.Container): Promise<void> {
  const statusOf = (error: unknown): number | undefined => (error as { statusCode?: number }).statusCode;
  const isTemporary = (error: unknown): boolean => statusOf(error) === 409;
  try {
    await retry(() => container.remove({ force: true, v: true }), { timeoutMs: removalTimeoutMs, isTemporary });
  } catch (error) {
    if (statusOf(error) !== 404) throw error;
  }
}

async function removeImages(engine: Docker): Promise<string> {
  const others = await engine.listContainers(builtByWherry);
  if (others.length > 0) return imagesKept(others.length);
  const images = await engine.listImages(builtByWherry);
  for (const { Id } of childrenFirst(images)) {
    await engine
      .getImage(Id)
      .remove({ force: true })
      .catch((error: unknown) => {
        // Another command, such as a second "wherry down", has already removed it.
        if ((error as { statusCode?: number }).statusCode !== 404) throw error;
      });
  }
  return `${images.length} removed`;
}

/** Sorts images so that each one precedes its base image, which Docker does not remove while it is in use. */
function childrenFirst(images: readonly Docker.ImageInfo[]): Docker.ImageInfo[] {
  const parents = new Set(images.map(({ ParentId }) => ParentId));
  const children = images.filter(({ Id }) => !parents.has(Id));
  if (children.length === 0) return [...images];
  return [...children, ...childrenFirst(images.filter(({ Id }) => parents.has(Id)))];
}
