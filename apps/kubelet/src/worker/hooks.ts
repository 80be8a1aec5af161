import { setTimeout as sleep } from 'node:timers/promises';
import type { Container, LifecycleHandler, Pod } from '@wherry/api';
import { runLifecycleHandler } from '../probes/run-probe.ts';
import type { PodHandle } from './pod-handle.ts';
import { recordContainerEvent } from '../events.ts';

const postStartTimeoutMs = 600_000;

/**
 * Runs the postStart hook of a container in the background. Until it has ended, the container's status is still waiting
 * (ContainerCreating).
 */
export function runPostStart(worker: PodHandle, pod: Pod, container: Container, id: string, ip: string): void {
  const handler = container.lifecycle?.postStart;
  if (handler === undefined) return;
  const { history, parts } = worker;
  runHook(worker, container, id, ip, handler, postStartTimeoutMs)
    .then((failure) => {
      history.hooks[id] = failure === undefined ? 'done' : 'failed';
      if (failure !== undefined) {
        recordContainerEvent(parts, pod, container.name, 'Warning', 'FailedPostStartHook', 'PostStartHook failed');
      }
    })
    .catch((error: unknown) => parts.log.error({ container: container.name, err: error }, 'postStart hook failed'))
    .finally(() => worker.wake());
}

/** Runs the preStop hook of a container, at most until the end of the grace period. */
export async function runPreStop(
  worker: PodHandle,
  pod: Pod,
  container: Container,
  id: string,
  ip: string,
  timeoutMs: number,
): Promise<void> {
  const handler = container.lifecycle?.preStop;
  if (handler === undefined) return;
  const failure = await runHook(worker, container, id, ip, handler, timeoutMs);
  if (failure === undefined) return;
  recordContainerEvent(worker.parts, pod, container.name, 'Warning', 'FailedPreStopHook', 'PreStopHook failed');
}

/** Runs a lifecycle hook. Returns its error message, or undefined if it succeeded. */
async function runHook(
  worker: PodHandle,
  container: Container,
  id: string,
  ip: string,
  handler: LifecycleHandler,
  timeoutMs: number,
): Promise<string | undefined> {
  if (handler.sleep) {
    await sleep(Math.min(handler.sleep.seconds * 1000, timeoutMs), undefined, { ref: false });
    return undefined;
  }
  try {
    const target = { runtime: worker.parts.runtime, containerId: id, container, ip };
    const { ok, message } = await runLifecycleHandler(target, handler, timeoutMs);
    return ok ? undefined : message;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
