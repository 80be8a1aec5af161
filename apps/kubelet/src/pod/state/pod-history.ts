import type { Container, PodCondition } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import type { ResourceAllocation } from './allocation.ts';
import type { BackOff } from './back-off.ts';
import type { ObservedContainer } from './observed-pod.ts';

/** The state of one pod that the kubelet keeps in memory, because the runtime does not store it. */
export interface PodHistory {
  /** Time at which the kubelet accepted the pod (status.startTime). */
  readonly acceptedAtMs: number;
  /**
   * Reason why the pod must end with the phase Failed: it was rejected on admission, it was evicted, its node
   * shuts down, or its active deadline has passed.
   */
  failed?: { readonly reason: string; readonly message: string } | undefined;
  /** The eviction, if the pod was evicted or its node shuts down. `failed` is then set too. */
  eviction?: (Eviction & { readonly atMs: number }) | undefined;
  /** The last run of each container, by name. It stays here if the container vanishes from the runtime. */
  lastRuns: ReadonlyMap<string, ObservedContainer>;
  /** The image and resources that the back-off and the pull of a container refer to, by container name. */
  readonly definitions: Map<string, { readonly image: string | undefined; readonly resources: unknown }>;
  /** Restart back-off, by container name. */
  readonly restarts: Record<string, BackOff>;
  /** Reason why the last attempt to start a container failed, and the time of the next attempt, by container name. */
  readonly holds: Record<string, StartFailure>;
  /** Containers whose image is being pulled, by name. */
  readonly pulling: Record<string, true>;
  /** Id of the image that was pulled for the next start of a container, by container name. */
  readonly pulled: Record<string, string>;
  /**
   * Containers that are being stopped, by id: the time of SIGKILL, and whether the container starts again afterwards.
   */
  readonly kills: Record<string, { readonly deadlineMs: number; readonly restart?: boolean | undefined }>;
  /**
   * State of the postStart hook, by container id. It is missing if there is no hook, or if the hook ran before this
   * kubelet started.
   */
  readonly hooks: Record<string, 'running' | 'done' | 'failed'>;
  /** Results of the probes, by container id. */
  readonly probes: Record<string, ProbeResults>;
  /** Reason why the sandbox could not be created, and the time of the next attempt. */
  sandboxHold?: StartFailure | undefined;
  /** The granted resources, if the pod's spec requests other ones. Undefined if all requested resources are granted. */
  allocation?: ResourceAllocation | undefined;
  readonly resize: ResizeState;
  /** Whether this run of the kubelet has set the weight and the limits of the pod's cgroup. */
  hasCgroupSettings?: boolean;
  /** The handler of the pod's RuntimeClass, after it was read from the API. */
  runtimeHandler?: string | undefined;
  /** Whether the pod has ended and its resources were released. Only its containers remain. */
  released: boolean;
}

/** The reasons of pods that fail because their node shuts down. */
export const nodeShutdownReasons = { stopped: 'Terminated', rejected: 'NodeShutdown' } as const;

/** The reason of a pod whose node cannot attach another volume. */
export const attachLimitReason = 'VolumeAttachmentLimitExceeded';

/** The reason for evicting a pod, and how it is evicted. */
export interface Eviction {
  readonly message: string;
  /** Maximum grace period of the pod in seconds. */
  readonly graceSeconds: number;
  /**
   * Whether the pod is evicted because of its node, and not because it exceeded a limit. It then gets the condition
   * DisruptionTarget.
   */
  readonly isDisruption: boolean;
}

/**
 * The reason why a resize of the pod is not granted: Deferred until resources are free, or Infeasible because it needs
 * more than the whole node has.
 */
export interface PendingResize {
  readonly reason: 'Deferred' | 'Infeasible';
  readonly message: string;
}

/** The progress of changing the resources of a running pod. */
export interface ResizeState {
  pending?: (PendingResize & { readonly generation: number | undefined }) | undefined;
  /** metadata.generation of the pod when its resources were last granted. */
  generation?: number | undefined;
  /** Error of the last attempt to change the limits, and the time of the next attempt. */
  error?: { readonly message: string; readonly untilMs: number } | undefined;
  /** Whether the limits of the pod as a whole must be set again. */
  isPodStale?: boolean;
  /** Ids of the containers that must be restarted because of their resizePolicy, by container name. */
  readonly restarts: Record<string, string>;
}

/** A failed attempt to start a container or sandbox. It is repeated at `untilMs`. */
export interface StartFailure {
  readonly reason: string;
  readonly message: string;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** Message for the reason ImagePullBackOff, which replaces ErrImagePull after a short time. */
  readonly backOffMessage?: string | undefined;
}

/** The results of a container's probes. */
export interface ProbeResults {
  /** Whether the startup probe has succeeded; undefined if there is none. */
  readonly started?: boolean | undefined;
  /** Whether the readiness probe succeeds; undefined if there is none. */
  readonly ready?: boolean | undefined;
  /** The probe that has failed, so that the container must be killed. */
  readonly failed?: 'liveness' | 'startup' | undefined;
}

/** Returns the state of a pod whose worker has just started. */
export function newPodHistory(acceptedAtMs: number): PodHistory {
  return {
    acceptedAtMs,
    lastRuns: new Map(),
    definitions: new Map(),
    restarts: recordByName(),
    holds: recordByName(),
    pulling: recordByName(),
    pulled: recordByName(),
    kills: {},
    hooks: {},
    probes: {},
    resize: { restarts: recordByName() },
    released: false,
  };
}

/** Returns the key of an image volume in the pod's history. The slash distinguishes it from the names of containers. */
export function imageVolumeKey(volume: string): string {
  return `volume/${volume}`;
}

/**
 * Forgets the back-off and the failures of containers whose image or resources have changed, because the change may be
 * the repair. During a pull, this waits for the result, which belongs to the old image.
 */
export function forgetChangedContainers(history: PodHistory, containers: readonly Container[]): void {
  for (const { name, image, resources } of containers) {
    const before = history.definitions.get(name);
    if (history.pulling[name] || deepEqual(before, { image, resources })) continue;
    history.definitions.set(name, { image, resources });
    delete history.restarts[name];
    if (before?.image === image) continue;
    delete history.holds[name];
    delete history.pulled[name];
  }
}

/** Creates a record without inherited keys, because `constructor` is a valid name of a container. */
function recordByName<T>(): Record<string, T> {
  return Object.create(null) as Record<string, T>;
}

/** A condition without the times that are added when it is written. */
export type ConditionState = Pick<PodCondition, 'type' | 'status' | 'reason' | 'message' | 'observedGeneration'>;
