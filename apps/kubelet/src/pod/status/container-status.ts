import type { Container, ContainerState, ContainerStatus, ContainerUser, Pod, VolumeMount } from '@wherry/api';
import { formatDuration } from '@wherry/basics/duration';
import { formatTime } from '@wherry/client';
import type { ContainerKind } from '../plan/action.ts';
import { restartTimeMs } from '../state/back-off.ts';
import {
  isReplaced,
  isSidecar,
  formatPodName,
  needsBackOff,
  readySandbox,
  reportedStatus,
  restartsAfterExit,
} from '../state/pod-properties.ts';
import type { PodHistory } from '../state/pod-history.ts';
import type { ObservedContainer, ObservedPod } from '../state/observed-pod.ts';
import { requiredResizeStep } from '../plan/resize.ts';
import { pullErrorShownMs } from '../plan/plan-builder.ts';
import { restartingAllContainers } from '../state/restart-all.ts';

export interface PodStatusInput {
  /** The pod, with the resources that the kubelet granted to it. */
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly history: PodHistory;
  readonly nowMs: number;
  /** Whether the runtime supports recursive read-only mounts. */
  readonly recursiveReadOnly?: boolean | undefined;
}

/**
 * Computes the status of one container of the pod.
 * @param initial the reason in `state.waiting` if the container has never started
 */
export function containerStatus(
  input: PodStatusInput,
  container: Container,
  kind: ContainerKind,
  initial: string,
): ContainerStatus {
  const { pod, observed, history } = input;
  const instances = observed.containers.filter((c) => c.name === container.name && c.state !== 'created');
  const newest = instances[0];
  const before = newest === undefined ? undefined : instances.find((c) => c.attempt < newest.attempt);
  const old = reportedStatus(pod, container.name);
  if (newest === undefined) return neverStarted(input, container, initial, old);

  const hidden = newest.state === 'running' && history.hooks[newest.id] === 'running';
  let state: ContainerState = hidden ? { waiting: { reason: initial } } : containerState(newest);
  let lastState: ContainerState = lastStateOf(old, newest, before);
  const waiting = newest.state === 'exited' ? whyWaiting(input, container, kind, newest) : undefined;
  if (waiting !== undefined) {
    lastState = state;
    state = { waiting };
  }
  const running = state.running !== undefined;
  const verdict = history.probes[newest.id];
  // A container can still run after its sandbox has exited, but then it has no network.
  const started = running && readySandbox(observed) !== undefined && (verdict?.started ?? true);
  const endsBeforeApps = kind === 'init' && !isSidecar(container);
  const isServing = started && newest.isSuperseded !== true && (verdict?.ready ?? true);
  const ready = endsBeforeApps ? state.terminated?.exitCode === 0 : isServing;
  return {
    name: container.name,
    state,
    lastState,
    ready,
    restartCount: Math.max(newest.attempt, old?.restartCount ?? 0),
    image: newest.image,
    imageID: newest.imageId,
    containerID: newest.qualifiedId,
    started,
    ...resourcesOf(input, container, newest, old),
    user: userOf(newest, old),
    ...volumeMountsOf(input, container),
  };
}

function neverStarted(
  input: PodStatusInput,
  container: Container,
  initial: string,
  old: ContainerStatus | undefined,
): ContainerStatus {
  const { history, nowMs } = input;
  // The exited container was removed from the runtime. Its last reported status is still correct.
  if (old?.state?.terminated !== undefined) return old;
  return {
    name: container.name,
    state: { waiting: heldReason(history, container.name, nowMs) ?? { reason: initial } },
    lastState: old?.lastState ?? {},
    ready: false,
    restartCount: old?.restartCount ?? 0,
    image: container.image ?? '',
    imageID: '',
    started: false,
    ...volumeMountsOf(input, container),
  };
}

/** Returns the reason why a container that exited waits for its restart, or undefined if it is not restarted. */
function whyWaiting(
  { pod, observed, history, nowMs }: PodStatusInput,
  container: Container,
  kind: ContainerKind,
  exited: ObservedContainer,
): { reason: string; message?: string } | undefined {
  if (pod.metadata.deletionTimestamp !== undefined || history.failed !== undefined || history.released)
    return undefined;
  if (kind === 'ephemeral') return undefined;
  const hasSucceeded = kind === 'init' && !isSidecar(container) && exited.exitCode === 0;
  const replaced = isReplaced(exited, history);
  if (!replaced && (hasSucceeded || !restartsAfterExit(pod, container, exited.exitCode))) return undefined;
  const held = heldReason(history, container.name, nowMs);
  if (held !== undefined) return held;
  const entry = needsBackOff(container, exited, history) ? history.restarts[container.name] : undefined;
  if (entry !== undefined && restartTimeMs(entry, exited.finishedAtMs, nowMs) > 0) {
    const words = `back-off ${formatDuration(entry.delayMs)} restarting failed container=${container.name}`;
    return { reason: 'CrashLoopBackOff', message: `${words} pod=${formatPodName(pod)}` };
  }
  if (exited.isSuperseded === true) return restartingAllContainers;
  return replaced || readySandbox(observed) === undefined ? { reason: 'ContainerCreating' } : undefined;
}

