import { basename } from 'node:path';
import { parseVolumeFolderName, type Pod, type VolumeFolder } from '@wherry/api';
import type { RecordedFolder } from '../volumes/disk/volume-records.ts';
import type { StatsSources } from './stats-sources.ts';
import { readClaimStats, type MeasuredVolume } from './volume-stats.ts';

/** Creates the response of /stats/volumes: the recorded folders, and the other PersistentVolumes of the pods. */
export async function readVolumeFolders(
  parts: StatsSources,
  records: readonly RecordedFolder[],
  pods: readonly Pod[],
): Promise<VolumeFolder[]> {
  const found = await Promise.all([
    ...pods.map((pod) => readMounted(parts, pod)),
    ...records.map((record) => readRecorded(parts, record)),
  ]);
  const keyOf = ({ role, volume, path }: VolumeFolder): string => (role === 'current' ? volume : path);
  return [...new Map(found.flat().map((folder) => [keyOf(folder), folder])).values()];
}

async function readRecorded(
  { folders }: StatsSources,
  { path, claim, arrivalTime }: RecordedFolder,
): Promise<VolumeFolder[]> {
  const name = parseVolumeFolderName(basename(path));
  if (name === undefined) return [];
  const usage = await folders.read(basename(path), path);
  if (usage === 'missing') return [{ ...name, claim, path, isMissing: true }];
  return [{ ...name, claim, path, arrivalTime, isMissing: false, ...(usage && sizesOf(usage)) }];
}

async function readMounted(parts: StatsSources, pod: Pod): Promise<VolumeFolder[]> {
  const ready = parts.volumes.readyVolumes(pod.metadata.uid);
  return (await readClaimStats(parts, pod)).flatMap((stats): VolumeFolder[] => {
    const { path = '', claimed } = ready.get(stats.name) ?? {};
    if (claimed === undefined) return [];
    const claim = `${pod.metadata.namespace}/${stats.claim}`;
    return [{ volume: claimed.metadata.name, role: 'current', claim, path, isMissing: false, ...sizesOf(stats) }];
  });
}

function sizesOf({ usedBytes, countedAtMs, freeBytes, filesystem }: MeasuredVolume): Partial<VolumeFolder> {
  const { capacityBytes, availableBytes } = filesystem;
  const countTime = countedAtMs === undefined ? undefined : new Date(countedAtMs).toISOString();
  return { usedBytes, countTime, capacityBytes, availableBytes, freeBytes: freeBytes ?? availableBytes };
}
