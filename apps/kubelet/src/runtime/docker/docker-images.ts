import { readFile } from 'node:fs/promises';
import { join, dirname } from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { type ImageStoreInfo, usesContainerdStore } from '@wherry/host';
import { isDockerImageDamaged, isLayerError } from '@wherry/host/image-damage';
import type { ImageLayers } from '../container-runtime.ts';
import { withDefaultTag } from '../image-name.ts';
import type {
  ImageService,
  Image,
  ImageStatus,
  RegistryLogin,
  ImageEventHandler,
  ImageEvent,
} from '../image-service.ts';
import { RuntimeError } from '../runtime-error.ts';
import type { DockerClients } from './engine/docker-client.ts';
import { ignoreNotFound, waitForSuccess } from './engine/engine-error.ts';
import { followEngineEvents } from './engine/events.ts';

/** The images of a Docker engine. */
export class DockerImages implements ImageService {
  readonly #docker: Docker;
  readonly #dockerWithoutTimeout: Docker;

  constructor({ docker, dockerWithoutTimeout }: DockerClients) {
    this.#docker = docker;
    this.#dockerWithoutTimeout = dockerWithoutTimeout;
  }

  async list(options?: { readonly all: boolean }): Promise<Image[]> {
    return (await this.#docker.listImages({ ...options })).map((info) => ({
      ...imageOf(info),
      parentId: info.ParentId,
    }));
  }

  async status(name: string): Promise<ImageStatus | undefined> {
    const image = this.#docker.getImage(withDefaultTag(name));
    let info: Docker.ImageInspectInfo | undefined;
    try {
      info = await image.inspect().catch(ignoreNotFound);
    } catch (error) {
      if (!isLayerError(error)) throw error;
      return await this.#statusOfDamaged(name);
    }
    if (info === undefined) return undefined;
    const labels = info.Config?.Labels ?? undefined;
    return { ...imageOf(info), user: info.Config?.User ?? '', labels, layers: info.RootFS.Layers ?? [] };
  }

  /** Docker lists an image that it cannot inspect. One such image must not stop the work on all others. */
  async #statusOfDamaged(name: string): Promise<ImageStatus | undefined> {
    // The list has names without Docker Hub, and digests without a tag.
    const wanted = withDefaultTag(name)
      .replace(/^docker\.io\/(library\/)?/, '')
      .replace(/:[^:/@]+@/, '@');
    const listed = (await this.list()).find(
      ({ id, tags, digests }) => id === name || [...tags, ...digests].includes(wanted),
    );
    return listed && { ...listed, user: '', layers: [] };
  }

  isDamaged(name: string): Promise<boolean> {
    return isDockerImageDamaged(this.#docker.getImage(withDefaultTag(name)));
  }

  async pull(name: string, login: RegistryLogin | undefined, signal?: AbortSignal): Promise<void> {
    await this.#checkMirrors(login);
    const options = { ...registryOptions(login), ...(signal && { abortSignal: signal }) };
    // Without a tag, Docker would pull all tags.
    const progress = await this.#dockerWithoutTimeout.pull(withDefaultTag(name), options);
    await waitForSuccess(progress as Readable, `pull of ${name}`);
  }

  async verifyLogin(name: string, login: RegistryLogin | undefined): Promise<void> {
    await this.#docker.getImage(name).distribution(registryOptions(login));
  }

  /** The owner of the host can add a mirror at any time. */
  async #checkMirrors(login: RegistryLogin | undefined): Promise<void> {
    const allowed = login?.allowedMirrors;
    if (allowed === undefined) return;
    const info = (await this.#docker.info()) as { RegistryConfig?: { Mirrors?: string[] | null } };
    const other = info.RegistryConfig?.Mirrors?.map((url) => new URL(url).host).find((host) => !allowed.includes(host));
    if (other !== undefined)
      throw new RuntimeError(
        `the login in registries.yaml is not used, because Docker would send it to the mirror ${other}`,
      );
  }

  async remove(name: string): Promise<void> {
    await this.#dockerWithoutTimeout.getImage(name).remove();
  }

  async listUsed(): Promise<Set<string>> {
    return new Set((await this.#docker.listContainers({ all: true })).map(({ ImageID: id }) => id));
  }

  async load(archive: Readable, signal: AbortSignal): Promise<void> {
    const options = { quiet: true, abortSignal: signal };
    await waitForSuccess((await this.#dockerWithoutTimeout.loadImage(archive, options)) as Readable, 'load of images');
  }

  /** Only Docker's classic image store can do this. */
  async reusesLayers(): Promise<boolean> {
    return !usesContainerdStore((await this.#docker.info()) as ImageStoreInfo);
  }

  followEvents({ resume, received, failed }: ImageEventHandler, signal: AbortSignal): Promise<void> {
    return followEngineEvents(
      this.#dockerWithoutTimeout,
      {
        connect: () =>
          Promise.resolve({
            since: resume() / 1000 + 1e-6,
            filters: { type: ['image'], event: ['pull', 'load', 'tag'] },
          }),
        received: ({ Action, Actor, timeNano }) =>
          received({ action: Action as ImageEvent['action'], name: Actor.ID, timeMs: timeNano / 1e6 }),
        failed,
      },
      signal,
    );
  }
}

/**
 * Returns the layers of an image, or undefined if Docker does not use its storage driver overlay2.
 * @param driver the field GraphDriver in Docker's description of the image
 */
export async function overlayLayers(
  driver: { readonly Name?: string; readonly Data?: unknown } | undefined,
): Promise<ImageLayers | undefined> {
  const { UpperDir: upper, LowerDir: lower } = (driver?.Data ?? {}) as { UpperDir?: string; LowerDir?: string };
  if (driver?.Name !== 'overlay2' || upper === undefined) return undefined;
  // Mount options have a maximum length of one memory page. The short links that Docker creates for layers make an
  // image with many layers fit.
  const links = [upper, ...(lower ? lower.split(':') : [])].map((layer) =>
    readFile(join(dirname(layer), 'link'), 'utf8'),
  );
  return { root: dirname(dirname(upper)), paths: (await Promise.all(links)).map((link) => `l/${link.trim()}`) };
}

function imageOf({ Id, RepoTags, RepoDigests, Size }: Docker.ImageInfo | Docker.ImageInspectInfo): Image {
  const named = (names: readonly string[] | undefined) => (names ?? []).filter((name) => !name.includes('<none>'));
  return { id: Id, tags: named(RepoTags), digests: named(RepoDigests), sizeBytes: Size };
}

function registryOptions(login: RegistryLogin | undefined): { authconfig?: Docker.AuthConfigObject } {
  if (login === undefined) return {};
  const { username, password, identityToken, server } = login;
  const authconfig = {
    username,
    password,
    serveraddress: server,
    ...(identityToken && { identitytoken: identityToken }),
  };
  return { authconfig };
}
