import {
  ephemeralClaimOwnerError,
  isPodTerminal,
  pods,
  volumeClaimNameOf,
  type PersistentVolumeClaim,
  type Pod,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import type { Cache } from '../runner/controller.ts';

/** Returns the pods that use a claim now or may do so later, including those without a node. */
export function podsUsingClaim(claim: PersistentVolumeClaim, cache: Cache): Pod[] {
  return cache.byIndex(pods, 'claim', keyOf(claim)).filter((pod) => mayRunContainers(pod) && mayUse(pod, claim));
}

export function mayRunContainers(pod: Pod): boolean {
  if (isPodTerminal(pod)) return false;
  if (pod.metadata.deletionTimestamp === undefined) return true;
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].some(
    ({ state }) => state?.terminated === undefined && state?.waiting === undefined,
  );
}

/** A claim that only has the name of an ephemeral volume does not belong to the pod. */
function mayUse(pod: Pod, claim: PersistentVolumeClaim): boolean {
  return (pod.spec.volumes ?? []).some(
    (volume) =>
      volumeClaimNameOf(pod, volume) === claim.metadata.name &&
      (volume.ephemeral === undefined || ephemeralClaimOwnerError(pod, claim) === undefined),
  );
}
