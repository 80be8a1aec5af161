import type { Container, Pod } from '@wherry/api';
import { inSpan } from '@wherry/basics';
import { findLastRuns } from '../../pod/state/lost-containers.ts';
import type { ObservedPod } from '../../pod/state/observed-pod.ts';
import { allContainers, isHostNetwork } from '../../pod/state/pod-properties.ts';
import { isConnectionError } from '../../runtime/runtime-error.ts';
import type { Action, ContainerStarter, CoreHandle } from './core-handle.ts';
import { findImage } from './find-image.ts';
import { runPostStart } from './hooks.ts';
import type { PendingSandbox } from './pending-sandbox.ts';

type Start = Action<'startContainer'>;

/** The things that the starts of one sync share. */
interface StartContext {
  readonly worker: CoreHandle;
  readonly pod: Pod;
  readonly sandbox: PendingSandbox;
  readonly starter: ContainerStarter;
}

/** Reason in the status of a container that was created but could not be started. */
const startFailed = 'RunContainerError';
/** Limits the memory for the settings of a pod's containers, and the parallel calls of one pod to the runtime. */
const maxParallelStarts = 8;
/** Time for which the status shows the start error, before it shows CrashLoopBackOff. */
const startErrorShownMs = 2_000;

/** Starts containers in parallel. If one fails, the others still start. */
export async function startContainers(
  worker: CoreHandle,
  pod: Pod,
  observed: ObservedPod,
  creation: PendingSandbox,
  starts: readonly Start[],
): Promise<void> {
  const sandbox = withHandledRejections(creation);
  const context = { worker, pod, sandbox, starter: worker.steps.prepareStarts(pod, sandbox) };
  const queue = starts.values();
  const startQueued = async (): Promise<void> => {
    for (const start of queue) await startOne(context, start);
  };
  const results = await Promise.allSettled([sandbox.ready, ...Array.from({ length: maxParallelStarts }, startQueued)]);
  for (const result of results.slice(1)) if (result.status === 'rejected') throw result.reason;
  if (starts.length > 0 || observed.sandboxes.length === 0) worker.wake();
}

async function startOne(context: StartContext, action: Start): Promise<void> {
  const { worker, pod, sandbox, starter } = context;
  const { history, parts, steps } = worker;
  const { name, afterExitMs } = action;
  const container = allContainers(pod).find((candidate) => candidate.name === name);
  if (container === undefined || worker.ending?.aborted) return;
  try {
    // Otherwise, each attempt to mount a volume could pull the image again.
    if (history.holds[name]?.reason === 'ContainerCreating') await starter.waitForVolumes();
    if (!(await starter.mayStart(container))) return;
    const imageId = await findImage(worker, pod, {
      key: name,
      image: container.image ?? '',
      pullPolicy: container.imagePullPolicy,
      record: (type, reason, message) => worker.record({ container: name, type, reason, message }),
    });
    if (imageId === undefined) return;
    await sandbox.id;
    await starter.waitForVolumes();
    const id = await starter.createContainer(container, action, imageId);
    worker.record({ container: name, type: 'Normal', reason: 'Created', message: 'Container created' });
    await startCreated(context, container, id);
    delete history.holds[name];
    if (afterExitMs !== undefined) history.restarts[name] = steps.nextBackOff(history.restarts[name], afterExitMs);
  } catch (error) {
    if (isConnectionError(error)) throw error;
    // The start was dropped, or objects such as Secrets were deleted together with the pod.
    if (worker.ending?.aborted) return;
    delayRetry(context, name, error);
    if (error instanceof ContainerStartError && error.reason === startFailed)
      history.restarts[name] = steps.nextBackOff(history.restarts[name], afterExitMs ?? parts.now());
  }
}

