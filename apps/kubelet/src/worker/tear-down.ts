import { pods, type Pod } from '@wherry/api';
import { isConflict, isNotFound } from '@wherry/apimachinery';
import { recordPodEvent } from '../events.ts';
import type { ObservedPod } from '../pod/state/observed-pod.ts';
import { isStaticPod } from '../pod/state/pod-properties.ts';
import type { PodHandle } from './pod-handle.ts';

/**
 * Releases the resources of a pod that has ended but still exists in the API: its sandbox, address, cgroup and volumes.
 * The containers stay, because the runtime stores their logs.
 */
export async function releasePod(worker: PodHandle, pod: Pod): Promise<void> {
  const { parts, history } = worker;
  history.released = true;
  worker.report();
  const observed = await parts.containerCache.readPod(worker.uid);
  for (const sandbox of observed.sandboxes) await removeSandbox(worker, sandbox.id, sandbox.attempt);
  await releaseAddresses(worker);
  parts.objects.unwatch(worker.uid);
  parts.tokens.forget(worker.uid);
  parts.certificates.forget(worker.uid);
  await removeCgroup(worker, pod, observed);
  await parts.volumes.release(worker.uid);
  await parts.statuses.flush(pod);
}

/** Removes everything of a pod from this node. If the pod is marked for deletion, it is then deleted from the API. */
export async function tearDownPod(worker: PodHandle, pod: Pod): Promise<void> {
  const { parts, history } = worker;
  history.released = true;
  worker.report();
  const { containerCache, volumes, statuses } = parts;
  const observed = await containerCache.readPod(worker.uid);
  await Promise.all(observed.sandboxes.map((sandbox) => removeSandbox(worker, sandbox.id, sandbox.attempt)));
  await releaseAddresses(worker);
  await removeCgroup(worker, pod, observed);
  await volumes.remove(worker.uid);
  await statuses.flush(pod);
  for (const { id } of observed.containers) await containerCache.remove(id);
  if (!worker.removed && !isStaticPod(pod)) await finishDeletion(worker, pod);
  worker.end();
}

async function removeSandbox(worker: PodHandle, id: string, attempt: number): Promise<void> {
  const { containerCache, network } = worker.parts;
  try {
    await network()?.tearDown({ podUid: worker.uid, attempt });
    await containerCache.remove(id);
  } catch (error) {
    recordPodEvent(
      worker.parts,
      worker.pod,
      'Warning',
      'FailedKillPod',
      `error killing pod: ${(error as Error).message}`,
    );
    throw error;
  }
}

function removeCgroup({ parts }: PodHandle, pod: Pod, { sandboxes }: ObservedPod): Promise<void> {
  const parents = sandboxes.flatMap(({ cgroupParent }) => cgroupParent ?? []);
  return parts.cgroups.removePod(pod, parents);
}

/** Releases all addresses and host ports of the pod, also of sandboxes that another program has removed. */
export async function releaseAddresses(worker: PodHandle): Promise<void> {
  const network = worker.parts.network();
  for (const holder of network?.holders() ?? []) {
    if (holder.podUid === worker.uid) await network?.tearDown(holder);
  }
}

async function finishDeletion(worker: PodHandle, pod: Pod): Promise<void> {
  const { name, namespace, uid, finalizers = [], deletionGracePeriodSeconds } = pod.metadata;
  // The pod is only waiting for its finalizers, so another delete request would change nothing.
  if (deletionGracePeriodSeconds === 0 && finalizers.length > 0) return;
  try {
    const options = { namespace, gracePeriodSeconds: 0, preconditions: { uid } };
    await worker.parts.client.resource(pods).delete(name, options);
  } catch (error) {
    // The pod no longer exists, or a new pod has its name.
    if (!isNotFound(error) && !isConflict(error)) throw error;
  }
}
