import { volumeAttachments } from '@wherry/api';
import { isNotFound, StatusError } from '@wherry/apimachinery';
import { attachLimitReason } from '../../pod/state/pod-history.ts';
import type { CsiOptions } from '../csi-options.ts';
import { readDriverSpec, type Drivers } from './drivers.ts';
import { attachmentName, type PodVolume } from './pod-volume.ts';
import type { Task } from './task-queue.ts';

/** As in upstream, a pod waits two minutes. Other volumes may be detached in that time. */
const defaultWaitMs = 120_000;
const checkMs = 10_000;
/** gRPC's status code ResourceExhausted. */
const resourceExhausted = 8;

/**
 * Returns a task that rejects a pod if its node has no free slot for a volume, so that the pod's controller replaces it.
 * This needs a driver whose limit is read again. Otherwise the next pod would be scheduled to the same node.
 */
export function attachLimitTask(
  parts: CsiOptions & { readonly drivers: Drivers },
  user: { readonly volume: PodVolume; readonly isReady: boolean },
): Task {
  const { volume } = user;
  const firstCheckAtMs = performance.now() + (parts.attachWaitMs ?? defaultWaitMs);
  const run = async (): Promise<number | undefined> => {
    if (user.isReady) return undefined;
    if (performance.now() < firstCheckAtMs) return firstCheckAtMs - performance.now();
    if (!(await isLimitExceeded(parts, volume))) return checkMs;
    parts.drivers.refresh(volume.source.driver);
    const message = `Node has reached its volume attachment limit, rejecting pod. unattached volumes=[${volume.name}]`;
    parts.reject(volume.pod.metadata.uid ?? '', { reason: attachLimitReason, message });
    return undefined;
  };
  return { run, failed: (err) => parts.log.warn({ volume: volume.name, err }, 'attachment limit not checked') };
}

export async function isLimitExceeded(
  { client, nodeName }: Pick<CsiOptions, 'client' | 'nodeName'>,
  volume: PodVolume,
): Promise<boolean> {
  if (!(await readDriverSpec(client, volume.source.driver))?.nodeAllocatableUpdatePeriodSeconds) return false;
  try {
    const { status } = await client.resource(volumeAttachments).get(attachmentName(volume, nodeName));
    return status?.attached !== true && status?.attachError?.errorCode === resourceExhausted;
  } catch (error) {
    // The Node authorizer denies the request for an attachment that does not exist yet.
    if (isNotFound(error) || (error instanceof StatusError && error.code === 403)) return false;
    throw error;
  }
}
