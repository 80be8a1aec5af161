import {
  volumeClaimNameOf,
  ephemeralClaimOwnerError,
  persistentVolumeClaims,
  pods,
  type PersistentVolumeClaim,
  type Pod,
  type Volume,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { changeInput, type Controller } from '../runner/controller.ts';
import type { CreateStep, Plan, PlannedEvent } from '../runner/plan.ts';
import { registerEphemeralVolumeMetrics } from './metrics.ts';

interface EphemeralVolumeView {
  readonly pod: Pod;
  readonly claims: ReadonlyMap<string, PersistentVolumeClaim>;
}

/**
 * Creates the PersistentVolumeClaims of generic ephemeral volumes. The pod owns its claims, so they are deleted with
 * it.
 */
export function ephemeralVolumeController(workers: number): Controller<EphemeralVolumeView> {
  return {
    name: 'ephemeral-volume-controller',
    component: 'ephemeral_volume',
    workers,
    inputs: [
      changeInput(pods, (old, pod) => (old === undefined && pod !== undefined && isConcerned(pod) ? [keyOf(pod)] : [])),
      changeInput(persistentVolumeClaims, (old, claim, cache) => {
        if (old === undefined || claim !== undefined) return [];
        return cache.byIndex(pods, 'claim', keyOf(old)).filter(isConcerned).map(keyOf);
      }),
    ],
    outputs: { persistentvolumeclaims: ['create'] },
    view(key, { cache }) {
      const pod = cache.get(pods, key);
      if (pod === undefined) return undefined;
      const claims = ephemeral(pod).map((volume) => {
        const name = volumeClaimNameOf(pod, volume) ?? '';
        return [name, cache.get(persistentVolumeClaims, `${pod.metadata.namespace ?? ''}/${name}`)] as const;
      });
      return { pod, claims: new Map(claims.filter((entry): entry is [string, PersistentVolumeClaim] => !!entry[1])) };
    },
    reconcile: reconcileEphemeralVolumes,
    registerMetrics: registerEphemeralVolumeMetrics,
  };
}

export function reconcileEphemeralVolumes({ pod, claims }: EphemeralVolumeView): Plan {
  if (pod.metadata.deletionTimestamp !== undefined) return {};
  const create: CreateStep[] = [];
  const events: PlannedEvent[] = [];
  for (const volume of ephemeral(pod)) {
    const name = volumeClaimNameOf(pod, volume) ?? '';
    const existing = claims.get(name);
    const failed = { reason: 'FailedBinding', message: `ephemeral volume ${volume.name}: create PVC ${name}: {error}` };
    if (existing === undefined) {
      const object = claimFor(pod, volume, name);
      create.push({ resource: 'persistentvolumeclaims', object, announce: { about: pod, failed } });
      continue;
    }
    const foreign = ephemeralClaimOwnerError(pod, existing);
    if (foreign === undefined) continue;
    const message = `ephemeral volume ${volume.name}: ${foreign}`;
    events.push({ about: pod, type: 'Warning', reason: 'FailedBinding', message });
  }
  return { create, events };
}

function claimFor(pod: Pod, volume: Volume, name: string): PersistentVolumeClaim {
  const template = volume.ephemeral?.volumeClaimTemplate;
  const { name: podName, namespace, uid = '' } = pod.metadata;
  const owner = { apiVersion: 'v1', kind: 'Pod', name: podName, uid, controller: true, blockOwnerDeletion: true };
  const { annotations, labels } = template?.metadata ?? {};
  return { metadata: { name, namespace, annotations, labels, ownerReferences: [owner] }, spec: template?.spec ?? {} };
}

function isConcerned(pod: Pod): boolean {
  return ephemeral(pod).length > 0;
}

function ephemeral(pod: Pod): Volume[] {
  return (pod.spec.volumes ?? []).filter((volume) => volume.ephemeral !== undefined);
}
