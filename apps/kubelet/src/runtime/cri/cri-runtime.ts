import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { ownImageName } from '@wherry/api/pod-logic';
import { type Cri, GrpcError, ignoreNotFound } from '@wherry/grpc/cri';
import { flushImageStore } from '@wherry/host/image-damage';
import { isProcessGone } from '../../cgroups/cgroup-usage.ts';
import type { Logger } from '../../logger.ts';
import type { ObservedContainer, ResourceSettings } from '../../pod/state/observed-pod.ts';
import { runPeriodically, timerDelayMs } from '../../timers.ts';
import type { ContainerConfig, RuntimeOptions, SandboxConfig } from '../container-config.ts';
import type {
  ClientStreams,
  ContainerRuntime,
  ExecResult,
  ListedContainer,
  LogOptions,
  RuntimeCni,
  RuntimeEventHandler,
  RuntimeInfo,
  RuntimeStatus,
  SandboxStatus,
  StreamOptions,
} from '../container-runtime.ts';
import { containerLabels, ownerLabels } from '../labels.ts';
import { converted } from './cri-calls.ts';
import { followCriEvents } from './cri-events.ts';
import { CriSandboxes } from './cri-sandboxes.ts';
import { readContainerStatus } from './cri-status.ts';
import { logBytes, removeLogFiles, rotateLog } from './logs/log-files.ts';
import { readLog } from './logs/read-log.ts';
import { repairPauseImages } from './pause-image.ts';
import { createContainerConfig, type ImageVolumeSupport, resourceConfig } from './settings/container-config.ts';
import { stopContainer } from './stop-container.ts';
import { forwardPort, runSession } from './streaming.ts';

export interface CriFeatures {
  readonly info: RuntimeInfo;
  readonly cniConfigFolder: string | undefined;
  /** If it is false, `info.sandboxImage` comes from the kubelet's flag, and the runtime may use another image. */
  readonly reportsSandboxImage: boolean;
  readonly imageVolumes: ImageVolumeSupport;
}

interface CriOptions extends RuntimeOptions {
  readonly podLogsDir: string;
  readonly log: Logger;
  readFeatures(): Promise<CriFeatures>;
}

const rotationPeriodMs = 10_000;
const statusTimeoutMs = 10_000;
/** The runtime begins to count a timeout only when the command has started. */
const execStartMs = 5_000;
const maxKnownImages = 1_000;
const maxOutputBytes = 10 * 1024;
const listedStates = {
  CONTAINER_CREATED: 'created',
  CONTAINER_RUNNING: 'running',
  CONTAINER_EXITED: 'exited',
  CONTAINER_UNKNOWN: 'unknown',
} as const;

/** Runs pods through the Container Runtime Interface (CRI) v1, with containerd, CRI-O or another runtime. */
export class CriRuntime implements ContainerRuntime {
  readonly #cri: Cri;
  readonly #options: CriOptions;
  readonly #flushedImages = new Set<string>();
  readonly #sandboxes: CriSandboxes;
  #features: CriFeatures;
  /** The log files of running containers, by container id. The kubelet rotates them, as in upstream. */
  readonly #openLogs = new Map<string, string>();

