import { randomBytes } from 'node:crypto';
import { retry } from '@wherry/basics';
import type Docker from 'dockerode';
import type { ClusterPaths } from '../host/paths.ts';
import { startTimeOf } from '../host/processes/proc.ts';
import {
  clusterLabels,
  contentLabel,
  type HostRuntime,
  type ImageRecipe,
  imagesKept,
  wherryLabel,
  removePodLogs,
} from './host-runtime.ts';

const removalTimeoutMs = 30_000;
const builtByWherry = { all: true, filters: { label: [`${wherryLabel}=true`] } };
/** The beginning of the names of all containers that only build an image. */
const buildContainer = 'wherry-build-';

export function dockerHost(docker: Docker): HostRuntime {
  return {
    contentOf: (image) => contentOf(docker, image),
    ensureImage: (image) => ensureImage(docker, image),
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
    if ((error as { statusCode?: number }).statusCode === 404) return undefined;
    throw error;
  }
}

async function ensureImage(docker: Docker, image: ImageRecipe): Promise<void> {
  const [name, ...aliases] = image.names;
  if ((await contentOf(docker, name)) !== image.configuration.Labels[contentLabel]) await buildImage(docker, image);
  for (const alias of aliases) await docker.getImage(name).tag(splitName(alias));
}

async function buildImage(docker: Docker, image: ImageRecipe): Promise<void> {
  const { Env, WorkingDir, Entrypoint, Labels } = image.configuration;
  const changes = [
    ...Env.map((variable) => `ENV ${variable.replace(/=(.*)/, '="$1"')}`),
    ...(WorkingDir === undefined ? [] : [`WORKDIR ${WorkingDir}`]),
    `ENTRYPOINT ${JSON.stringify(Entrypoint)}`,
    ...Object.entries(Labels).map(([name, value]) => `LABEL ${name}=${value}`),
  ];
  const made = splitName(image.names[0]);
  if (image.base === undefined) {
    const answer = await docker.importImage(await image.files(), { ...made, changes });
    await new Promise((resolve, reject) => {
      docker.modem.followProgress(answer, (error, lines) => (error ? reject(error) : resolve(lines)));
    });
    return;
  }
  // A new layer needs a container, which never runs.
  const name = `${buildContainerPrefix(process.pid)}${randomBytes(4).toString('hex')}`;
  const container = await docker.createContainer({ name, Image: image.base.names[0], NetworkDisabled: true });
  try {
    await container.putArchive(await image.files(), { path: '/' });
    await container.commit({ ...made, changes: changes.join('\n') });
  } finally {
    await container.remove({ force: true });
  }
}

function splitName(name: string): { repo: string; tag: string } {
  const [repo, tag] = name.split(':') as [string, string];
  return { repo, tag };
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
