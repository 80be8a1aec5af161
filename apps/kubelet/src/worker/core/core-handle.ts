import type { Container, LifecycleHandler, Pod } from '@wherry/api';
import type { PodEvent } from '../../events.ts';
import type { Logger } from '../../logger.ts';
import type { PodAction } from '../../pod/plan/action.ts';
import type { BackOff } from '../../pod/state/back-off.ts';
import type { ObservedPod } from '../../pod/state/observed-pod.ts';
import type { PodHistory, StartFailure } from '../../pod/state/pod-history.ts';
import type { Prober } from '../../probes/prober.ts';
import type { ContainerRuntime } from '../../runtime/container-runtime.ts';
import type { PendingSandbox } from './pending-sandbox.ts';

export type Action<Type extends PodAction['type']> = Extract<PodAction, { type: Type }>;

/** The interface of a pod's worker for the functions that execute its actions, on real and on simulated nodes. */
export interface CoreHandle {
  readonly uid: string;
  readonly pod: Pod;
  readonly history: PodHistory;
  readonly parts: CoreParts;
  readonly steps: NodeSteps;
  /** Aborted when the pod begins to end, so that its waiting starts are dropped. Simulated nodes have no queues. */
  readonly ending?: AbortSignal;
  /** Requests another sync of the pod. */
  wake(): void;
  /** Requests a sync after a delay. If there are several requests, the earliest time is used. */
  wakeIn(delayMs: number): void;
  record(event: PodEvent): void;
}

export interface CoreParts {
  readonly runtime: Pick<ContainerRuntime, 'startContainer' | 'stopContainer'>;
  readonly containerCache: {
    pod(podUid: string): ObservedPod;
    /** Reads the state of a container again. A runtime in the same process needs no such call. */
    refresh?(id: string): Promise<void>;
    remove(id: string): Promise<void>;
  };
  readonly prober: Pick<Prober, 'ensure' | 'keepOnly' | 'keepReadinessOnly' | 'verdict'>;
  readonly log: Pick<Logger, 'debug' | 'warn' | 'error'>;
  readonly hostIPs: readonly string[];
  readonly now: () => number;
}

/** The steps of one pod that need files, networks, registries or cgroups. The core decides their order and retries. */
export interface NodeSteps {
  /** Time after which a container that could not be created is tried again. */
  readonly retryMs: number;
  /** Returns the back-off of a container that has been started again. */
  nextBackOff(before: BackOff | undefined, afterExitMs: number): BackOff;
  createSandbox(pod: Pod, action: Action<'createSandbox'>): PendingSandbox;
  lookUpImage(pod: Pod, wanted: WantedImage): Promise<ImageLookup>;
  /** Returns undefined if the pod no longer needs the image. */
  pullImage(pod: Pod, wanted: WantedImage): Promise<PullResult | undefined>;
  prepareStarts(pod: Pod, sandbox: PendingSandbox): ContainerStarter;
  /** Rejects if the hook fails. */
  runHook(target: HookTarget, handler: LifecycleHandler, timeoutMs: number): Promise<void>;
  /** Runs before the preStop hook of a container. */
  beforeStop?(timeoutMs: number): Promise<void>;
  resizeContainer(pod: Pod, action: Action<'resizeContainer'>): Promise<void>;
  resizePod(): Promise<void>;
  /** Frees the resources of a pod that has ended. Its containers stay, because they have the logs. */
  release(pod: Pod): Promise<void>;
  /** Removes everything of a deleted pod. */
  tearDown(pod: Pod): Promise<void>;
}

/** Prepares the containers that one sync starts. A rejection delays the container. */
export interface ContainerStarter {
  waitForVolumes(): Promise<unknown>;
  /** If this returns false, the pod's history must have a hold or a pull that the container waits for. */
  mayStart(container: Container): Promise<boolean>;
  /** Returns the id of the container. */
  createContainer(container: Container, action: Action<'startContainer'>, imageId: string): Promise<string>;
  beforeStart?(): Promise<void>;
  afterStart?(id: string): Promise<void>;
  /** Returns the hold for an error that is no ContainerStartError, or undefined to try again at once. */
  holdFor(error: unknown): { readonly reason: string; readonly delayMs: number } | undefined;
}

export interface HookTarget {
  readonly container: Container;
  readonly containerId: string;
  readonly ip: string;
}

/** An image that a container or a volume needs. */
export interface WantedImage {
  /** Key of the container or volume in the pod's history. */
  readonly key: string;
  readonly image: string;
  readonly pullPolicy: string | undefined;
  /** Records an event about the container or volume. */
  record(type: 'Normal' | 'Warning', reason: string, message: string): void;
}

/** `pulled` stands for a simulated pull that takes no time. */
export type ImageLookup =
  | { readonly outcome: 'present' | 'pulled'; readonly id: string }
  | { readonly outcome: 'pull' }
  | { readonly outcome: 'refused'; readonly reason: string; readonly message: string };

export type PullResult = { readonly id: string; readonly durationMs?: number } | Omit<StartFailure, 'reason'>;
