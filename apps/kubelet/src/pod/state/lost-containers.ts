import type { ContainerStateTerminated, ContainerStatus, Pod } from '@wherry/api';
import { formatTime } from '@wherry/client';
import { lastRun, type ObservedContainer, type ObservedPod } from './observed-pod.ts';
import type { PodHistory } from './pod-history.ts';
import { allContainers, reportedStatus } from './pod-properties.ts';
import { assignRounds, latestRound, restartingAllContainers } from './restart-all.ts';

/** The state of a container whose exit nobody has seen. */
export const unknownTermination = {
  exitCode: 137,
  reason: 'ContainerStatusUnknown',
  message: 'The container could not be located when the pod was terminated',
} as const;

/**
 * Returns the state in the runtime together with the containers that have vanished from it, for example by a
 * prune. They count as exited, so that their restart policy, back-off and restart count apply as after any exit.
 */
export function completeObservation(pod: Pod, observed: ObservedPod, history: PodHistory, nowMs: number): ObservedPod {
  const existing = new Set(observed.containers.map(({ id }) => id));
  const lost = [...findLastRuns(pod, observed, history, nowMs).values()].filter(({ id }) => !existing.has(id));
  const containers = [...observed.containers, ...lost].sort((a, b) => b.attempt - a.attempt);
  return assignRounds(pod, { ...observed, containers }, history);
}

/**
 * Returns the last run of each container that has ever been started. If the runtime no longer has it, it is taken from
 * the pod's history or, after a restart of the kubelet, from the pod's status.
 */
export function findLastRuns(
  pod: Pod,
  observed: ObservedPod,
  history: PodHistory,
  nowMs: number,
): Map<string, ObservedContainer> {
  const runs = new Map<string, ObservedContainer>();
  for (const { name } of allContainers(pod)) {
    const found = lastRun(observed, name);
    const known = history.lastRuns.get(name) ?? fromStatus(reportedStatus(pod, name), observed, nowMs);
    if (known !== undefined && isLost(known, found)) runs.set(name, asExited(known, nowMs));
    else if (found !== undefined) runs.set(name, found);
  }
  return runs;
}

function isLost(known: ObservedContainer, found: ObservedContainer | undefined): boolean {
  return found === undefined || (found.id !== known.id && found.state === 'exited' && found.attempt < known.attempt);
}

function asExited(instance: ObservedContainer, nowMs: number): ObservedContainer {
  if (instance.state === 'exited') return instance;
  const lostState = {
    ...unknownTermination,
    startedAt: formatTime(instance.startedAtMs),
    finishedAt: formatTime(nowMs),
    containerID: instance.qualifiedId,
  };
  return { ...instance, state: 'exited', pid: 0, exitCode: lostState.exitCode, finishedAtMs: nowMs, lostState };
}

/** Reconstructs the container that a status describes. Returns undefined if none had been started. */
function fromStatus(
  status: ContainerStatus | undefined,
  observed: ObservedPod,
  nowMs: number,
): ObservedContainer | undefined {
  if (!status?.containerID) return undefined;
  const exit = reportedExit(status);
  const timeMs = (time: string | undefined): number => (time === undefined ? nowMs : Date.parse(time));
  const startedAtMs = timeMs((exit ?? status.state?.running)?.startedAt);
  // The times of a status are rounded down to seconds.
  const sandbox = observed.sandboxes.find(({ createdAtMs }) => createdAtMs < startedAtMs + 1000);
  return {
    id: status.containerID.replace(/^[^:]*:\/\//, ''),
    qualifiedId: status.containerID,
    name: status.name,
    attempt: status.restartCount,
    round: status.state?.waiting?.reason === restartingAllContainers.reason ? -1 : latestRound(observed),
    sandboxId: sandbox?.id ?? '',
    state: exit === undefined ? 'running' : 'exited',
    pid: 0,
    createdAtMs: startedAtMs,
    startedAtMs,
    finishedAtMs: timeMs(exit?.finishedAt),
    exitCode: exit?.exitCode ?? 0,
    oomKilled: false,
    startError: '',
    message: '',
    image: status.image,
    imageId: status.imageID,
    specHash: '',
    resources: { cpuShares: 0 },
    ...(exit && { lostState: exit }),
  };
}

/** Returns the exit of the container in a status. While the container waits for its restart, that is its last state. */
function reportedExit({ state, lastState, containerID }: ContainerStatus): ContainerStateTerminated | undefined {
  const last = lastState?.terminated;
  return state?.terminated ?? (state?.waiting !== undefined && last?.containerID === containerID ? last : undefined);
}
