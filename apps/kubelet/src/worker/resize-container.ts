import type { Pod } from '@wherry/api';
import { readCgroupUsage } from '../cgroups/cgroup-usage.ts';
import { setPodCgroupLimits } from '../cgroups/pod-cgroup.ts';
import { recordPodEvent } from '../events.ts';
import type { PodAction } from '../pod/plan/action.ts';
import { resizeEventMessage } from '../pod/plan/resize.ts';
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
  });
  await containerCache.refresh(action.id);
  worker.wake();
}

/** Changes the resource limits of the pod as a whole. */
export async function resizePod(worker: PodHandle, pod: Pod): Promise<void> {
  const { parts, history } = worker;
  await reportFailure(worker, pod, async () => {
    await setPodCgroupLimits(pod, parts.runtime.info.cgroupDriver);
    history.resize.isPodStale = false;
  });
  worker.wake();
}

async function reportFailure({ parts, history }: PodHandle, pod: Pod, resize: () => Promise<void>): Promise<void> {
  try {
    await resize();
    history.resize.error = undefined;
  } catch (error) {
    const message = (error as Error).message;
    if (message !== history.resize.error?.message) {
      recordPodEvent(parts, pod, 'Warning', 'ResizeError', resizeEventMessage('Pod resize error', pod, message));
    }
    history.resize.error = { message, untilMs: parts.now() + retryMs };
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
