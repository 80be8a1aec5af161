import { readFileSync, statSync } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';

export interface FilesystemUsage {
  /** Device number of the filesystem. Paths with the same number share their disk space. */
  readonly device: number;
  readonly capacityBytes: number;
  readonly availableBytes: number;
  readonly inodes: number;
  readonly inodesFree: number;
}

/** Error codes for paths that do not exist, and for mounts whose server or device is not available. */
const unavailableCodes = ['ENOENT', 'ESTALE', 'ENOTCONN', 'EIO'];

/**
 * Reads the usage of the filesystem that contains a path. Returns undefined if the path does not exist on this host,
 * for example because the runtime is in a virtual machine, or if its mount is broken.
 */
export async function readFilesystem(path: string): Promise<FilesystemUsage | undefined> {
  try {
    const [{ dev }, { blocks, bavail, bsize, files, ffree }] = await Promise.all([stat(path), statfs(path)]);
    return {
      device: dev,
      capacityBytes: blocks * bsize,
      availableBytes: bavail * bsize,
      inodes: files,
      inodesFree: ffree,
    };
  } catch (error) {
    if (unavailableCodes.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/**
 * Returns the device of the filesystem that contains a path, such as /dev/sda1. Returns undefined if the path does not
 * exist on this host.
 */
export function findFilesystemDevice(path: string): string | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return undefined;
  const table = readFileSync('/proc/self/mountinfo', 'utf8');
  return findMountSource(table, `${(found.dev >> 8) & 0xfff}:${(found.dev & 0xff) | ((found.dev >> 12) & 0xfff00)}`);
}

/**
 * Finds a device in /proc/self/mountinfo by its number, such as 8:1. Returns the source of its first mount, such as
 * /dev/sda1.
 */
export function findMountSource(table: string, number: string): string | undefined {
  const line = table.split('\n').find((candidate) => candidate.split(' ')[2] === number);
  return line?.split(' - ')[1]?.split(' ')[1];
}
