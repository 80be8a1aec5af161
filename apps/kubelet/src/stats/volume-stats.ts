import { volumeClaimNameOf, type Pod, type Volume } from '@wherry/api';
import { readFilesystem, type FilesystemUsage } from './filesystem.ts';
import type { StatsSources } from './stats-sources.ts';

export interface VolumeStats {
  readonly name: string;
  /** Name of the PersistentVolumeClaim, if the volume belongs to one. */
  readonly claim: string | undefined;
  readonly usedBytes: number;
  readonly filesystem: FilesystemUsage;
}

/**
 * Measures the disk usage of a pod's volumes, as in upstream. If a volume is on the node's disk, its files are counted.
 * Otherwise, the usage of its filesystem is reported. Volumes of type hostPath are not measured, and neither are those
 * of type nfs, because a server that does not respond would block the kubelet.
 */
export function readVolumeStats(parts: Measuring, pod: Pod): Promise<VolumeStats[]> {
  return readStats(parts, pod, pod.spec.volumes ?? []);
}

/** Measures only the volumes that belong to a PersistentVolumeClaim. */
export function readClaimStats(parts: Measuring, pod: Pod): Promise<VolumeStats[]> {
  const claimed = (pod.spec.volumes ?? []).filter((volume) => volumeClaimNameOf(pod, volume) !== undefined);
  return readStats(parts, pod, claimed);
}

type Measuring = Pick<StatsSources, 'volumes' | 'disk'>;

async function readStats({ volumes, disk }: Measuring, pod: Pod, list: readonly Volume[]): Promise<VolumeStats[]> {
  const paths = volumes.pathsOf(pod.metadata.uid ?? '');
  const measured = list.flatMap((volume) => {
    const [path, claim] = [paths.get(volume.name), volumeClaimNameOf(pod, volume)];
    const isNfs = volume.nfs !== undefined || path?.includes('/kubernetes.io~nfs/') === true;
    return path === undefined || volume.hostPath || isNfs ? [] : [{ volume, path, claim }];
  });
  const counted = measured.filter(({ volume }) => isOnNodeDisk(volume)).map(({ path }) => path);
  const sizes = await disk.directories(counted);
  const found = measured.map(async ({ volume: { name }, path, claim }): Promise<VolumeStats[]> => {
    const filesystem = await readFilesystem(path);
    if (filesystem === undefined) return [];
    const usedBytes = sizes.get(path) ?? filesystem.capacityBytes - filesystem.availableBytes;
    return [{ name, claim, usedBytes, filesystem }];
  });
  return (await Promise.all(found)).flat();
}

/**
 * Reports whether the volume's files are on the node's disk. Persistent volumes usually have their own filesystem, and
 * Secrets and tokens are in memory.
 */
function isOnNodeDisk({ emptyDir, configMap, downwardAPI }: Volume): boolean {
  return (emptyDir !== undefined && emptyDir.medium !== 'Memory') || Boolean(configMap ?? downwardAPI);
}
