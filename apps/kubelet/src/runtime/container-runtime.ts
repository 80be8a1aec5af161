import type { Duplex, Readable, Writable } from 'node:stream';
import type { Pod } from '@wherry/api';
import type { TerminalSize } from '@wherry/streaming';
import type { CgroupDriver } from '../cgroups/cgroup-paths.ts';
import type { ResourceSettings, ObservedContainer, ObservedSandbox } from '../pod/state/observed-pod.ts';
import type { SandboxConfig, ContainerConfig } from './container-config.ts';

/**
 * Runs the sandboxes and containers of one kubelet. The calls follow the RuntimeService of the Container Runtime
 * Interface (CRI).
 *
 * - The runtime lists and changes only the containers of this kubelet, and keeps them when the kubelet restarts.
 * - Creating replaces a leftover with the same pod, name and attempt. Stopping and removing succeed if already done.
 * - Containers can be created while their sandbox starts. They are started only after its network is set up.
 * - A sandbox may already run when it has been created. The exited containers of a sandbox stay when it is removed.
 * - A refused call throws a RuntimeError. After any other error, the outcome is unknown.
 * - A signal drops a creation or start that the runtime has not received yet. The call then throws the signal's reason.
 * - Events can be lost. ContainerCache combines them with lists, and the rest of the kubelet reads that cache.
 *
 * @example
 * const sandboxId = await runtime.createSandbox({ pod, attempt: 0, hostname: 'web', placement: {} });
 * await runtime.startSandbox(sandboxId);
 * await runtime.startContainer(await runtime.createContainer({ ...config, sandboxId }));
 */
export interface ContainerRuntime {
  readonly info: RuntimeInfo;
  /** Defined if the runtime itself connects sandboxes to the pod network, with CNI plugins. */
  readonly cni?: RuntimeCni | undefined;
  /** Reads `info` again, because the runtime may have been restarted with another configuration. */
  refreshInfo(): Promise<void>;
  /** Makes sure that the image for sandboxes exists. */
  prepareSandboxImage(): Promise<void>;

  createSandbox(config: SandboxConfig, signal?: AbortSignal): Promise<string>;
  startSandbox(id: string, signal?: AbortSignal): Promise<void>;
  removeSandbox(id: string): Promise<void>;
  createContainer(config: ContainerConfig, signal?: AbortSignal): Promise<string>;
  startContainer(id: string, signal?: AbortSignal): Promise<void>;
  /** Sends the stop signal, and SIGKILL after the grace period. Resolves when the container has exited. */
  stopContainer(id: string, graceSeconds: number): Promise<void>;
  /** Kills a container if it runs, and removes it with its log. */
  removeContainer(id: string): Promise<void>;
  /** Changes the limits that `settings` contains. */
  updateContainerResources(id: string, settings: ResourceSettings): Promise<void>;
  /**
   * Protects the image of a pod's volume from removal until the pod's containers are removed. Returns the layers for
   * the kubelet to mount, or undefined if the runtime mounts the image itself.
   */
  prepareImageVolume(pod: Pod, volume: string, imageId: string): Promise<ImageLayers | undefined>;

  /** Lists the sandboxes and containers of one pod, or of all pods. */
  list(podUid?: string): Promise<ListedContainer[]>;
  /** Returns the state of a sandbox or container, or undefined if it does not exist. */
  status(id: string): Promise<RuntimeStatus | undefined>;
  /** Reports changes until the signal is aborted. Reconnects after a failure. */
  followEvents(handler: RuntimeEventHandler, signal: AbortSignal): Promise<void>;

  /**
   * Runs a command without input. After the timeout, the command is killed.
   * @throws {Error} if the command could not be started, or if its exit code is unknown
   */
  execSync(id: string, command: readonly string[], timeoutMs: number): Promise<ExecResult | 'timeout'>;
  /** Runs a command with the streams of a client. Returns its exit code. */
  exec(id: string, command: readonly string[], options: StreamOptions, streams: ClientStreams): Promise<number>;
  /** Connects a client to the first process of a container. `options.tty` must match the container's spec. */
  attach(id: string, options: StreamOptions, streams: ClientStreams): Promise<void>;
  /**
   * Connects to a port on the localhost of a running sandbox. If nothing listens there, the call is rejected, or the
   * stream fails with a RuntimeError.
   */
  portForward(sandbox: SandboxStatus, port: number): Promise<Duplex>;
  /** Reads the log of a container. With `follow`, the log ends when the container exits. */
  readLogs(id: string, tty: boolean, options: LogOptions, signal: AbortSignal): AsyncGenerator<Buffer>;