function heldReason(history: PodHistory, name: string, nowMs: number): { reason: string; message: string } | undefined {
  const hold = history.holds[name];
  if (hold === undefined) return undefined;
  if (hold.reason !== 'ErrImagePull' || nowMs < hold.sinceMs + pullErrorShownMs) {
    return { reason: hold.reason, message: hold.message };
  }
  return { reason: 'ImagePullBackOff', message: hold.backOffMessage ?? hold.message };
}

export function containerState(instance: ObservedContainer): ContainerState {
  if (instance.state === 'running') return { running: { startedAt: formatTime(instance.startedAtMs) } };
  if (instance.lostState !== undefined) return { terminated: instance.lostState };
  const failedToStart = instance.startError !== '' && instance.startedAtMs === 0;
  const message = failedToStart ? instance.startError : instance.message;
  return {
    terminated: {
      exitCode: instance.exitCode,
      reason: failedToStart ? 'StartError' : reasonOf(instance),
      message: message === '' ? undefined : message,
      startedAt: formatTime(instance.startedAtMs),
      finishedAt: formatTime(instance.finishedAtMs),
      containerID: instance.qualifiedId,
    },
  };
}

function reasonOf(instance: ObservedContainer): string {
  // The runtime also reports a lack of memory if the kernel killed only a child process, or another container of the pod.
  if (instance.exitCode === 0) return 'Completed';
  return instance.oomKilled ? 'OOMKilled' : 'Error';
}

/**
 * Returns the state of the previous instance of a container. If that instance was removed from the runtime, the state
 * is taken from the pod's status in the API.
 * @param before the newest instance in the runtime that is older than `newest`
 */
function lastStateOf(
  old: ContainerStatus | undefined,
  newest: ObservedContainer,
  before: ObservedContainer | undefined,
): ContainerState {
  if (before !== undefined && (old === undefined || before.attempt === newest.attempt - 1))
    return containerState(before);
  if (old === undefined || newest.attempt === 0) return {};
  const terminated = old.state?.terminated;
  if (old.containerID !== newest.qualifiedId) return terminated ? { terminated } : (old.lastState ?? {});
  return old.lastState?.terminated?.containerID === old.containerID ? {} : (old.lastState ?? {});
}

/**
 * Returns the fields `allocatedResources` (the granted requests) and `resources` (the requests and limits in force).
 * Until a resize is completed, `resources` keeps its previous value.
 */
function resourcesOf(
  { pod, history }: PodStatusInput,
  container: Container,
  newest: ObservedContainer,
  old: ContainerStatus | undefined,
): Partial<ContainerStatus> {
  const { requests, limits } = container.resources ?? {};
  if (requests === undefined && limits === undefined) return { resources: {} };
  const isSame = newest.state === 'running' && old?.containerID === newest.qualifiedId;
  const isResizing = isSame && requiredResizeStep(pod, container, newest, history) !== 'none';
  const resources = isResizing ? old.resources : undefined;
  return { allocatedResources: requests, resources: resources ?? { limits, requests } };
}

/**
 * Returns the user of a container's first process. If the container exited before this kubelet started, the user is
 * taken from the pod's status in the API.
 */
function userOf({ qualifiedId, user }: ObservedContainer, old: ContainerStatus | undefined): ContainerUser | undefined {
  if (user !== undefined) return { linux: user };
  return old?.containerID === qualifiedId ? old.user : undefined;
}

function volumeMountsOf({ recursiveReadOnly }: PodStatusInput, container: Container): Partial<ContainerStatus> {
  if (container.volumeMounts === undefined || container.volumeMounts.length === 0) return {};
  return {
    volumeMounts: container.volumeMounts.map((mount) => ({
      name: mount.name,
      mountPath: mount.mountPath,
      readOnly: mount.readOnly === true ? true : undefined,
      recursiveReadOnly: readOnlyMode(mount, recursiveReadOnly === true),
    })),
  };
}

/** Returns the recursiveReadOnly mode that is in force. IfPossible is reported as Enabled or Disabled. */
function readOnlyMode({ readOnly, recursiveReadOnly: mode = 'Disabled' }: VolumeMount, isSupported: boolean) {
  if (readOnly !== true) return undefined;
  return mode !== 'Disabled' && isSupported ? 'Enabled' : 'Disabled';
}
