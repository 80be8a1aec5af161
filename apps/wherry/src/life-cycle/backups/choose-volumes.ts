import { existsSync, statfsSync, statSync } from 'node:fs';
import type { VolumeRecord } from '@wherry/api';
import { CliError } from '@wherry/command-line';
import { missingDataProblem } from '../../checks/cluster/check-backups.ts';
import { evictionThresholdBytes } from '../../checks/eviction-check.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { listExportedFolders } from '../../host/files/exported-volumes.ts';
import { describeVolume, listLocalVolumes } from '../../host/files/local-volumes.ts';
import { realPathOf } from '../../host/files/mounts.ts';
import { findCompleteHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** Returns the volumes for a backup in a folder: all of this host, or that of one claim. */
export function chooseVolumes(paths: ClusterPaths, folder: string, claim?: string): VolumeRecord[] {
  const problem = missingDataProblem(paths);
  if (problem !== undefined) throw new CliError(problem);
  // The names of shared volumes are on their disk. Without it, their folder stands for them and is reported as missing.
  const missing = listExportedFolders(paths.kubeletRoot).flatMap((path) =>
    existsSync(path) ? [] : { path, claim: '' },
  );
  const volumes = selectByClaim([...listLocalVolumes(paths), ...missing], claim, 'this host');
  for (const volume of volumes) {
    if (existsSync(volume.path) && `${realPathOf(folder)}/`.startsWith(`${realPathOf(volume.path)}/`))
      throw new CliError(`${folder} is inside ${describeVolume(volume)}, so the backup would contain itself`);
  }
  return volumes;
}

/** Returns the newest volume of a claim, or all volumes if no claim is given. */
export function selectByClaim(volumes: VolumeRecord[], claim: string | undefined, owner: string): VolumeRecord[] {
  if (claim === undefined) return volumes;
  const volume = volumes.findLast((one) => one.claim === claim);
  if (volume !== undefined) return [volume];
  const claims = volumes.flatMap((one) => one.claim || []).join(', ');
  throw new CliError(
    `${owner} has no local-path volume of the claim ${JSON.stringify(claim)}; it has ${claims || 'none'}`,
  );
}

/** Returns the space that a backup of volumes must leave on the disk of a folder, so that no pod is evicted. */
export function bytesReservedForPods(paths: ClusterPaths, folder: string): number {
  const host = findCompleteHost(paths);
  if (host === undefined || statSync(folder).dev !== statSync(paths.state).dev) return 0;
  const { bsize, blocks } = statfsSync(folder);
  return evictionThresholdBytes(hostDaemon(paths, host, 'kubelet'), { totalBytes: bsize * blocks, hasImages: true });
}
