// Other processes measure the folders. A call to a disk or server that hangs would take one of Node's few threads.
import { ProgramError, runProgram } from '@wherry/basics';
import type { VolumeUsage } from '../volumes/volume-plugin.ts';

export interface FolderSpace {
  /** The number by which the kernel identifies the type of the file system. */
  readonly filesystemType: string;
  /** The space that the folder can use: its disk, or its project quota. */
  readonly filesystem: VolumeUsage['filesystem'];
  /** The free space of the disk, whatever the quota is. */
  readonly freeBytes: number;
}

const env = { LC_ALL: 'C' };
const countTimeoutMs = 1_800_000;
const maxOutputBytes = 8 * 2 ** 20;

/** Reads the size and the free space of a folder's file system. */
export async function readFolderSpace(path: string, signal: AbortSignal): Promise<FolderSpace | 'missing'> {
  const args = ['--file-system', '--format=%t %i %S %b %a %c %d', '--', path, `${path}/..`];
  try {
    return parseFolderSpace(await runProgram('stat', args, { env, signal }));
  } catch (error) {
    if (error instanceof ProgramError && error.errorOutput.endsWith(': No such file or directory')) return 'missing';
    throw error;
  }
}

/** Parses the lines about a folder and its parent. A folder with a project quota reports it in place of the disk. */
export function parseFolderSpace(output: string): FolderSpace {
  const [ownLine = '', parentLine = ''] = output.split('\n');
  const own = parseLine(ownLine);
  const parent = parseLine(parentLine);
  const disk = own.type === parent.type && own.id === parent.id ? parent : own;
  const freeBytes = disk.filesystem.availableBytes;
  const availableBytes = Math.min(own.filesystem.availableBytes, freeBytes);
  return { filesystemType: own.type, filesystem: { ...own.filesystem, availableBytes }, freeBytes };
}

/**
 * Returns the disk space of the files below a folder. Holes, the targets of symbolic links and other file systems do
 * not count. A file with several hard links counts once.
 */
export async function countFolderBytes(path: string, signal: AbortSignal): Promise<number> {
  const args = ['-n', '10', 'du', '--summarize', '--one-file-system', '--block-size=1', '--', `${path}/`];
  const options = { env, signal, maxOutputBytes, timeoutMs: countTimeoutMs };
  const output = await runProgram('nice', args, options).catch((error: unknown) => {
    if (error instanceof ProgramError && hasOnlyMissedDeletedFiles(error)) return error.output;
    throw error;
  });
  return Number.parseInt(output, 10);
}

/** After any other error, such as a folder that an NFS server does not let root read, the sum would be too low. */
function hasOnlyMissedDeletedFiles({ output, errorOutput }: ProgramError): boolean {
  const isDeleted = (line: string): boolean => /: (No such file or directory|Stale file handle)$/.test(line);
  return output !== '' && errorOutput.split('\n').every(isDeleted);
}

function parseLine(line: string): { type: string; id: string; filesystem: FolderSpace['filesystem'] } {
  const [type = '', id = '', ...numbers] = line.split(' ');
  const [blockBytes = 0, blocks = 0, availableBlocks = 0, inodes = 0, inodesFree = 0] = numbers.map(Number);
  const capacityBytes = blocks * blockBytes;
  return { type, id, filesystem: { capacityBytes, availableBytes: availableBlocks * blockBytes, inodes, inodesFree } };
}