  /** Returns the size of the files that each container has written, by id. CPU and memory are read from cgroups. */
  writableLayerSizes(): Promise<ReadonlyMap<string, number>>;
  /** Returns the directory with the files that a container has written, if the runtime has one. */
  writableLayerPath(id: string): Promise<string | undefined>;
  /** Returns the size of a container's log, including its rotated files. */
  logBytes(container: ObservedContainer): Promise<number>;
}

/** The identity and the features of a runtime. The features determine which fields of a pod are supported. */
export interface RuntimeInfo extends HandlerFeatures {
  readonly name: string;
  readonly version: string;
  /** The possible handlers of a RuntimeClass. */
  readonly handlers: readonly (HandlerFeatures & { readonly name: string })[];
  readonly appArmor: boolean;
  /** Whether Docker confines containers with SELinux. */
  readonly seLinux?: boolean | undefined;
  /** Whether supplementalGroupsPolicy Strict is supported. */
  readonly strictGroups: boolean;
  /** Whether the runtime itself applies the specs of the Container Device Interface. */
  readonly cdi?: boolean | undefined;
  readonly cgroupDriver: CgroupDriver;
  readonly sandboxImage: string;
  /** Directory with images and containers. It does not exist on this host if the runtime is in a virtual machine. */
  readonly imageFsPath: string;
}

/** The features of a handler. In RuntimeInfo, they are those of the default one. */
export interface HandlerFeatures {
  /** Whether a pod with `hostUsers: false` runs in a user namespace. */
  readonly mapsUsers: boolean;
  readonly recursiveReadOnly: boolean;
}

export interface RuntimeCni {
  /** Returns the folder from which the runtime reads its network configuration, if it reports one. */
  configFolder(): string | undefined;
  /** Returns the reason why the runtime cannot connect sandboxes now, or undefined if it can. */
  findProblem(): Promise<string | undefined>;
  /** Passes on the node's pod CIDR range, from which some runtimes generate their configuration. */
  setPodCidr(podCidr: string): Promise<void>;
}

export interface ListedContainer {
  readonly id: string;
  readonly isSandbox: boolean;
  /** A container whose start has failed can be listed as `created`. */
  readonly state: ObservedContainer['state'] | 'unknown';
}

export type RuntimeStatus =
  | { readonly kind: 'sandbox'; readonly pod: PodIdentity; readonly sandbox: SandboxStatus }
  | { readonly kind: 'container'; readonly pod: PodIdentity; readonly container: ObservedContainer };

/** The fields of a pod that the runtime stores with each container. Nothing else is known about a deleted pod. */
export interface PodIdentity {
  readonly uid: string;
  readonly name: string;
  readonly namespace: string;
  readonly graceSeconds: number;
}

/** The state of a sandbox. It has `ips` only if the runtime has connected it. Otherwise, the PodNetwork knows them. */
export type SandboxStatus = Omit<ObservedSandbox, 'ips' | 'networkReady'> & {
  readonly hostNetwork: boolean;
  readonly ips?: readonly string[] | undefined;
};

export interface RuntimeEventHandler {
  /** Called if events may have been missed: after each connection, and often if the runtime has no events. */
  opened(): void;
  /** Called when a sandbox or container has started, exited or been removed. */
  changed(id: string): void;
  failed(error: unknown): void;
}

/** The directories of an image's layers, highest layer first. Their paths are relative to `root`. */
export interface ImageLayers {
  readonly root: string;
  readonly paths: readonly string[];
}

export interface ExecResult {
  readonly exitCode: number;
  /** The first 10 KiB of standard output and standard error together. */
  readonly output: string;
}

export interface StreamOptions {
  readonly input: boolean;
  readonly output: boolean;
  readonly error: boolean;
  readonly tty: boolean;
}

export interface ClientStreams {
  readonly stdin: Readable | undefined;
  readonly stdout: Writable | undefined;
  readonly stderr: Writable | undefined;
  /** Aborted when the client disconnects. */
  readonly disconnected: AbortSignal;
  onResize(listener: (size: TerminalSize) => void): void;
}

export interface LogOptions {
  readonly follow: boolean;
  readonly timestamps: boolean;
  readonly tailLines: number | undefined;
  readonly limitBytes: number | undefined;
  readonly sinceMs: number | undefined;
  readonly stream: 'All' | 'Stdout' | 'Stderr';
}

export const wholeLog: LogOptions = {
  follow: false,
  timestamps: false,
  tailLines: undefined,
  limitBytes: undefined,
  sinceMs: undefined,
  stream: 'All',
};
