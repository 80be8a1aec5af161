import { existsSync, mkdirSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseVolumeFolderName, type VolumeRecord, volumeRecordsFolder } from '@wherry/api';
import { writeFileAtomicallySync } from '@wherry/basics';
import { exportRecordPath, isExportPath } from '@wherry/host/nfs-export';
import type { ClusterPaths } from '../paths.ts';
import {
  claimFileOf,
  isExportedVolume,
  listExportedFolders,
  listExportedVolumes,
  recordExportedVolume,
} from './exported-volumes.ts';
import { readJsonOrWarn } from './record-file.ts';

/** Whether the kubelet could have created this directory for a claim of the StorageClass local-path. */
export function isClaimDirectory(path: string): boolean {
  return resolve(path) === path && /^pvc-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(basename(path));
}

/** Returns the local-path volumes of this host and the shared ones that it exports, the newest last. It needs no apiserver. */
export function listLocalVolumes(paths: ClusterPaths): VolumeRecord[] {
  const recorded = claimPathsIn(join(paths.kubeletRoot, volumeRecordsFolder))
    .sort((a, b) => statSync(a).mtimeMs - statSync(b).mtimeMs)
    .flatMap((file) => {
      const record = readJsonOrWarn<VolumeRecord>(file, 'its volume is found only in the default folder');
      return record !== undefined && volumeRecordPath(paths, record) === file ? [record] : [];
    });
  const names = new Set(recorded.map(({ path }) => basename(path)));
  // Volumes of older versions of the kubelet have no record.
  const unrecorded = claimPathsIn(join(paths.state, 'local-path')).filter((path) => !names.has(basename(path)));
  const shared = listExportedFolders(paths.kubeletRoot).flatMap(listExportedVolumes);
  return [...unrecorded.map((path) => ({ path, claim: '' })), ...recorded, ...shared];
}

/** Returns the volumes that have moved away, with their earlier paths, as long as this host keeps their old folders. */
export function listDepartedVolumes(paths: ClusterPaths): VolumeRecord[] {
  const folder = join(paths.kubeletRoot, volumeRecordsFolder);
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.flatMap((name) => {
    const parsed = parseVolumeFolderName(name);
    if (parsed?.role !== 'old' || names.includes(parsed.volume)) return [];
    const record = readJsonOrWarn<VolumeRecord>(join(folder, name), 'the last backup of its volume is not kept');
    return record === undefined ? [] : [{ ...record, path: join(dirname(record.path), parsed.volume) }];
  });
}

export function volumeRecordPath(paths: ClusterPaths, { path }: VolumeRecord): string {
  if (isExportPath(path)) return exportRecordPath(paths.kubeletRoot, path);
  if (isExportedVolume(path)) return claimFileOf(path);
  return join(paths.kubeletRoot, volumeRecordsFolder, basename(path));
}

/** Records a restored volume, so that backups find it before a pod has used it. Those of the kubelet count as newer. */
export function recordRestoredVolume(paths: ClusterPaths, volume: VolumeRecord, ordinal: number): void {
  if (isExportedVolume(volume.path)) return recordExportedVolume(paths.kubeletRoot, volume, ordinal);
  const file = volumeRecordPath(paths, volume);
  if (existsSync(file)) return;
  recordFolder(paths, volume);
  utimesSync(file, ordinal, ordinal);
}

/** Records a folder under its own name, so that `volume list`, `volume prune` and `reset` know it. */
export function recordFolder(paths: ClusterPaths, volume: VolumeRecord): void {
  const file = join(paths.kubeletRoot, volumeRecordsFolder, basename(volume.path));
  mkdirSync(paths.state, { recursive: true });
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  writeFileAtomicallySync(file, `${JSON.stringify(volume)}\n`);
}

export function describeVolume({ path, claim }: VolumeRecord): string {
  return claim === '' ? path : `${path} (claim ${claim})`;
}

function claimPathsIn(folder: string): string[] {
  return (existsSync(folder) ? readdirSync(folder) : []).map((name) => join(folder, name)).filter(isClaimDirectory);
}
