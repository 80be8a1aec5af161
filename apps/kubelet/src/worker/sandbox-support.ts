import { runtimeClasses, type Pod } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
import { describeDynamicResourcesFailure } from './core/dynamic-resources.ts';
import type { PodHandle } from './pod-handle.ts';

/**
 * Returns the handler of a pod's RuntimeClass, or undefined for the default one. It never changes, so it is read only
 * once for each pod.
 */
export async function runtimeHandlerOf(worker: PodHandle, pod: Pod): Promise<string | undefined> {
  const { runtimeClassName } = pod.spec;
  if (!runtimeClassName) return undefined;
  worker.history.runtimeHandler ??= await handlerOf(worker, runtimeClassName);
  return worker.history.runtimeHandler;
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
 * Checks that the runtime can create the sandbox that the pod requires.
 * @throws {Error} with upstream's message
 */
export async function checkSandboxSupport(worker: PodHandle, pod: Pod): Promise<void> {
  if (pod.spec.resourceClaims?.length)
    throw new DynamicResourcesError(await describeDynamicResourcesFailure(worker.parts.client, pod));
  if (pod.spec.hostUsers !== false) return;
  const handler = await runtimeHandlerOf(worker, pod);
  const { info } = worker.parts.runtime;
  if ((info.handlers.find(({ name }) => name === handler) ?? info).mapsUsers) return;
  const subject = handler === undefined ? 'runtime' : `RuntimeClass handler "${handler}"`;
  throw new Error(`can't set \`spec.hostUsers: false\`, ${subject} does not support user namespaces`);
}

/**
 * Thrown if the resource claims of a pod cannot be prepared. The event then has the reason
 * FailedPrepareDynamicResources.
 */
export class DynamicResourcesError extends Error {}
