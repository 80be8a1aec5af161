import { constants } from 'node:fs';
import {
  chmod,
  chown,
  lstat,
  mkdir,
  open,
  realpath,
  rmdir,
  stat,
  unlink,
  writeFile,
  type FileHandle,
} from 'node:fs/promises';
import { constants as system } from 'node:os';
import { dirname } from 'node:path';
import { ignoreMissing } from '@wherry/basics';
import { pathOnly } from '../../files.ts';
import { isMounted, mount, unmount } from './mounts.ts';
import { VolumeError } from './volume-error.ts';

export interface SubPathOptions {
  /** Whether to create missing directories. They get the mode and the group of the volume's root directory. */
  readonly create: boolean;
}

/**
 * Mounts a subPath of a volume at `mountPoint`, which is outside of the volume, and returns `mountPoint`. A container
 * could replace a directory in its volume with a symbolic link between the check and the mount (CVE-2017-1002101,
 * CVE-2021-25741). To prevent this, each component of the path is opened without following links, and the open file is
 * mounted instead of its path.
 */
export async function bindSubPath(
  volume: string,
  subPath: string,
  mountPoint: string,
  { create }: SubPathOptions = { create: true },
): Promise<string> {
  checkSubPath(subPath);
  const root = await realpath(volume);
  const inside = await resolveInside(root, subPath);
  await using handle = await openWithoutLinks(root, inside, create);
  const target = await handle.stat();
  if (await isMounted(mountPoint)) {
    const bound = await stat(mountPoint).catch(ignoreStale);
    if (bound?.dev === target.dev && bound.ino === target.ino) return mountPoint;
    // The file was replaced since the container last started, for example by a new version of a ConfigMap.
    await unmount(mountPoint);
  }
  await prepareMountPoint(mountPoint, target.isDirectory());
  await mount({
    flags: ['--no-canonicalize', '--bind'],
    source: `/proc/${process.pid}/fd/${handle.fd}`,
    dir: mountPoint,
  });
  return mountPoint;
}

/** @throws {VolumeError} if the path is absolute or contains `..` */
export function checkSubPath(subPath: string): void {
  if (subPath.startsWith('/') || subPath.split('/').includes('..')) {
    throw new VolumeError(`subPath must be a relative path within the volume: ${subPath}`);
  }
}

/** Creates the directory or the empty file on which the subPath is mounted. */
async function prepareMountPoint(mountPoint: string, forDirectory: boolean): Promise<void> {
  const found = await lstat(mountPoint).catch(ignoreMissing);
  if (found !== undefined && found.isDirectory() !== forDirectory) await (forDirectory ? unlink : rmdir)(mountPoint);
  if (forDirectory) {
    await mkdir(mountPoint, { recursive: true });
    return;
  }
  await mkdir(dirname(mountPoint), { recursive: true });
  await writeFile(mountPoint, '', { flag: 'a' });
}

/**
 * Resolves symbolic links in a subPath, and returns the components of the real path. The links must not lead out of the
 * volume. If the path does not exist yet, it is returned unchanged.
 */
async function resolveInside(root: string, subPath: string): Promise<string[]> {
  const full = `${root}/${subPath}`;
  const real = (await realpath(full).catch(ignoreMissing)) ?? full;
  if (real !== root && !real.startsWith(`${root}/`)) {
    throw new VolumeError(`subpath "${subPath}" not within volume path "${root}"`);
  }
  return real
    .slice(root.length)
    .split('/')
    .filter((part) => part !== '' && part !== '.');
}

async function openWithoutLinks(root: string, parts: readonly string[], create: boolean): Promise<FileHandle> {
  const flags = pathOnly | constants.O_NOFOLLOW;
  let current = await open(root, flags);
  const { mode, gid } = await current.stat();
  for (const part of parts) {
    const name = `/proc/self/fd/${current.fd}/${part}`;
    try {
      const isMissing = (await lstat(name).catch(ignoreMissing)) === undefined;
      if (isMissing && !create) throw new Error(`subPath "${parts.join('/')}" does not exist in the volume`);
      if (isMissing) await mkdir(name, { mode: 0o750 }).catch(ignoreExisting);
      const next = await open(name, flags);
      await current.close();
      current = next;
      const found = await current.stat();
      if (found.isSymbolicLink()) throw new VolumeError(`unexpected symlink found at ${part}`);
      // New directories get the permissions of the volume, so that containers without root privileges can write to
      // them.
      if (isMissing && found.isDirectory()) await setPermissions(`/proc/self/fd/${current.fd}`, mode & 0o7777, gid);
    } catch (error) {
      await current.close();
      throw error;
    }
  }
  return current;
}

/** Pods that share a volume can create the same directory at the same time. */
function ignoreExisting(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EEXIST') throw error;
}

/** Sets the group and the mode of a directory. The group comes first, because changing it clears the setgid bit. */
async function setPermissions(directory: string, mode: number, group: number): Promise<void> {
  if ((await stat(directory)).gid !== group) await chown(directory, 0, group);
  await chmod(directory, mode);
}

/** A mount gives these errors when the server of its network filesystem or of FUSE has lost it. */
function ignoreStale(error: NodeJS.ErrnoException): undefined {
  // Node has no name for ESTALE in `code`.
  const { ESTALE, ENOTCONN, EIO } = system.errno;
  if (![ESTALE, ENOTCONN, EIO].includes(-(error.errno ?? 0))) throw error;
}
