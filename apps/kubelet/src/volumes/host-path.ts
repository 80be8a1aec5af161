import { mkdir, open, stat } from 'node:fs/promises';
import { VolumeError } from './volume-files.ts';

/**
 * Checks the path of a hostPath volume, and creates it if its type requires this.
 * @throws {VolumeError} with upstream's message
 */
export async function prepareHostPath(path: string, type: string | undefined): Promise<void> {
  const wanted = type ?? '';
  if (wanted === '') return;
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
  if (found === undefined && wanted === 'DirectoryOrCreate')
    return void (await mkdir(path, { recursive: true, mode: 0o755 }));
  if (found === undefined && wanted === 'FileOrCreate') return (await open(path, 'a', 0o644)).close();
  const expected = expectedType(wanted, found);
  if (expected !== undefined) throw new VolumeError(`hostPath type check failed: ${path} is not ${expected}`);
}

/**
 * Creates the directory of a hostPath without a type if nothing has this path, as upstream's container runtimes do. Call
 * this only before a container starts: the path of a running pod can be a socket that is missing for a moment.
 */
export async function createMissingHostPath(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o755 }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
}

type Found = Awaited<ReturnType<typeof stat>> | undefined;

function expectedType(type: string, found: Found): string | undefined {
  switch (type) {
    case 'Directory':
    case 'DirectoryOrCreate':
      return found?.isDirectory() ? undefined : 'a directory';
    case 'File':
    case 'FileOrCreate':
      return found?.isFile() ? undefined : 'a file';
    case 'Socket':
      return found?.isSocket() ? undefined : 'a socket file';
    case 'CharDevice':
      return found?.isCharacterDevice() ? undefined : 'a character device';
    case 'BlockDevice':
      return found?.isBlockDevice() ? undefined : 'a block device';
    default:
      return `of a known type: ${type}`;
  }
}
