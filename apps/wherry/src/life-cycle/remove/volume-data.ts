import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseVolumeFolderName, type VolumeRecord, volumeRecordsFolder } from '@wherry/api';
import { exportRecordPath, exportRecordsFolder } from '@wherry/host/nfs-export';
import { claimFileOf, listExportedFolders, listExportedVolumes } from '../../host/files/exported-volumes.ts';
import { isClaimDirectory } from '../../host/files/local-volumes.ts';
import { mountPoints, realPathOf, listEntries, removeIfEmpty, isLink, isWithin } from '../../host/files/mounts.ts';
import { quotedCommand } from '../../host/suggestions.ts';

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

interface Search {
  /** Real path of the state folder. */
  folder: string;
  kubeletRoot: string;
  exported: readonly string[];
  mounts: readonly string[];
  recorded: readonly RecordedVolume[];
  /** The folders that the search leaves out, because they are cleaned up separately. */
  skipped: readonly string[];
  /** Default folder of the StorageClass local-path. */
  localPath: string | undefined;
  /** Receives each subfolder after it has been searched. */
  onFolder?: (path: string) => void;
}

const recordFolders = [volumeRecordsFolder, exportRecordsFolder];

/**
 * Finds the volumes and other files that the state folder has besides `ownFiles`. It changes nothing.
 * @param root the folder that contains the recorded paths
 */
export function findLeftovers(state: string, ownFiles: readonly string[], root = ''): Leftovers {
  const search = prepareSearch(state, root);
  if (search === undefined) return { volumes: [], others: [] };
  return searchAll({ ...search, skipped: [...search.skipped, ...ownFiles] });
}

/**
 * Finds volumes in the state folder, after all other files of Wherry have been removed. It deletes empty folders, and
 * the data of volumes if `deleteVolumes` is set.
 * @param root the folder that contains the recorded paths
 * @returns the remaining files
 */
export function cleanUpVolumes(state: string, deleteVolumes: boolean, root = ''): Leftovers {
  const search = prepareSearch(state, root);
  if (search === undefined) return { volumes: [], others: [] };
  const { folder, kubeletRoot, exported, recorded, mounts } = search;
  for (const volume of searchAll(search).volumes)
    if (shouldDelete(volume, deleteVolumes)) rmSync(volume.path, { recursive: true, force: true });
  const left = searchAll({ ...search, onFolder: (path) => removeIfEmpty(path, mounts) });
  const kept = new Set(left.volumes.map(({ path }) => path));
  for (const { path, file } of recorded) if (!kept.has(path)) rmSync(file, { force: true });
  for (const path of exported.filter((one) => listExportedVolumes(one).length === 0)) {
    if (existsSync(path) && !removeIfEmpty(path, mounts)) left.others.push(path);
    if (existsSync(dirname(path))) removeIfEmpty(dirname(path), mounts);
    rmSync(exportRecordPath(kubeletRoot, path), { force: true });
  }
  for (const path of [...recordFolders.map((name) => join(kubeletRoot, name)), kubeletRoot])
    if (existsSync(path)) removeIfEmpty(path, mounts);
  if (!isLink(state)) removeIfEmpty(folder, mounts);
  return left;
}

export function shouldDelete({ isMounted }: VolumeData, deleteVolumes: boolean): boolean {
  return deleteVolumes && !isMounted;
}

function prepareSearch(state: string, root: string): Search | undefined {
  const folder = realPathOf(state);
  if (folder === undefined) return undefined;
  const kubeletRoot = join(folder, 'kubelet');
  const exported = listExportedFolders(kubeletRoot);
  const shared = exported.flatMap(listExportedVolumes).map((one) => ({ ...one, file: claimFileOf(one.path) }));
  const recorded = [...readRecords(join(kubeletRoot, volumeRecordsFolder), root), ...shared];
  const localPath = realPathOf(join(folder, 'local-path'));
  const skipped = [...recordFolders.map((name) => join(kubeletRoot, name)), ...exported.map((path) => dirname(path))];
  return { folder, kubeletRoot, exported, mounts: mountPoints(), recorded, skipped, localPath };
}

function searchAll(search: Search): Leftovers {
  const left = searchFolder(search.folder, search, maxDepth);
  const found = new Set(left.volumes.map(({ path }) => path));
  for (const { path } of search.recorded) {
    if (found.has(path) || !parseVolumeFolderName(basename(path)) || !existsSync(path)) continue;
    found.add(path);
    left.volumes.push(volumeAt(path, search));
  }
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

function searchFolder(folder: string, search: Search, depth: number): Leftovers {
  const left: Leftovers = { volumes: [], others: [] };
  for (const name of listEntries(folder, search.mounts).toSorted()) {
    const path = join(folder, name);
    if (search.skipped.includes(path)) continue;
    // Volumes of older versions of the kubelet have no record.
    const isUnrecorded = folder === search.localPath && isClaimDirectory(path);
    if (isUnrecorded || claimOf(path, search) !== undefined) {
      left.volumes.push(volumeAt(path, search));
      continue;
    }
    const leftovers = depth > 1 ? searchSubfolder(path, search, depth - 1) : { volumes: [], others: [path] };
    left.volumes.push(...leftovers.volumes);
    left.others.push(...leftovers.others);
  }
  return left;
}

/** Searches a folder below the state folder. A folder without volumes is reported as a whole, not by its contents. */
function searchSubfolder(path: string, search: Search, depth: number): Leftovers {
  // The user may have moved the folder of the StorageClass to a data disk. Other links are not followed.
  const isMoved = isLink(path) && realPathOf(path) === search.localPath;
  const folder = isMoved && search.localPath !== undefined ? search.localPath : path;
  // In a dry run, the daemons still create and remove files.
  if (!lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) return { volumes: [], others: [path] };
  const leftovers = searchFolder(folder, search, depth);
  if (!isMoved) search.onFolder?.(folder);
  return leftovers.volumes.length > 0 || leftovers.others.length === 0 ? leftovers : { volumes: [], others: [path] };
}

function volumeAt(path: string, search: Search): VolumeData {
  const isMounted = search.mounts.some((mount) => isWithin(mount, path));
  return { path, claim: claimOf(path, search) || undefined, isMounted };
}

function claimOf(path: string, { recorded }: Search): string | undefined {
  return recorded.find((record) => record.path === path)?.claim;
}

/** Describes the remaining files, and how to delete them. The result is empty if nothing remains. */
export function formatLeftovers({ volumes, others }: Leftovers, command: string): string {
  const mounted = volumes.filter(({ isMounted }) => isMounted);
  const kept = volumes.filter(({ isMounted }) => !isMounted);
  return [
    section(
      `The data of these volumes is kept. ${quotedCommand(`${command} --delete-volumes`)} deletes it:`,
      kept.map(volumeLine),
    ),
    section('A file system is mounted in these volumes, so only you can delete their data:', mounted.map(volumeLine)),
    section('The backups of the cluster are kept. They may contain its keys:', others.filter(isBackup)),
    section(
      'These files do not belong to Wherry and are kept:',
      others.filter((path) => !isBackup(path)),
    ),
  ].join('');
}

export function volumeLine({ path, claim }: VolumeData): string {
  return `${path}  ${claim === undefined ? '(claim unknown)' : `claim ${claim}`}`;
}

/** A folder that only contains scheduled backups is reported as a whole. */
export function isBackup(path: string): boolean {
  return basename(path) === 'backups' || path.endsWith('.backup');
}

export function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : `\n${title}\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
