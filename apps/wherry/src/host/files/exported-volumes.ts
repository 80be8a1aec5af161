import { existsSync, lstatSync, lutimesSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { VolumeRecord } from '@wherry/api';
import { writeFileAtomicallySync } from '@wherry/basics';
import { exportRecordsFolder, isExportPath, recordExportedFolder } from '@wherry/host/nfs-export';
import { readFileIfExists } from '../processes/proc.ts';
import { isLink } from './mounts.ts';
import { readJsonOrWarn } from './record-file.ts';

const volumeName = /^pvc-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}(?=(?:\.claim)?$)/;
const maxClaimBytes = 512;

/** Returns the folders that this host exports for shared volumes, or has exported. */
export function listExportedFolders(kubeletRoot: string): string[] {
  const records = join(kubeletRoot, exportRecordsFolder);
  const names = existsSync(records) ? readdirSync(records).filter((name) => name.endsWith('.json')) : [];
  const effect = 'its shared volumes are not found until the kubelet writes it again';
  return names
    .map((name) => String(readJsonOrWarn<{ path?: string }>(join(records, name), effect)?.path))
    .filter(isExportPath);
}

/**
 * Returns the volumes in an exported folder, the newest last. One whose data is missing still has its claim file.
 * Root on every node can write to this folder, so links in it are never followed.
 */
export function listExportedVolumes(folder: string): VolumeRecord[] {
  const names = existsSync(folder) ? readdirSync(folder).flatMap((name) => volumeName.exec(name)?.[0] ?? []) : [];
  return [...new Set(names)]
    .map((name) => join(folder, name))
    .filter((path) => !isLink(path))
    .map((path) => ({ path, file: lstatSync(claimFileOf(path), { throwIfNoEntry: false }) }))
    .sort((a, b) => (a.file?.mtimeMs ?? 0) - (b.file?.mtimeMs ?? 0))
    .map(({ path, file }) => ({ path, claim: file?.isFile() && file.size <= maxClaimBytes ? readClaim(path) : '' }));
}

export function isExportedVolume(path: string): boolean {
  return isExportPath(dirname(path));
}

/** The kubelet that creates a shared volume writes its claim to this file, as `namespace/name`. */
export function claimFileOf(path: string): string {
  return `${path}.claim`;
}

/** Records a restored volume. Those that kubelets have created count as newer. */
export function recordExportedVolume(kubeletRoot: string, { path, claim }: VolumeRecord, ordinal: number): void {
  const folder = dirname(path);
  mkdirSync(dirname(dirname(folder)), { recursive: true });
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  recordExportedFolder(kubeletRoot, folder);
  if (existsSync(claimFileOf(path))) return;
  writeFileAtomicallySync(claimFileOf(path), `${claim}\n`);
  lutimesSync(claimFileOf(path), ordinal, ordinal);
}

function readClaim(path: string): string {
  const claim = readFileIfExists(claimFileOf(path))?.trim() ?? '';
  return /^[a-z\d-]+\/[a-z\d.-]+$/.test(claim) ? claim : '';
}
