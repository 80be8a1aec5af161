import {
  localPath,
  sharedVolumes,
  volumeAnnotations,
  volumeClaimNameOf,
  type PersistentVolume,
  type Pod,
  type Volume,
} from '@wherry/api';
import type { ReadyVolume } from '../volumes/volume-manager.ts';
import { readFilesystem } from './filesystem.ts';
import type { FolderUsage } from './folder-meter.ts';
import type { StatsSources } from './stats-sources.ts';

export type MeasuredVolume = Partial<FolderUsage> & Pick<FolderUsage, 'filesystem'>;

export interface VolumeStats extends MeasuredVolume {
  readonly name: string;
  /** Name of the PersistentVolumeClaim, if the volume belongs to one. */
  readonly claim: string | undefined;
}

/**
 * Measures the disk usage of a pod's volumes, as in upstream. If a volume is on the node's disk, its files are counted.
 * Otherwise, the usage of its filesystem is reported. Volumes of type hostPath are not measured. A plugin can measure
 * its volumes itself. The files of local-path and shared volumes are counted too, because these volumes share a disk.
 */
export function readVolumeStats(parts: Measuring, pod: Pod): Promise<VolumeStats[]> {
  return readStats(parts, pod, pod.spec.volumes ?? []);
}

/** Measures only the volumes that belong to a PersistentVolumeClaim. */
export function readClaimStats(parts: Measuring, pod: Pod): Promise<VolumeStats[]> {
  const claimed = (pod.spec.volumes ?? []).filter((volume) => volumeClaimNameOf(pod, volume) !== undefined);
  return readStats(parts, pod, claimed);
}

type Measuring = Pick<StatsSources, 'volumes' | 'disk' | 'folders'>;

async function readStats(
  { volumes, disk, folders }: Measuring,
  pod: Pod,
  list: readonly Volume[],
): Promise<VolumeStats[]> {
  const ready = volumes.readyVolumes(pod.metadata.uid);
  const measured = list.flatMap((volume) => {
    const found = ready.get(volume.name);
    return found === undefined || volume.hostPath ? [] : [{ volume, ...found }];
  });
  const counted = measured.filter(({ volume }) => isOnNodeDisk(volume)).map(({ path }) => path);
  const sizes = await disk.directories(counted);
  const measure = async ({ path, plugin, claimed, isBlock }: ReadyVolume): Promise<MeasuredVolume | undefined> => {
    if (claimed !== undefined && isProvisionedFolder(claimed)) {
      const usage = await folders.read(claimed.metadata.name, path);
      return usage === 'missing' ? undefined : usage;
    }
    if (plugin.usage !== undefined) return plugin.usage(path);
    if (isBlock) return undefined;
    const filesystem = await readFilesystem(path);
    return (
      filesystem && { filesystem, usedBytes: sizes.get(path) ?? filesystem.capacityBytes - filesystem.availableBytes }
    );
  };
  const found = measured.map(async ({ volume, ...readyVolume }): Promise<VolumeStats[]> => {
    const usage = await measure(readyVolume);
    return usage === undefined ? [] : [{ name: volume.name, claim: volumeClaimNameOf(pod, volume), ...usage }];
  });
  return (await Promise.all(found)).flat();
}

function isProvisionedFolder({ metadata }: PersistentVolume): boolean {
  const provisioner = metadata.annotations?.[volumeAnnotations.provisionedBy];
  return provisioner === localPath.provisioner || provisioner === sharedVolumes.provisioner;
}

/**
 * Reports whether the volume's files are on the node's disk. Persistent volumes usually have their own filesystem, and
 * Secrets and tokens are in memory.
 */
function isOnNodeDisk({ emptyDir, configMap, downwardAPI }: Volume): boolean {
  return (emptyDir !== undefined && emptyDir.medium !== 'Memory') || Boolean(configMap ?? downwardAPI);
}
