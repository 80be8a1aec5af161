import { runtimeClasses, type Pod, resourceClaims } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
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
  if (pod.spec.resourceClaims?.length) await rejectResourceClaims(worker, pod);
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

/**
 * Rejects a pod with resource claims, because this kubelet has no drivers for dynamic resource allocation (DRA).
 * @throws {DynamicResourcesError} always, with the message that upstream's kubelet has if the driver is not installed
 */
async function rejectResourceClaims(worker: PodHandle, pod: Pod): Promise<never> {
  throw new DynamicResourcesError(`prepare dynamic resources: ${await describeProblem(worker, pod)}`);
}

async function describeProblem({ parts }: PodHandle, pod: Pod): Promise<string> {
  const { name: podName, namespace = '', uid } = pod.metadata;
  const [claim] = pod.spec.resourceClaims ?? [];
  const generated = pod.status?.resourceClaimStatuses?.find(({ name }) => name === claim?.name)?.resourceClaimName;
  const name = claim?.resourceClaimName ?? generated;
  if (name === undefined) return `pod "${namespace}/${podName}": ResourceClaim not created yet`;
  try {
    const { metadata, status } = await parts.client.resource(resourceClaims).get(name, { namespace });
    if (!status?.reservedFor?.some((consumer) => consumer.uid === uid)) {
      return `pod ${podName} (${uid}) is not allowed to use ResourceClaim ${name} (${metadata.uid})`;
    }
    return `DRA driver ${status.allocation?.devices?.results?.[0]?.driver} is not registered`;
  } catch (error) {
    if (!isNotFound(error)) throw error;
    return `fetch ResourceClaim ${name}: resourceclaims.resource.k8s.io "${name}" not found`;
  }
}
