import { enforcesSize, persistentVolumeClaims, persistentVolumes, type PersistentVolume, type Pod } from '@wherry/api';
import { compareQuantities, logLevelOf } from '@wherry/apimachinery';
import { pause } from '@wherry/basics';
import { type EventRecorder, formatTime, type RestClient } from '@wherry/client';
import { recordPodEvent } from '../events.ts';
import type { Logger } from '../logger.ts';
import { alignedDelayMs } from '../timers.ts';
import { applySizeLimit } from './disk/size-limit.ts';
import { failedPatch, finishedPatch, waitsForNode } from './objects/claim-status.ts';
import type { VolumeManager } from './volume-manager.ts';

interface ExpansionParts {
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly volumes: VolumeManager;
  readonly nodeName: string;
  readonly log: Logger;
}

/** A kubelet may not watch claims. */
const checkEveryMs = 10_000;

/** Completes the expansions of volumes with a size limit or whose plugin has `expand`, until the signal is aborted. */
export async function keepVolumesExpanded(
  parts: ExpansionParts,
  pods: () => readonly Pod[],
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    for (const pod of pods()) {
      for (const [name, { plugin, claimed, path }] of parts.volumes.readyVolumes(pod.metadata.uid)) {
        if (claimed === undefined || (plugin.expand === undefined && !enforcesSize(claimed))) continue;
        const expand = async (grown: PersistentVolume) =>
          enforcesSize(claimed)
            ? applySizeLimit(path, grown)
            : plugin.expand?.(plugin.sourceOf({ name }, claimed), path);
        await expandIfGrown(parts, pod, claimed, expand).catch((err: unknown) =>
          parts.log[logLevelOf(err)]({ volume: claimed.metadata.name, err }, 'size of a volume not updated'),
        );
      }
    }
    await pause(alignedDelayMs(checkEveryMs), signal);
  }
}

/** The PersistentVolume grows first: by the expander controller if it has a size limit, or else by its administrator. */
async function expandIfGrown(
  parts: ExpansionParts,
  pod: Pod,
  { metadata, spec }: PersistentVolume,
  expand: (grown: PersistentVolume) => Promise<void>,
): Promise<void> {
  const claims = parts.client.resource(persistentVolumeClaims);
  const { name = '', namespace } = spec.claimRef ?? {};
  const claim = await claims.get(name, { namespace });
  const isDue = (size = '0'): boolean =>
    waitsForNode(claim) || compareQuantities(size, claim.status?.capacity?.['storage'] ?? size) > 0;
  if (!isDue(claim.spec.resources?.requests?.['storage'])) return;
  const volume = await parts.client.resource(persistentVolumes).get(metadata.name);
  const size = volume.spec.capacity?.['storage'] ?? '0';
  if (!isDue(size)) return;
  const patchStatus = async (status: object): Promise<void> => {
    const patch = { metadata: { resourceVersion: claim.metadata.resourceVersion }, status };
    await claims.patch(name, patch, { namespace, type: 'merge', subresource: 'status' });
  };
  try {
    await expand(volume);
  } catch (error) {
    const reason = (error as Error).message;
    const message = `MountVolume.NodeExpandVolume failed for volume "${metadata.name}" : ${reason}`;
    await patchStatus(failedPatch(claim.status, reason, false, formatTime(Date.now())));
    recordPodEvent(parts, pod, 'Warning', 'FileSystemResizeFailed', message);
    return;
  }
  const message = `MountVolume.NodeExpandVolume succeeded for volume "${metadata.name}" ${parts.nodeName}`;
  await patchStatus(finishedPatch(claim.status, size));
  recordPodEvent(parts, pod, 'Normal', 'FileSystemResizeSuccessful', message);
}
