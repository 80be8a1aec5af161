import type { Container, ContainerStatus, Pod } from '@wherry/api';
import { isSidecar, restartsAfterExit } from '../state/pod-properties.ts';

/**
 * Computes the phase of a pod from the statuses of its containers, as upstream's getPhase does.
 * @param ended whether no container of the pod will start again
 */
export function podPhase(
  pod: Pod,
  initStatuses: readonly ContainerStatus[],
  statuses: readonly ContainerStatus[],
  ended: boolean,
): 'Pending' | 'Running' | 'Succeeded' | 'Failed' {
  const init = countInit(pod, initStatuses);
  if (init.failed > 0) return 'Failed';
  const apps = countApps(pod, statuses);
  if (init.pending > 0 && apps.running + apps.stopped === 0 && !ended) return 'Pending';
  if (apps.waiting > 0) return ended ? 'Failed' : 'Pending';
  if (apps.unknown > 0) return 'Pending';
  if (apps.running > 0 || init.sidecars > 0) return 'Running';
  if (apps.stopped === 0) return 'Pending';
  if (apps.restarting > 0 && !ended) return 'Running';
  return apps.stopped === apps.succeeded ? 'Succeeded' : 'Failed';
}

function countApps(pod: Pod, statuses: readonly ContainerStatus[]) {
  const count = { waiting: 0, running: 0, stopped: 0, succeeded: 0, restarting: 0, unknown: 0 };
  for (const container of pod.spec.containers) {
    const status = statuses.find(({ name }) => name === container.name);
    const exit = lastExit(status);
    if (status?.state?.running) count.running++;
    else if (exit !== undefined) {
      count.stopped++;
      if (status?.state?.terminated?.exitCode === 0) count.succeeded++;
      if (status?.state?.waiting || restartsAfterExit(pod, container, exit)) count.restarting++;
    } else if (status?.state?.waiting) count.waiting++;
    else count.unknown++;
  }
  return count;
}

function countInit(pod: Pod, statuses: readonly ContainerStatus[]) {
  /**
   * `pending` counts init containers that have not completed and sidecars that have not started, `failed` counts init
   * containers whose failure ends the pod, and `sidecars` counts running sidecars.
   */
  const count = { pending: 0, failed: 0, sidecars: 0 };
  for (const container of pod.spec.initContainers ?? []) {
    const status = statuses.find(({ name }) => name === container.name);
    if (isSidecar(container)) {
      if (status?.started !== true) count.pending++;
      if (status?.state?.running) count.sidecars++;
    } else if (lastExit(status) !== 0) {
      count.pending++;
      if (hasFailed(pod, container, status)) count.failed++;
    }
  }
  return count;
}

function hasFailed(pod: Pod, container: Container, status: ContainerStatus | undefined): boolean {
  const exit = status?.state?.terminated?.exitCode;
  return exit !== undefined && exit !== 0 && !restartsAfterExit(pod, container, exit);
}

/** Returns the exit code of a container that does not run now; undefined if it runs or has never run. */
function lastExit(status: ContainerStatus | undefined): number | undefined {
  const { state, lastState } = status ?? {};
  return (state?.terminated ?? (state?.waiting && lastState?.terminated))?.exitCode;
}