async function startCreated(context: StartContext, container: Container, id: string): Promise<void> {
  const { worker, pod, sandbox, starter } = context;
  const { history, parts } = worker;
  const { runtime, containerCache } = parts;
  // The container was created while the sandbox was starting. It can start when the sandbox is ready.
  await sandbox.ready;
  worker.ending?.throwIfAborted();
  await starter.beforeStart?.();
  if (container.lifecycle?.postStart !== undefined) history.hooks[id] = 'running';
  try {
    const attributes = { 'k8s.container.name': container.name };
    await inSpan(
      'runtime.v1.RuntimeService/StartContainer',
      () => runtime.startContainer(id, worker.ending),
      attributes,
    );
  } catch (error) {
    if (isConnectionError(error) || error === worker.ending?.reason) throw error;
    await failIfSandboxEnded(worker, await sandbox.id, id);
    await containerCache.refresh?.(id);
    // The cached message has no values of variables.
    const failed = containerCache.pod(worker.uid).containers.find((one) => one.id === id);
    throw new ContainerStartError(startFailed, failed?.startError || (error as Error).message);
  }
  worker.record({ container: container.name, type: 'Normal', reason: 'Started', message: 'Container started' });
  await containerCache.refresh?.(id);
  await starter.afterStart?.(id);
  // The container can vanish before the next sync, which waits for the start of the other containers.
  history.lastRuns = findLastRuns(pod, containerCache.pod(worker.uid), history, parts.now());
  const [ip = ''] = isHostNetwork(pod) ? parts.hostIPs : await sandbox.ips;
  runPostStart(worker, { container, containerId: id, ip });
}

/**
 * Removes a container that could not start because its sandbox has ended, for example because the runtime was
 * restarted. This must not count as a restart of the container. It starts in the next sandbox.
 */
async function failIfSandboxEnded({ parts, uid }: CoreHandle, sandboxId: string, id: string): Promise<void> {
  const { containerCache } = parts;
  await containerCache.refresh?.(sandboxId);
  if (containerCache.pod(uid).sandboxes.some((sandbox) => sandbox.id === sandboxId && sandbox.running)) return;
  await containerCache.remove(id);
  throw new SandboxFailed('the sandbox has ended');
}

/** Thrown if a container could not be started. The container's status shows `reason` and the message. */
export class ContainerStartError extends Error {
  readonly reason: string;

  constructor(reason: string, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** Thrown if the sandbox could not be created or has ended. createSandbox() has already reported the reason. */
class SandboxFailed extends Error {}

/**
 * Adds handlers for the rejections of all three promises. Otherwise, Node.js would exit, because the caller waits only
 * for the first one that fails.
 */
function withHandledRejections(sandbox: PendingSandbox): PendingSandbox {
  const guard = <T>(promise: Promise<T>): Promise<T> => {
    const own = promise.catch((error: unknown) => {
      throw new SandboxFailed('the sandbox could not be created', { cause: error });
    });
    own.catch(() => undefined);
    return own;
  };
  return { ...sandbox, ips: guard(sandbox.ips), id: guard(sandbox.id), ready: guard(sandbox.ready) };
}

function delayRetry({ worker, pod, starter }: StartContext, container: string, error: unknown): void {
  const { parts, history, steps } = worker;
  if (history.sandboxHold !== undefined || error instanceof SandboxFailed) return;
  const holdOf = (reason: string) => ({ reason, delayMs: reason === startFailed ? startErrorShownMs : steps.retryMs });
  const hold = error instanceof ContainerStartError ? holdOf(error.reason) : starter.holdFor(error);
  if (hold === undefined) return;
  const { reason, delayMs } = hold;
  // A container that waits for its volumes has not failed.
  const hasFailed = reason !== 'ContainerCreating';
  const message = hasFailed ? (error as Error).message : '';
  const sinceMs = parts.now();
  history.holds[container] = { reason, message, sinceMs, untilMs: sinceMs + delayMs };
  if (!hasFailed) return;
  worker.record({ container, type: 'Warning', reason: 'Failed', message: `Error: ${message}` });
  parts.log.warn({ pod: pod.metadata.name, container, reason, err: error }, 'container not started');
}
