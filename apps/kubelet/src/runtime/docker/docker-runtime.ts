import type { Duplex } from 'node:stream';
import type { Pod } from '@wherry/api';
import type { ConcurrencyLimit } from '@wherry/basics';
import type Docker from 'dockerode';
import { isLayerError } from '@wherry/host/image-damage';
import type { ContainerCreateOptions } from 'dockerode';
import type { Logger } from '../../logger.ts';
import type { ResourceSettings, ObservedContainer } from '../../pod/state/observed-pod.ts';
import type { RuntimeOptions, SandboxConfig, ContainerConfig } from '../container-config.ts';
import type {
  ContainerRuntime,
  RuntimeInfo,
  ImageLayers,
  ListedContainer,
  RuntimeStatus,
  RuntimeEventHandler,
  ExecResult,
  StreamOptions,
  ClientStreams,
  SandboxStatus,
  LogOptions,
} from '../container-runtime.ts';
import type { ImageService } from '../image-service.ts';
import { containerLabels, podLabels } from '../labels.ts';
import { RuntimeError } from '../runtime-error.ts';
import { DockerImages, overlayLayers } from './docker-images.ts';
import { createDockerClient, negotiateApiVersion, type DockerClients } from './engine/docker-client.ts';
import { engineStatusCode, ignoreIfGone, ignoreNotFound } from './engine/engine-error.ts';
import { parseEngineFeatures, type EngineInfo } from './engine/engine-features.ts';
import { followEngineEvents } from './engine/events.ts';
import { readImageAccounts } from './image-accounts.ts';
import { inspectContainer } from './inspected-container.ts';
import { limitChanges } from './limit-changes.ts';
import { ensurePauseImage } from './pause-image.ts';
import {
  cdiDeviceNames,
  createSandboxConfig,
  createContainerConfig,
  resourceConfig,
} from './settings/container-config.ts';
import { type ImageAccounts, needsImageAccounts, determineContainerGroups } from './settings/container-groups.ts';
import { dockerName, ownerFilter } from './settings/names.ts';
import { checkAppArmorProfile, readSeccompProfile } from './settings/security-options.ts';
import { execInContainer } from './streams/exec-sync.ts';
import { execWithStreams, attach } from './streams/exec.ts';
import { readLogs, logBytes } from './streams/logs.ts';
import { PodDialer } from './streams/pod-dialer.ts';

interface DockerOptions extends RuntimeOptions {
  readonly log: Logger;
}

/** Connects to a Docker engine. The helper processes of port-forward end when the signal is aborted. */
export async function openDocker(
  options: DockerOptions,
  signal: AbortSignal,
): Promise<{ readonly runtime: ContainerRuntime; readonly imageService: ImageService }> {
  const { endpoint, timeoutMs, observe } = options;
  const docker = createDockerClient(endpoint, timeoutMs, observe);
  const clients = { docker, dockerWithoutTimeout: createDockerClient(endpoint, undefined, observe) };
  await negotiateApiVersion(clients);
  const info = parseEngineFeatures((await docker.info()) as EngineInfo, options.sandboxImage);
  return { runtime: new DockerRuntime(clients, options, info, signal), imageService: new DockerImages(clients) };
}

/** Docker's events after which the state of a container has changed. `oom` can come after `die`. */
const containerEvents = ['start', 'oom', 'die', 'destroy'];
const listedStates = ['created', 'running', 'exited'] as const;
const maxKnownImages = 1_000;

/** Runs pods with Docker. A sandbox is a container that only keeps the pod's namespaces open. */
class DockerRuntime implements ContainerRuntime {
  info: RuntimeInfo;
  readonly #clients: DockerClients;
  readonly #docker: Docker;
  readonly #options: DockerOptions;
  readonly #dialer = new PodDialer();
  readonly #changes: ConcurrencyLimit;
  /** /etc/passwd and /etc/group by image id. The files never change. */
  readonly #accounts = new Map<string, Promise<ImageAccounts>>();

