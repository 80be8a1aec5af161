import {
  claimKeysOfPod,
  isSharedVolume,
  pathOnNode,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  sharedVolumes,
  type PersistentVolume,
  type VolumeRecord,
} from '@wherry/api';
import { isForbidden } from '@wherry/apimachinery';
import { shellWord } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { isClaimDirectory, listLocalVolumes } from '../../host/files/local-volumes.ts';
import { findCompleteHost } from '../../host/host.ts';
import { openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import type { Progress } from '../../host/progress.ts';
import { claimKeyOf, ignoreNotFound, isLocalPath, locationOf } from '../volume-moves/cluster-objects.ts';

const apiTimeoutMs = 10_000;

/**
 * Whether `wherry backup --volumes` saves a volume on some host.
 * @param recorded folders of local-path, which an owner may have reused in a PersistentVolume with another name
 */
export function isCoveredByBackups(volume: PersistentVolume, recorded: readonly VolumeRecord[]): boolean {
  if (isSharedVolume(volume)) return volume.metadata.annotations?.[sharedVolumes.nodeAnnotation] !== undefined;
  return isLocalPath(volume) || recorded.some(({ path }) => path === pathOnNode(volume) && isClaimDirectory(path));
}

/** Names the bound volumes that no host backs up. A backup must also work without the API, so nothing is thrown. */
export async function warnOfUncoveredVolumes(paths: ClusterPaths, progress: Progress): Promise<void> {
  const host = findCompleteHost(paths);
  if (host === undefined) return;
  try {
    await using client = openHostClient(paths);
    const recorded = listLocalVolumes(paths);
    for (const volume of await readVolumes(client, host.nodeName)) {
      if (volume.status?.phase !== 'Bound' || isCoveredByBackups(volume, recorded)) continue;
      const location = shellWord(locationOf(volume) ?? volume.metadata.name);
      progress.warn(`Wherry does not back up ${location} (claim ${claimKeyOf(volume)})`);
    }
  } catch (error) {
    progress.warn(`the volumes that Wherry does not back up are unknown: ${(error as Error).message}`);
  }
}

/** A worker may read only the volumes of its own pods. */
async function readVolumes(client: RestClient, nodeName: string): Promise<readonly PersistentVolume[]> {
  const signal = AbortSignal.timeout(apiTimeoutMs);
  try {
    return (await client.resource(persistentVolumes).list({ signal })).items;
  } catch (error) {
    if (!isForbidden(error)) throw error;
  }
  const { items } = await client.resource(pods).list({ fieldSelector: `spec.nodeName=${nodeName}`, signal });
  const volumes: PersistentVolume[] = [];
  for (const key of new Set(items.flatMap(claimKeysOfPod))) {
    const [namespace, name = ''] = key.split('/');
    const claim = await client.resource(persistentVolumeClaims).get(name, { namespace, signal }).catch(ignoreNotFound);
    if (claim?.status?.phase !== 'Bound') continue;
    volumes.push(await client.resource(persistentVolumes).get(claim.spec.volumeName ?? '', { signal }));
  }
  return volumes;
}
