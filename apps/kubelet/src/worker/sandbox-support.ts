import { isNotFound } from '@wherry/apimachinery';
import { runtimeClasses, type Pod } from '@wherry/api';
import type { SandboxPlacement } from '../runtime/docker/settings/container-config.ts';
import { engineMessage } from '../runtime/docker/engine/engine-error.ts';
import { podCgroupParent, hasPodLimits } from '../cgroups/pod-cgroup.ts';
import { rejectResourceClaims } from './resource-claims.ts';
import type { PodHandle } from './pod-handle.ts';

/**
 * Returns the Docker runtime and the parent cgroup for a pod's containers. The handler of a RuntimeClass never changes,
 * so it is read only once for each pod.
 */
export async function sandboxPlacement(worker: PodHandle, pod: Pod): Promise<SandboxPlacement> {
  const { runtimeClassName } = pod.spec;
  const parent = hasPodLimits(pod) ? podCgroupParent(pod, worker.parts.engine().cgroupDriver) : undefined;
  if (!runtimeClassName) return { cgroupParent: parent };
  worker.history.runtime ??= await handlerOf(worker, runtimeClassName);
  return { runtime: worker.history.runtime, cgroupParent: parent };
}

async function handlerOf({ parts }: PodHandle, name: string): Promise<string> {
  try {
    return (await parts.client.resource(runtimeClasses).get(name)).handler;
  } catch (error) {
    if (isNotFound(error)) throw new Error(`runtimeclass.node.k8s.io "${name}" not found`, { cause: error });
    throw error;
  }
}

/**
 * Checks that Docker can create the sandbox that the pod requires.
 * @throws {Error} with upstream's message
 */
export async function checkSandboxSupport(worker: PodHandle, pod: Pod): Promise<void> {
  if (pod.spec.resourceClaims?.length) await rejectResourceClaims(worker, pod);
  if (pod.spec.hostUsers !== false || worker.parts.engine().mapsUsers) return;
  const { runtime } = await sandboxPlacement(worker, pod);
  const handler = runtime === undefined ? 'runtime' : `RuntimeClass handler "${runtime}"`;
  throw new Error(`can't set \`spec.hostUsers: false\`, ${handler} does not support user namespaces`);
}

/** Returns upstream's error if Docker does not know the runtime. Other errors are returned unchanged. */
export function translateRuntimeError(error: unknown, runtime: string | undefined): unknown {
  if (runtime === undefined || !/unknown.*runtime/i.test(engineMessage(error))) return error;
  const message = `failed to get sandbox runtime: no runtime for "${runtime}" is configured`;
  return new Error(message, { cause: error });
}