  constructor(clients: DockerClients, options: DockerOptions, info: RuntimeInfo, signal: AbortSignal) {
    this.#clients = clients;
    this.#docker = clients.docker;
    this.#options = options;
    this.#changes = limitChanges(options.limits.memoryBytes);
    this.info = info;
    signal.addEventListener('abort', () => this.#dialer.close(), { once: true });
  }

  async refreshInfo(): Promise<void> {
    this.info = parseEngineFeatures((await this.#docker.info()) as EngineInfo, this.info.sandboxImage);
  }

  prepareSandboxImage(): Promise<void> {
    return ensurePauseImage(this.#docker, this.info);
  }

  async createSandbox(config: SandboxConfig, signal?: AbortSignal): Promise<string> {
    const settings = createSandboxConfig(this.#options.owner, this.info.sandboxImage, config, this.#options.limits);
    try {
      return await this.#create(settings, signal);
    } catch (error) {
      const { handler } = config.placement;
      if (
        handler !== undefined &&
        engineStatusCode(error) === 400 &&
        !this.info.handlers.some(({ name }) => name === handler)
      )
        throw new RuntimeError(`failed to get sandbox runtime: no runtime for "${handler}" is configured`, {
          cause: error,
        });
      // 404: the image was removed.
      if (engineStatusCode(error) !== 404) throw error;
      await this.prepareSandboxImage();
      return this.#create(settings, signal);
    }
  }

  startSandbox(id: string, signal?: AbortSignal): Promise<void> {
    return this.startContainer(id, signal);
  }

  removeSandbox(id: string): Promise<void> {
    return this.removeContainer(id);
  }

  async createContainer(config: ContainerConfig, signal?: AbortSignal): Promise<string> {
    const { pod, user, imageUser, seccompFile } = config;
    const { owner, limits } = this.#options;
    const identity = needsImageAccounts(pod, user ?? imageUser)
      ? determineContainerGroups(pod, user, imageUser, await this.#accountsOf(config))
      : { user, groups: [] };
    await checkAppArmorProfile(pod, config.container);
    const seccompJson = seccompFile === undefined ? undefined : await readSeccompProfile(seccompFile);
    const input = { ...config, ...identity, seccompJson, owner, limits, engine: this.info };
    const cdiDevices = input.engine.cdi ? [] : cdiDeviceNames(config);
    if (cdiDevices.length === 0) return this.#create(createContainerConfig(input), signal);
    const { applyCdiDevices } = await import('./cdi/apply-cdi.ts');
    return this.#create(createContainerConfig(await applyCdiDevices(input, cdiDevices)), signal);
  }

  async startContainer(id: string, signal?: AbortSignal): Promise<void> {
    await this.#changes.run(() => this.#docker.getContainer(id).start(), signal);
  }

  stopContainer(id: string, graceSeconds: number): Promise<void> {
    // Docker converts the timeout to nanoseconds, and values far above 68 years overflow.
    const t = Math.min(graceSeconds, 2 ** 31 - 1);
    return ignoreIfGone(this.#clients.dockerWithoutTimeout.getContainer(id).stop({ t }));
  }

  removeContainer(id: string): Promise<void> {
    return this.#changes.run(() => ignoreIfGone(this.#docker.getContainer(id).remove({ force: true, v: true })));
  }

  async updateContainerResources(id: string, settings: ResourceSettings): Promise<void> {
    await this.#docker.getContainer(id).update(resourceConfig(settings));
  }

  async prepareImageVolume(pod: Pod, volume: string, imageId: string): Promise<ImageLayers | undefined> {
    // This container never starts. As long as it exists, Docker does not remove the image.
    const name = dockerName(pod, `volume-${volume}`, 0);
    const Labels = podLabels(this.#options.owner, pod, 'image-volume');
    try {
      await this.#docker.createContainer({
        name,
        Image: imageId,
        Cmd: ['-'],
        Labels,
        HostConfig: { NetworkMode: 'none' },
      });
    } catch (error) {
      // 409: the container already exists from an earlier attempt.
      if (engineStatusCode(error) !== 409) throw error;
    }
    return overlayLayers((await this.#docker.getImage(imageId).inspect()).GraphDriver);
  }

  async list(podUid?: string): Promise<ListedContainer[]> {
    const label = ownerFilter(this.#options.owner);
    if (podUid !== undefined) label.push(`${containerLabels.podUid}=${podUid}`);
    return (await this.#docker.listContainers({ all: true, filters: { label } })).map(({ Id, Labels, State }) => ({
      id: Id,
      isSandbox: Labels[containerLabels.type] === 'podsandbox',
      state: listedStates.find((state) => state === State) ?? 'unknown',
    }));
  }

  async status(id: string): Promise<RuntimeStatus | undefined> {
    try {
      return await inspectContainer(this.#docker, id).catch(ignoreNotFound);
    } catch (error) {
      if (!isLayerError(error)) throw error;
      // A power cut has damaged a layer of the container. Docker can only remove it, and its pod then gets a new one.
      await this.removeContainer(id);
      this.#options.log.warn({ container: id, err: error }, 'damaged container removed');
      return undefined;
    }
  }

  followEvents({ opened, changed, failed }: RuntimeEventHandler, signal: AbortSignal): Promise<void> {
    const connect = async () => {
      // The engine may have been upgraded since the last connection.
      await negotiateApiVersion(this.#clients);
      return {
        filters: { type: ['container' as const], event: containerEvents, label: ownerFilter(this.#options.owner) },
      };
    };
    const { dockerWithoutTimeout } = this.#clients;
    return followEngineEvents(
      dockerWithoutTimeout,
      { connect, opened, failed, received: ({ Actor }) => changed(Actor.ID) },
      signal,
    );
  }

  execSync(id: string, command: readonly string[], timeoutMs: number): Promise<ExecResult | 'timeout'> {
    return execInContainer(this.#clients, id, command, timeoutMs);
  }

  exec(id: string, command: readonly string[], options: StreamOptions, streams: ClientStreams): Promise<number> {
    return execWithStreams(this.#clients.dockerWithoutTimeout.getContainer(id), command, options, streams);
  }

  attach(id: string, options: StreamOptions, streams: ClientStreams): Promise<void> {
    return attach(this.#clients.dockerWithoutTimeout, id, options, streams);
  }

  portForward({ id, pid, hostNetwork }: SandboxStatus, port: number): Promise<Duplex> {
    return hostNetwork ? this.#dialer.dialHost(port) : this.#dialer.dial(id, pid, port);
  }

  readLogs(id: string, tty: boolean, options: LogOptions, signal: AbortSignal): AsyncGenerator<Buffer> {
    return readLogs(this.#clients.dockerWithoutTimeout, id, tty, options, signal);
  }

  async writableLayerSizes(): Promise<ReadonlyMap<string, number>> {
    const options = { all: true, size: true, filters: { label: ownerFilter(this.#options.owner) } };
    const listed: { Id: string; SizeRw?: number }[] = await this.#clients.dockerWithoutTimeout.listContainers(options);
    return new Map(listed.map(({ Id: id, SizeRw: bytes }) => [id, bytes ?? 0]));
  }

  async writableLayerPath(id: string): Promise<string | undefined> {
    const { GraphDriver: driver } = await this.#docker.getContainer(id).inspect();
    return (driver as { Data?: { UpperDir?: string } } | undefined)?.Data?.UpperDir;
  }

  logBytes({ logPath = '' }: ObservedContainer): Promise<number> {
    return logBytes(logPath, this.#options.limits.logFiles);
  }

  async #create(settings: ContainerCreateOptions, signal: AbortSignal | undefined): Promise<string> {
    const create = async (): Promise<string> => {
      const container = await this.#changes.run(() => this.#docker.createContainer(settings), signal);
      // This fails for some damaged images. Otherwise, status() would remove one new container after another.
      await container.inspect();
      return container.id;
    };
    try {
      return await create();
    } catch (error) {
      // 409: a container with this name exists, because a kubelet was killed before it started the container.
      if (engineStatusCode(error) !== 409) throw error;
      await this.removeContainer(settings.name ?? '');
      return await create();
    }
  }

  #accountsOf({ pod, imageId }: ContainerConfig): Promise<ImageAccounts> {
    const known = this.#accounts.get(imageId);
    if (known !== undefined) return known;
    const labels = podLabels(this.#options.owner, pod, 'container');
    const accounts = readImageAccounts(this.#clients.dockerWithoutTimeout, imageId, labels);
    if (this.#accounts.size >= maxKnownImages) this.#accounts.clear();
    this.#accounts.set(imageId, accounts);
    // The caller receives the error. The next container reads the files again.
    accounts.catch(() => this.#accounts.delete(imageId));
    return accounts;
  }
}
