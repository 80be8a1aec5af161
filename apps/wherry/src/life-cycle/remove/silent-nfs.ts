import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pause } from '@wherry/basics';
import { type MountEntry, readMountTable } from '@wherry/host';
import { realPathOf } from '../../host/files/mounts.ts';
import type { ClusterPaths } from '../../host/paths.ts';

const answerTimeoutMs = 15_000;
const cancelIntervalMs = 200;
/** With these flags, umount does not access the mounted files. */
const detachFlags = ['--lazy', '--no-canonicalize', '--internal-only', '--'];

/**
 * Runs work that ends containers, and meanwhile cancels the requests to NFS servers that are away. A process with open
 * files could not be killed otherwise. Its unwritten data is lost.
 */
export async function cancellingSilentNfs<T>(paths: ClusterPaths, work: () => Promise<T>): Promise<T> {
  const done = new AbortController();
  const byDevice = Map.groupBy(findNfsVolumes(paths), ({ device }) => device);
  const silent = (await Promise.all([...byDevice.values()].map(findSilentPath))).filter((path) => path !== undefined);
  const cancelling = Promise.all(silent.map((path) => keepCancelling(path, done.signal)));
  const [result] = await Promise.all([work().finally(() => done.abort()), cancelling]);
  return result;
}

/** Unmounts the NFS volumes of the kubelet, which works without their servers. */
export async function detachNfsVolumes(paths: ClusterPaths): Promise<void> {
  for (const { path } of findNfsVolumes(paths)) await endsInTime('umount', [...detachFlags, path]);
  // umount can hang after it has removed the mount, so the table of mounts decides.
  const [left] = findNfsVolumes(paths);
  if (left !== undefined)
    throw new Error(`${left.path} cannot be unmounted; start its NFS server and run the command again`);
}

/** Returns the outermost mounts first. They take the inner ones with them, whose paths only the server could resolve. */
function findNfsVolumes({ kubeletRoot }: ClusterPaths): MountEntry[] {
  const folders = ['pods', 'plugins'].flatMap((name) => realPathOf(`${kubeletRoot}/${name}`) ?? []);
  return readMountTable()
    .filter(({ type, path }) => /^nfs4?$/.test(type) && folders.some((folder) => path.startsWith(`${folder}/`)))
    .reverse();
}

async function findSilentPath(mounts: readonly MountEntry[]): Promise<string | undefined> {
  const { device, path } = mounts[0]!;
  // The owner's own mounts of the same export would lose their requests too.
  if (readMountTable().filter((one) => one.device === device).length > mounts.length) return undefined;
  return (await endsInTime('stat', ['-f', '--', path])) ? undefined : path;
}

async function keepCancelling(path: string, signal: AbortSignal): Promise<void> {
  // --force cancels only the pending requests. It can be repeated, because it unmounts a copy in another namespace.
  while (!signal.aborted) {
    await endsInTime('unshare', ['--mount', 'umount', '--force', ...detachFlags, path]);
    await pause(cancelIntervalMs, signal);
  }
}

/** Unlike runProgram(), this returns at the timeout even if the kernel does not let the process end. */
async function endsInTime(program: string, args: readonly string[]): Promise<boolean> {
  const child = spawn(program, args, { stdio: 'ignore' });
  const signal = AbortSignal.timeout(answerTimeoutMs);
  try {
    await once(child, 'exit', { signal });
    return true;
  } catch (error) {
    if (!signal.aborted) throw error;
    child.kill('SIGKILL');
    child.unref();
    return false;
  }
}