  readonly cni: RuntimeCni = {
    configFolder: () => this.#features.cniConfigFolder,
    findProblem: async () => {
      const { status } = await converted(this.#cri.runtime.call('Status', {}, statusTimeoutMs));
      const network = status?.conditions.find(({ type }) => type === 'NetworkReady');
      return network?.status === true ? undefined : network?.message || 'the runtime reports no network';
    },
    setPodCidr: async (podCidr) => {
      await converted(this.#cri.runtime.call('UpdateRuntimeConfig', { runtimeConfig: { networkConfig: { podCidr } } }));
    },
  };

  constructor(cri: Cri, options: CriOptions, features: CriFeatures, signal: AbortSignal) {
    this.#cri = cri;
    this.#options = options;
    this.#features = features;
    this.#sandboxes = new CriSandboxes(cri, options);
    const failed = (error: unknown): void => options.log.warn({ err: error }, 'container logs not rotated');
    void runPeriodically(rotationPeriodMs, () => this.#rotateLogs(), failed, signal);
  }

  get info(): RuntimeInfo {
    return this.#features.info;
  }

  async refreshInfo(): Promise<void> {
    this.#features = await converted(this.#options.readFeatures());
  }

  /** The runtime has its own setting for the image, and pulls it with the first sandbox. */
  prepareSandboxImage(): Promise<void> {
    return repairPauseImages(this.#cri).catch((error: unknown) => {
      this.#options.log.warn({ err: error }, 'sandbox image not checked for damage');
    });
  }

  async createSandbox(config: SandboxConfig, signal?: AbortSignal): Promise<string> {
    const image = this.info.sandboxImage;
    // The runtime would pull a missing image, also one under wherry/.
    if (ownImageName(image) !== undefined) {
      await converted(this.#sandboxes.loadPauseImage(image)).catch((error: unknown) => {
        if (this.#features.reportsSandboxImage) throw error;
        this.#options.log.debug({ image, err: error }, 'built-in sandbox image not loaded');
      });
    }
    signal?.throwIfAborted();
    return converted(this.#sandboxes.run(config, image));
  }

  /** CRI creates and starts a sandbox in one call. */
  startSandbox(): Promise<void> {
    return Promise.resolve();
  }

  removeSandbox(id: string): Promise<void> {
    return converted(this.#sandboxes.remove(id));
  }

  async createContainer(config: ContainerConfig, signal?: AbortSignal): Promise<string> {
    signal?.throwIfAborted();
    const id = await converted(this.#createContainer(config));
    await this.#flushOnce(config.imageId);
    return id;
  }

  async startContainer(containerId: string, signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    await converted(this.#cri.runtime.call('StartContainer', { containerId }));
  }

  stopContainer(id: string, graceSeconds: number): Promise<void> {
    return converted(stopContainer(this.#cri, id, graceSeconds, this.#options.timeoutMs));
  }

  removeContainer(id: string): Promise<void> {
    return converted(this.#removeContainer(id));
  }

  async updateContainerResources(containerId: string, settings: ResourceSettings): Promise<void> {
    const linux = resourceConfig(settings);
    await converted(this.#cri.runtime.call('UpdateContainerResources', { containerId, linux }));
  }

  /** The runtime mounts the image. An annotation of the container protects it from removal. */
  prepareImageVolume(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async list(podUid?: string): Promise<ListedContainer[]> {
    const labelSelector = this.#selector(podUid);
    const [sandboxes, { containers }] = await converted(
      Promise.all([
        this.#sandboxes.list(labelSelector),
        this.#cri.runtime.call('ListContainers', { filter: { labelSelector } }),
      ]),
    );
    return [...sandboxes, ...containers.map(({ id, state }) => ({ id, isSandbox: false, state: listedStates[state] }))];
  }

  status(id: string): Promise<RuntimeStatus | undefined> {
    return converted(this.#status(id));
  }

  followEvents(handler: RuntimeEventHandler, signal: AbortSignal): Promise<void> {
    return followCriEvents(this.#cri, handler, signal);
  }

  async execSync(containerId: string, cmd: readonly string[], timeoutMs: number): Promise<ExecResult | 'timeout'> {
    // A runtime that hangs must not look like a command that exceeds its timeout.
    await converted(this.#cri.runtime.call('Version', {}));
    const request = { containerId, cmd, timeout: Math.ceil(timeoutMs / 1000) };
    try {
      const call = this.#cri.runtime.call('ExecSync', request, timerDelayMs(timeoutMs + execStartMs));
      const { stdout, stderr, exitCode } = await converted(call);
      // CRI-O reports a timeout as a result, with a code that no process can have.
      if (exitCode === -1) return 'timeout';
      return { exitCode, output: Buffer.concat([stdout, stderr]).toString('utf8', 0, maxOutputBytes) };
    } catch (error) {
      if (error instanceof GrpcError && error.status === 'DeadlineExceeded') return 'timeout';
      throw error;
    }
  }

  async exec(containerId: string, cmd: readonly string[], options: StreamOptions, to: ClientStreams): Promise<number> {
    const { url } = await converted(this.#cri.runtime.call('Exec', { containerId, cmd, ...streamFlags(options) }));
    return runSession(url, streamFlags(options), to);
  }

  async attach(containerId: string, options: StreamOptions, to: ClientStreams): Promise<void> {
    const { url } = await converted(this.#cri.runtime.call('Attach', { containerId, ...streamFlags(options) }));
    await runSession(url, streamFlags(options), to);
  }

  async portForward({ id }: SandboxStatus, port: number): Promise<Duplex> {
    const { url } = await converted(this.#cri.runtime.call('PortForward', { podSandboxId: id, port: [port] }));
    return forwardPort(url, port);
  }

  async *readLogs(
    containerId: string,
    _tty: boolean,
    options: LogOptions,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer> {
    const read = () => converted(this.#cri.runtime.call('ContainerStatus', { containerId }).catch(ignoreNotFound));
    const isRunning = async (): Promise<boolean> => (await read())?.status?.state === 'CONTAINER_RUNNING';
    const path = (await read())?.status?.logPath;
    if (path) yield* readLog(path, options, isRunning, signal);
  }

  async writableLayerSizes(): Promise<ReadonlyMap<string, number>> {
    const filter = { labelSelector: this.#selector() };
    const { stats } = await converted(this.#cri.runtime.call('ListContainerStats', { filter }));
    return new Map(stats.map((one) => [one.attributes?.id ?? '', one.writableLayer?.usedBytes?.value ?? 0]));
  }

  /** CRI does not report the directory, so it is read from the container's own mounts. */
  async writableLayerPath(id: string): Promise<string | undefined> {
    const found = await this.status(id);
    if (found?.kind !== 'container') return undefined;
    const mounts = await readFile(`/proc/${found.container.pid}/mountinfo`, 'utf8').catch((error: unknown) => {
      if (!isProcessGone(error)) throw error;
    });
    return /^\S+ \S+ \S+ \S+ \/ .* - overlay .*,upperdir=([^,\s]+)/m.exec(mounts ?? '')?.[1];
  }

  logBytes({ logPath = '' }: ObservedContainer): Promise<number> {
    return logBytes(logPath);
  }

  async #createContainer(given: ContainerConfig): Promise<string> {
    const { pod, container, attempt, sandboxId: podSandboxId } = given;
    const sandboxConfig = await this.#sandboxes.configOf(given);
    const config = createContainerConfig({ ...given, ...this.#options, ...this.#features, sandboxConfig });
    const create = async (): Promise<string> => {
      const logPath = join(sandboxConfig.logDirectory ?? '', config.logPath ?? '');
      await mkdir(dirname(logPath), { recursive: true, mode: 0o755 });
      return (await this.#cri.runtime.call('CreateContainer', { podSandboxId, config, sandboxConfig })).containerId;
    };
    try {
      return await create();
    } catch (error) {
      // A kubelet may have been killed before it started a container with this name and attempt.
      const labelSelector = { ...this.#selector(pod.metadata.uid), [containerLabels.containerName]: container.name };
      const { containers } = await this.#cri.runtime.call('ListContainers', { filter: { labelSelector } });
      const leftover = containers.find(({ metadata }) => metadata?.attempt === attempt);
      if (leftover === undefined) throw error;
      await this.#removeContainer(leftover.id);
      return create();
    }
  }

  /** containerd unpacks an image for its first container at the latest, and flushes nothing. */
  async #flushOnce(imageId: string): Promise<void> {
    if (this.#flushedImages.has(imageId)) return;
    if (this.#flushedImages.size >= maxKnownImages) this.#flushedImages.clear();
    this.#flushedImages.add(imageId);
    await flushImageStore(this.info.imageFsPath).catch((error: unknown) => {
      this.#options.log.warn({ image: imageId, err: error }, 'image not flushed');
    });
  }

  async #removeContainer(containerId: string): Promise<void> {
    const { status } = (await this.#cri.runtime.call('ContainerStatus', { containerId }).catch(ignoreNotFound)) ?? {};
    this.#openLogs.delete(containerId);
    if (!status) return;
    await this.#cri.runtime.call('RemoveContainer', { containerId }).catch(ignoreNotFound);
    await removeLogFiles(status.logPath);
    await this.#sandboxes.containerRemoved(status.annotations[containerLabels.sandboxId] ?? '');
  }

  async #status(id: string): Promise<RuntimeStatus | undefined> {
    if (this.#sandboxes.has(id)) return this.#sandboxes.status(id);
    const found = await readContainerStatus(this.#cri, id, this.#options.owner);
    if (found?.container.state === 'running') this.#openLogs.set(id, found.container.logPath ?? '');
    else this.#openLogs.delete(id);
    return found ?? this.#sandboxes.status(id);
  }

  async #rotateLogs(): Promise<void> {
    for (const [containerId, path] of this.#openLogs) {
      const reopen = () => this.#cri.runtime.call('ReopenContainerLog', { containerId });
      await rotateLog(path, this.#options.limits, reopen).catch((error: unknown) =>
        this.#options.log.warn({ id: containerId, err: error }, 'container log not rotated'),
      );
    }
  }

  #selector(podUid?: string): Record<string, string> {
    return {
      ...ownerLabels(this.#options.owner),
      ...(podUid === undefined ? {} : { [containerLabels.podUid]: podUid }),
    };
  }
}

/** A terminal has only one output. */
function streamFlags({ input, output, error, tty }: StreamOptions) {
  return { stdin: input, stdout: output, stderr: error && !tty, tty };
}
