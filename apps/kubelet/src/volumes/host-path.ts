import { existsSync } from 'node:fs';
import { mkdir, open, stat, chmod, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type Volume, volumeAnnotations, localPath } from '@wherry/api';
import { flushFolder, ignoreMissing } from '@wherry/basics';
import { applySizeLimit } from './disk/size-limit.ts';
import { VolumeError } from './disk/volume-error.ts';
import type { VolumePlugin } from './volume-plugin.ts';

export const hostPathPlugin: VolumePlugin<NonNullable<Volume['hostPath']>> = {
  name: 'host-path',
  sourceOf: (volume, claimed) => (claimed?.spec ?? volume).hostPath,
  async setUp({ path, type }, { claimed, records }) {
    const { name = '', annotations = {} } = claimed?.metadata ?? {};
    if (annotations[volumeAnnotations.provisionedBy] === localPath.provisioner)
      await prepareProvisionedDirectory(
        path,
        annotations[localPath.usedAnnotation] === 'true' || (await records.has(name)),
      );
    else await prepareHostPath(path, type);
    if (claimed === undefined) return path;
    // The record marks the volume as used. Until then, its owner can still mount a disk with quotas over the folder.
    await applySizeLimit(path, claimed);
    await records.write(claimed, path);
    return path;
  },
};

/**
 * Checks the path of a hostPath volume, and creates it if its type requires this.
 * @throws {VolumeError} with upstream's message
 */
export async function prepareHostPath(path: string, type: string | undefined): Promise<void> {
  const wanted = type ?? '';
  if (wanted === '') return;
  const found = await stat(path).catch(ignoreMissing);
  if (found === undefined && wanted === 'DirectoryOrCreate')
    return void (await mkdir(path, { recursive: true, mode: 0o755 }));
  if (found === undefined && wanted === 'FileOrCreate') return (await open(path, 'a', 0o644)).close();
  const expected = expectedType(wanted, found);
  if (expected !== undefined) throw new VolumeError(`hostPath type check failed: ${path} is not ${expected}`);
}

/**
 * Creates the directory of a hostPath without a type if nothing has this path, as upstream's container runtimes do.
 * Call this only before a container starts: the path of a running pod can be a socket that is missing for a moment.
 */
export async function createMissingHostPath(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o755 }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
}

/** Creates the directory of a new volume. A used one gets none, because its pods would start without their data. */
export async function prepareProvisionedDirectory(path: string, isUsed: boolean): Promise<void> {
  if (existsSync(path)) return prepareHostPath(path, 'Directory');
  if (!isUsed) return createSharedDirectory(path);
  throw new VolumeError(
    `path "${path}" does not exist, but the volume was in use: mount its disk or restore the directory, or delete the claim and the pod to get an empty volume. "wherry volume list" shows whether another node has the data`,
  );
}

/**
 * Creates a directory to which every user in a container can write. Other users of this host cannot access it, because
 * its parent directory is accessible only to root.
 */
async function createSharedDirectory(path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  // The directory is renamed at the end. Otherwise, if the kubelet were killed before chmod, the directory would keep
  // the wrong mode.
  const temporary = `${path}.new`;
  await mkdir(temporary, { recursive: true });
  await chmod(temporary, 0o777);
  await rename(temporary, path);
  // The volume counts as used from now on, so a directory that a power cut takes would not be created again.
  await flushFolder(dirname(path));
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
