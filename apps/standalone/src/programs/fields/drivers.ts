// The devices and volumes of a pod that need a driver on its node.
import { withoutUnusedVolumes, type PersistentVolume, type Pod, type Volume } from '@wherry/api';
import { unsupportedVolumeTypes } from '@wherry/api/volume-types';
import type { RestClient } from '@wherry/client';
import {
  describeDynamicResourcesFailure,
  dynamicResourcesEvent,
  noBlockModeMessage,
  noPluginMessage,
  VolumeSetupError,
  type PodEvent,
} from '@wherry/kubelet/pod-core';

type PersistentOf = (volume: Volume) => PersistentVolume | undefined;

/** Returns the kubelet's event if no node of Wherry would start the pod. The apiserver has warned of the same fields. */
export async function findRefusal(
  client: RestClient,
  pod: Pod,
  persistentOf: PersistentOf,
): Promise<PodEvent | undefined> {
  if (pod.spec.resourceClaims?.length) {
    const { reason, text } = dynamicResourcesEvent;
    return { type: 'Warning', reason, message: `${text}: ${await describeDynamicResourcesFailure(client, pod)}` };
  }
  for (const volume of usedVolumesOf(pod)) {
    const problem = findVolumeProblem(volume, persistentOf(volume));
    if (problem === undefined) continue;
    return { type: 'Warning', reason: 'FailedMount', message: new VolumeSetupError(volume.name, problem).message };
  }
  return undefined;
}

/** Names the storage behind the pod's claims that a real node would have to reach. */
export function findExternalStorage(pod: Pod, persistentOf: PersistentOf): string[] {
  return usedVolumesOf(pod).flatMap((volume) => {
    const persistent = persistentOf(volume);
    if (persistent === undefined) return [];
    const { metadata, spec } = persistent;
    if (spec.csi) return `the CSI driver ${spec.csi.driver} of the PersistentVolume ${metadata.name}`;
    return spec.nfs ? `the NFS server of the PersistentVolume ${metadata.name}` : [];
  });
}

function findVolumeProblem(volume: Volume, persistent: PersistentVolume | undefined): string | undefined {
  const source = persistent?.spec ?? volume;
  const type = unsupportedVolumeTypes.find((one) => source[one] !== undefined);
  if (type !== undefined) return noPluginMessage(type);
  const { volumeMode, csi, local, nfs } = persistent?.spec ?? {};
  if (volumeMode !== 'Block' || csi || local) return undefined;
  return noBlockModeMessage(nfs ? 'nfs' : 'host-path');
}

function usedVolumesOf(pod: Pod): readonly Volume[] {
  return withoutUnusedVolumes(pod).spec.volumes ?? [];
}
