import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseVolumeFolderName, type VolumeRecord, volumeRecordsFolder } from '@wherry/api';
import { exportRecordPath, exportRecordsFolder } from '@wherry/basics/nfs-export';
import { claimFileOf, listExportedFolders, listExportedVolumes } from '../../host/files/exported-volumes.ts';
import { isClaimDirectory } from '../../host/files/local-volumes.ts';
import { mountPoints, realPathOf, listEntries, removeIfEmpty, isLink } from '../../host/files/mounts.ts';

/** Number of folder levels that are searched for volumes. Deeper volumes are reported by a parent folder. */
const maxDepth = 4;

/** Data of a PersistentVolume on this host. */
export interface VolumeData {
  path: string;
  /** Claim of the volume, as `namespace/name`, if it is known. */
  claim: string | undefined;
  /** Whether the volume contains a mounted file system, which is never deleted. */
  isMounted: boolean;
}

export interface Leftovers {
  volumes: VolumeData[];
  /** Files and folders that belong neither to Wherry nor to a known volume. */
  others: string[];
}

interface RecordedVolume extends VolumeRecord {
  /** Path of the file in which the kubelet has recorded the volume. */
  file: string;
}

interface CleanupOptions {
  deleteVolumes: boolean;
  mounts: readonly string[];
  recorded: readonly RecordedVolume[];
  /** The folders that the search leaves out, because they are cleaned up separately. */
  skipped: readonly string[];
  /** Default folder of the StorageClass local-path. */
  localPath: string | undefined;
}

/**
 * Finds volumes in the state folder, after all other files of Wherry have been removed. It deletes empty folders, and
 * the data of volumes if `deleteVolumes` is set.
 * @param root the folder that contains the recorded paths
 * @returns the remaining files
 */
export function cleanUpVolumes(state: string, deleteVolumes: boolean, root = ''): Leftovers {
  const folder = realPathOf(state);
  if (folder === undefined) return { volumes: [], others: [] };
  const kubeletRoot = join(folder, 'kubelet');
  const recordsFolder = join(kubeletRoot, volumeRecordsFolder);
  const recordFolders = [recordsFolder, join(kubeletRoot, exportRecordsFolder)];
  const exported = listExportedFolders(kubeletRoot);
  const shared = exported.flatMap(listExportedVolumes).map((one) => ({ ...one, file: claimFileOf(one.path) }));
  const recorded = [...readRecords(recordsFolder, root), ...shared];
  const localPath = realPathOf(join(folder, 'local-path'));
  const skipped = [...recordFolders, ...exported.map((path) => dirname(path))];
  const options = { deleteVolumes, mounts: mountPoints(), recorded, skipped, localPath };
  const left = cleanUpFolder(folder, options, maxDepth);
  const found = new Set(left.volumes.map(({ path }) => path));
  for (const { path } of recorded) {
    if (found.has(path) || !parseVolumeFolderName(basename(path)) || !existsSync(path)) continue;
    left.volumes.push(...keepOrDelete(path, options));
  }
  const kept = new Set(left.volumes.map(({ path }) => path));
  for (const { path, file } of recorded) if (!kept.has(path)) rmSync(file, { force: true });
  for (const path of exported.filter((one) => listExportedVolumes(one).length === 0)) {
    if (existsSync(path) && !removeIfEmpty(path, options.mounts)) left.others.push(path);
    if (existsSync(dirname(path))) removeIfEmpty(dirname(path), options.mounts);
    rmSync(exportRecordPath(kubeletRoot, path), { force: true });
  }
  for (const path of [...recordFolders, kubeletRoot]) if (existsSync(path)) removeIfEmpty(path, options.mounts);
  if (!isLink(state)) removeIfEmpty(folder, options.mounts);
  return left;
}

