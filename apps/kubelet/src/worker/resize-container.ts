import type { Pod } from '@wherry/api';
import { readCgroupUsage } from '../cgroups/cgroup-usage.ts';
import { recordPodEvent } from '../events.ts';
import type { PodAction } from '../pod/plan/action.ts';
import { hasContainersToResize, resizeEventMessage } from '../pod/plan/resize.ts';
import { withAllocation } from '../pod/state/allocation.ts';
import { readySandbox } from '../pod/state/pod-properties.ts';
import { adjustCgroup, setPodCgroup } from './pod-cgroup.ts';
import type { PodHandle } from './pod-handle.ts';

type Resize = Extract<PodAction, { type: 'resizeContainer' }>;

const retryMs = 10_000;

/**
 * Changes the resource limits of a running container. A failure is reported in the pod's conditions, and the change is
 * tried again later.
 */
export async function resizeContainer(worker: PodHandle, pod: Pod, action: Resize): Promise<void> {
  const { runtime, containerCache } = worker.parts;
  await reportFailure(worker, pod, async () => {
    checkMemory(action);
    await runtime.updateContainerResources(action.id, action.settings);
    worker.history.resize.error = undefined;
  });
  await containerCache.refresh(action.id);
  await adjustCgroup(worker, action.id);
  worker.wake();
}

/**
 * Changes the weight and the limits of the pod as a whole. Limits rise before those of the containers, and fall after
 * them. So this is repeated until all containers have their new limits.
 */
export async function resizePod(worker: PodHandle): Promise<void> {
  const { parts, history } = worker;
  const pod = withAllocation(worker.pod, history.allocation);
  const observed = parts.containerCache.pod(worker.uid);
  const isLast = !hasContainersToResize(pod, observed, history);
  const { generation } = history.resize;
  const isSet = await reportFailure(worker, pod, () => setPodCgroup(worker, pod, readySandbox(observed)?.cgroupParent));
  // The change of a container wakes the worker.
  if (isSet && !isLast) return;
  // Another resize may have been granted in the meantime.
  if (isSet && generation === history.resize.generation) {
    history.resize.isPodStale = false;
    history.resize.error = undefined;
  }
  worker.wake();
}

/** Returns whether the change has succeeded. */
async function reportFailure({ parts, history }: PodHandle, pod: Pod, resize: () => Promise<void>): Promise<boolean> {
  try {
    await resize();
    return true;
  } catch (error) {
    const message = (error as Error).message;
    if (message !== history.resize.error?.message) {
      recordPodEvent(parts, pod, 'Warning', 'ResizeError', resizeEventMessage('Pod resize error', pod, message));
    }
    history.resize.error = { message, untilMs: parts.now() + retryMs };
    return false;
  }
}

/**
 * Throws an error if the new memory limit is below the current usage, because the kernel would kill processes to
 * enforce it.
 */
function checkMemory({ name, pid, settings }: Resize): void {
  if (settings.memoryBytes === undefined) return;
  const usage = readCgroupUsage({ pid });
  if (usage === undefined || usage.memoryBytes < settings.memoryBytes) return;
  const numbers = `memory limit (${settings.memoryBytes}) below current usage (${usage.memoryBytes})`;
  throw new Error(`cannot decrease memory limits: attempting to set container "${name}" ${numbers}`);
}
