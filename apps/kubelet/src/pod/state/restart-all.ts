import { canRestartAllContainers, type Container, type Pod } from '@wherry/api';
import { lastRun, type ObservedContainer, type ObservedPod } from './observed-pod.ts';
import type { PodHistory, ConditionState } from './pod-history.ts';
import {
  hasEndedForGood,
  initContainers,
  isEnding,
  isReplaced,
  isSidecar,
  restartsAllAfterExit,
} from './pod-properties.ts';

/** The state of a container that waits for its start in a new round. */
export const restartingAllContainers = {
  reason: 'RestartingAllContainers',
  message: 'The container waits for the restart of all containers',
} as const;

/**
 * Applies the restart rule RestartAllContainers. An exit that matches the rule begins a new round, in which all init
 * and app containers run again in the same sandbox. Containers have their round as a label, so a restart continues
 * after a crash of the kubelet, and the logs of the previous round stay.
 */
export function assignRounds(pod: Pod, observed: ObservedPod, history: PodHistory): ObservedPod {
  if (!canRestartAllContainers(pod.spec) || isEnding(pod, history)) return observed;
  const latest = latestRound(observed);
  const current = { ...observed, containers: observed.containers.filter(({ round = 0 }) => round === latest) };
  const round = hasRestartingExit(pod, current, history) ? latest + 1 : latest;
  const names = restartedNames(pod);
  const containers = observed.containers.map((instance) =>
    names.has(instance.name) && (instance.round ?? 0) < round ? { ...instance, isSuperseded: true } : instance,
  );
  return { ...observed, containers, round };
}

/** Returns the highest round in which a container was created. */
export function latestRound({ containers }: ObservedPod): number {
  return containers.reduce((highest, { round = 0 }) => Math.max(highest, round), 0);
}

/**
 * Returns the condition AllContainersRestarting if the pod has such a rule. It is True from the exit that matched the
 * rule until the first container has started again.
 */
export function restartAllConditions(pod: Pod, observed: ObservedPod, phase: string): ConditionState[] {
  if (!canRestartAllContainers(pod.spec)) return [];
  const type = 'AllContainersRestarting';
  if (phase === 'Succeeded') return [{ type, status: 'False', reason: 'PodCompleted' }];
  if (phase === 'Failed') return [{ type, status: 'False', reason: 'PodFailed' }];
  const names = restartedNames(pod);
  const runs = observed.containers.filter(({ name, state }) => names.has(name) && state !== 'created');
  if (runs.length === 0 || runs.some(({ isSuperseded }) => isSuperseded !== true)) return [{ type, status: 'False' }];
  const message = 'container exited with restart policy rule';
  return [{ type, status: 'True', reason: 'RestartAllContainersStarted', message }];
}

function restartedNames(pod: Pod): Set<string> {
  return new Set([...initContainers(pod), ...pod.spec.containers].map(({ name }) => name));
}

/** @param current the containers of the latest round */
function hasRestartingExit(pod: Pod, current: ObservedPod, history: PodHistory): boolean {
  const endMs = endOfWorkMs(pod, current, history);
  return [...initContainers(pod), ...pod.spec.containers].some((container) => {
    const last = lastRun(current, container.name);
    if (last?.state !== 'exited' || isReplaced(last, history)) return false;
    return last.finishedAtMs <= endMs && restartsAllAfterExit(container, last.exitCode);
  });
}

/**
 * Returns the time at which the last app container ended or an init container failed for good; otherwise Infinity. The
 * kubelet then stops the sidecars, and their exit codes must not restart the pod.
 */
function endOfWorkMs(pod: Pod, current: ObservedPod, history: PodHistory): number {
  const finalRun = (container: Container): ObservedContainer | undefined => {
    const last = lastRun(current, container.name);
    return hasEndedForGood(pod, container, last, history) ? last : undefined;
  };
  const failedInit = initContainers(pod)
    .filter((container) => !isSidecar(container))
    .map(finalRun)
    .find((last) => last !== undefined && last.exitCode !== 0);
  if (failedInit !== undefined) return failedInit.finishedAtMs;
  return Math.max(...pod.spec.containers.map((app) => finalRun(app)?.finishedAtMs ?? Number.POSITIVE_INFINITY));
}
