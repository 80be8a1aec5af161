import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { shellWord, writeFileAtomicallySync } from '@wherry/basics';
import { readMountTable } from '@wherry/host';

/*
 * A missing or empty directory may be the mount point of a missing disk. So its first use puts a mark into it, and a
 * record beside the data that is backed up. The mark is a folder, which programs that move or delete old files leave.
 */
const markName = '.wherry-backups';
export const directoryRecordName = 'backup-directory.json';

export interface BackupDirectory {
  readonly directory: string;
  /** The folder of the record: the data directory of the apiserver, or the root directory of the kubelet. */
  readonly dataDirectory: string;
}

interface DirectoryRecord {
  version: 1;
  directory: string;
  /** The sign that the directory is there. One that version 0.3.0 has used has backups, but no mark. */
  needs: 'nothing' | 'mark' | 'mark-or-backup';
  /** The root disk has a mark too if the directory was used before its disk was first mounted. */
  isOnOtherDisk: boolean;
}

/** Creates a directory at its first use. @throws {Error} with the remedy if it has been used, and is gone */
export function prepareBackupDirectory(place: BackupDirectory): void {
  const problem = goneDirectoryProblem(place);
  if (problem !== undefined) throw new Error(problem);
  const { directory } = place;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const hasMark = !isBesideData(place);
  if (hasMark) mkdirSync(join(directory, markName), { recursive: true });
  writeRecord(place, { needs: hasMark ? 'mark' : 'nothing', isOnOtherDisk: isOnOtherDisk(directory) });
}

/** Records that a directory was used before, so that it counts as gone while it has neither a mark nor a backup. */
export function expectBackupDirectory(place: BackupDirectory): void {
  writeRecord(place, { needs: 'mark-or-backup', isOnOtherDisk: false });
}

/** Returns a message with the remedy if the directory has been used, and is gone. */
export function goneDirectoryProblem(place: BackupDirectory): string | undefined {
  const directory = resolve(place.directory);
  const record = readRecord(place);
  if (record?.directory !== directory || isPresent(record)) return undefined;
  return `the backup directory ${directory} is gone. Mount its disk. To start again with a new disk or directory, run: rm ${shellWord(recordPath(place))}`;
}

function isPresent(record: DirectoryRecord): boolean {
  const { directory, needs } = record;
  if (needs === 'nothing') return true;
  if (!existsSync(directory) || (record.isOnOtherDisk && !isOnOtherDisk(directory))) return false;
  if (existsSync(join(directory, markName))) return true;
  return needs === 'mark-or-backup' && readdirSync(directory).some((name) => name.endsWith('.backup'));
}

/** The default directory cannot go away without the data, unless it is a link or a mount point. */
function isBesideData({ directory, dataDirectory }: BackupDirectory): boolean {
  const real = realpathSync(directory);
  const usual = join(realpathSync(dirname(dataDirectory)), 'backups');
  return real === usual && !readMountTable().some(({ path }) => path === real);
}

function isOnOtherDisk(directory: string): boolean {
  return statSync(directory).dev !== statSync('/').dev;
}

/** A damaged record counts as missing, because the next backup writes it again. */
function readRecord(place: BackupDirectory): DirectoryRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(recordPath(place), 'utf8')) as DirectoryRecord | null;
    return record?.version === 1 ? record : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function writeRecord(place: BackupDirectory, facts: Pick<DirectoryRecord, 'needs' | 'isOnOtherDisk'>): void {
  const text = JSON.stringify({ version: 1, directory: resolve(place.directory), ...facts });
  mkdirSync(place.dataDirectory, { recursive: true, mode: 0o700 });
  // Backups to another disk must go on while that of the data is full.
  if (text !== JSON.stringify(readRecord(place))) writeFileAtomicallySync(recordPath(place), text);
}

function recordPath({ dataDirectory }: BackupDirectory): string {
  return join(dataDirectory, directoryRecordName);
}