function readRecords(folder: string, root: string): RecordedVolume[] {
  const files = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  // Newer records come first, because several PersistentVolumes can have used the same folder.
  const changedAt = new Map(files.map((file) => [file, statSync(file).mtimeMs]));
  files.sort((a, b) => changedAt.get(b)! - changedAt.get(a)!);
  return files.map((file) => {
    const { path: recorded, claim } = parseRecord(readFileSync(file, 'utf8'));
    // A node shares the folders outside of its disk with the machine.
    const path = recorded.startsWith('/var/lib/') ? root + recorded : recorded;
    // Links are resolved, because the paths are compared with resolved paths.
    return { path: realPathOf(path) ?? path, claim, file };
  });
}

/** Parses a volume record. After a crash, a damaged record is treated as empty. */
function parseRecord(text: string): VolumeRecord {
  try {
    return JSON.parse(text) as VolumeRecord;
  } catch {
    return { path: '', claim: '' };
  }
}

function cleanUpFolder(folder: string, options: CleanupOptions, depth: number): Leftovers {
  const left: Leftovers = { volumes: [], others: [] };
  for (const name of listEntries(folder, options.mounts).toSorted()) {
    const path = join(folder, name);
    if (options.skipped.includes(path)) continue;
    // Volumes of older versions of the kubelet have no record.
    const isUnrecorded = folder === options.localPath && isClaimDirectory(path);
    if (isUnrecorded || claimOf(path, options) !== undefined) {
      left.volumes.push(...keepOrDelete(path, options));
      continue;
    }
    const leftovers = depth > 1 ? cleanUpSubfolder(path, options, depth - 1) : { volumes: [], others: [path] };
    left.volumes.push(...leftovers.volumes);
    left.others.push(...leftovers.others);
  }
  return left;
}

/** Cleans up a folder below the state folder. A folder without volumes is reported as a whole, not by its contents. */
function cleanUpSubfolder(path: string, options: CleanupOptions, depth: number): Leftovers {
  // The user may have moved the folder of the StorageClass to a data disk. Other links are not followed.
  const isMoved = isLink(path) && realPathOf(path) === options.localPath;
  const folder = isMoved && options.localPath !== undefined ? options.localPath : path;
  if (!lstatSync(folder).isDirectory()) return { volumes: [], others: [path] };
  const leftovers = cleanUpFolder(folder, options, depth);
  if (!isMoved) removeIfEmpty(folder, options.mounts);
  return leftovers.volumes.length > 0 || leftovers.others.length === 0 ? leftovers : { volumes: [], others: [path] };
}

function keepOrDelete(path: string, options: CleanupOptions): VolumeData[] {
  const isMounted = options.mounts.some((mount) => mount === path || mount.startsWith(`${path}/`));
  if (!options.deleteVolumes || isMounted) return [{ path, claim: claimOf(path, options) || undefined, isMounted }];
  rmSync(path, { recursive: true, force: true });
  return [];
}

function claimOf(path: string, { recorded }: CleanupOptions): string | undefined {
  return recorded.find((record) => record.path === path)?.claim;
}

/** Describes the remaining files, and how to delete them. The result is empty if nothing remains. */
export function formatLeftovers({ volumes, others }: Leftovers, command: string): string {
  const mounted = volumes.filter(({ isMounted }) => isMounted);
  const kept = volumes.filter(({ isMounted }) => !isMounted);
  // A folder that only contains scheduled backups is reported as a whole.
  const isBackupFolder = (path: string): boolean => basename(path) === 'backups';
  const lineOf = ({ path, claim }: Leftovers['volumes'][number]): string =>
    `${path}  ${claim === undefined ? '(claim unknown)' : `claim ${claim}`}`;
  return [
    section(`The data of these volumes is kept. "${command} --delete-volumes" deletes it:`, kept.map(lineOf)),
    section('A file system is mounted in these volumes, so only you can delete their data:', mounted.map(lineOf)),
    section('The backups of the cluster are kept. They may contain its keys:', others.filter(isBackupFolder)),
    section(
      'These files do not belong to Wherry and are kept:',
      others.filter((path) => !isBackupFolder(path)),
    ),
  ].join('');
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `\n${title}\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
