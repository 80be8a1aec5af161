import { mkdir, readdir } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import type { Volume } from '@wherry/api';
import { ignoreMissing } from '@wherry/basics';
import { isMounted, mountsBelow } from '../disk/mounts.ts';
import { VolumeError } from '../disk/volume-error.ts';
import { outputOf, runOnNfs } from './run-on-nfs.ts';

export type NfsSource = NonNullable<Volume['nfs']>;

/** The options that keep umount from accessing the mounted files. */
export const detachFlags = ['--lazy', '--no-canonicalize', '--internal-only'] as const;

const mountTimeoutMs = 30_000;
const unmountTimeoutMs = 30_000;

/**
 * Mounts a directory of an NFS server at `dir`, unless it is a mount point already. This needs the program mount.nfs
 * on the host.
 * @throws {VolumeError} with upstream's message
 */
export async function mountNfs(
  { server, path, readOnly }: NfsSource,
  dir: string,
  mountOptions: readonly string[],
): Promise<void> {
  const source = `${hostOf(server)}:${path}`;
  if (await isMounted(dir)) return;
  await mkdir(dir, { recursive: true, mode: 0o750 });
  const options = [...(readOnly === true ? ['ro'] : []), ...mountOptions];
  const flags = ['-t', 'nfs', ...(options.length === 0 ? [] : ['-o', options.join(',')])];
  const { exitCode, errors } = await runOnNfs('mount', [...flags, '--', source, dir], { timeoutMs: mountTimeoutMs });
  // Without the mount, a pod would write to the node's own disk.
  if (await isMounted(dir)) return;
  await removeMountPoint(dir);
  if (exitCode === 0) throw new VolumeError(`mount succeeded, but nothing is mounted at ${dir}`);
  const status = exitCode === null ? 'signal: killed' : `exit status ${exitCode}`;
  const command = `Mounting command: mount\nMounting arguments: ${[...flags, source, dir].join(' ')}`;
  throw new VolumeError(`mount failed: ${status}\n${command}\nOutput: ${errors}\n`);
}

/**
 * Unmounts everything at or below a directory, which works without the server. It uses no force, because that would
 * fail the pending writes of all other pods with the same export.
 */
export async function detachBelow(dir: string): Promise<void> {
  // The outermost mount takes the inner ones with it. Only the server could resolve their paths.
  for (const point of (await mountsBelow(dir)).reverse()) {
    if (!(await mountsBelow(dir)).includes(point)) continue;
    const before = (await mountsBelow(point)).length;
    const { errors } = await runOnNfs('umount', [...detachFlags, '--', point], { timeoutMs: unmountTimeoutMs });
    // umount can hang after it has removed the mount, so the table of mounts decides.
    if ((await mountsBelow(point)).length >= before && before > 0)
      throw new VolumeError(`${point} is still mounted: ${errors}`);
  }
}

/** Unmounts a directory and removes it. This is never recursive, so it cannot delete files on the server. */
export async function removeMountPoint(dir: string): Promise<void> {
  await detachBelow(dir);
  // This can end the last copy of the mount in another mount namespace, which waits for the server.
  outputOf(await runOnNfs('rmdir', ['--', dir], { timeoutMs: unmountTimeoutMs }), 'cannot remove a mount point');
}

/** Returns the paths in a local folder of mount points, without accessing them. */
export async function mountPointsIn(folder: string): Promise<string[]> {
  const names = (await readdir(folder).catch(ignoreMissing)) ?? [];
  return names.map((name) => join(folder, name));
}

/**
 * Returns the server in the form that mount requires, with brackets around an IPv6 address.
 * @throws {VolumeError} unless the server is a host name or an IP address; the API accepts any text
 */
function hostOf(server: string): string {
  const address = server.replace(/^\[(.*)\]$/s, '$1');
  if (isIPv6(address)) return `[${address}]`;
  if (/^\w[\w.-]*$/.test(server)) return server;
  throw new VolumeError(`the NFS server must be a host name or an IP address: ${JSON.stringify(server)}`);
}
