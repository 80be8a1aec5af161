import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type MountEntry, readMountTable } from '@wherry/basics';
import { unlessFailing } from '../../host/expected-errors.ts';
import { realPathOf } from '../../host/files/mounts.ts';
import type { ClusterPaths } from '../../host/paths.ts';

const nfsType = /^nfs4?$/;
const answerTimeoutMs = 15_000;
const unmountTimeoutMs = 5_000;

/** Returns the NFS mounts of the kubelet, the outermost first. */
export function findNfsVolumes({ kubeletRoot }: ClusterPaths): MountEntry[] {
  const folders = ['pods', 'plugins'].flatMap((name) => realPathOf(`${kubeletRoot}/${name}`) ?? []);
  return readMountTable()
    .filter(({ type, path }) => nfsType.test(type) && folders.some((folder) => path.startsWith(`${folder}/`)))
    .reverse();
}

/**
 * Unmounts the volumes whose server is away or refuses them. Call it before containers are removed, because a process
 * with unwritten data cannot be killed until its requests are cancelled. That data is lost.
 */
export async function detachSilentNfs(volumes: readonly MountEntry[]): Promise<string> {
  // All mounts of a server share one connection, under whichever name. The owner's own must keep working.
  const mayCancel = readMountTable().every((one) => !nfsType.test(one.type) || volumes.some(({ id }) => id === one.id));
  const byDevice = Map.groupBy(volumes, ({ device }) => device);
  const counts = await Promise.all([...byDevice].map(([device, mounts]) => detachIfSilent(device, mounts, mayCancel)));
  const count = counts.reduce((sum, one) => sum + one, 0);
  return count === 0 ? 'their servers answer' : `${count} unmounted without their server`;
}

async function detachIfSilent(device: string, mounts: readonly MountEntry[], mayCancel: boolean): Promise<number> {
  const outcome = await runWithin(answerTimeoutMs, 'stat', ['-f', '--', ...mounts.map(({ path }) => path)]);
  if (outcome === 'succeeded') return 0;
  const cancels = outcome === 'hangs' && mayCancel;
  // Linux has this file since 6.5. It also fails later requests, while --force fails only the pending ones.
  if (cancels) unlessFailing(['ENOENT'], () => writeFileSync(`/sys/fs/nfs/${device}/shutdown`, '1', { flag: 'r+' }));
  const flags = ['--lazy', '--no-canonicalize', '--internal-only', ...(cancels ? ['--force'] : [])];
  for (const { id, path } of mounts) {
    await runWithin(unmountTimeoutMs, 'umount', [...flags, '--', path]);
    // umount can hang after it has removed the mount, so the table of mounts decides.
    if (readMountTable().some((one) => one.id === id && one.path === path))
      throw new Error(`${path} cannot be unmounted; start its NFS server and run the command again`);
  }
  return mounts.length;
}

/** Unlike runProgram(), this returns at the timeout even if the kernel does not let the process end. */
async function runWithin(
  timeoutMs: number,
  program: string,
  args: string[],
): Promise<'succeeded' | 'failed' | 'hangs'> {
  const child = spawn(program, args, { stdio: 'ignore' });
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    await once(child, 'exit', { signal });
    return child.exitCode === 0 ? 'succeeded' : 'failed';
  } catch (error) {
    if (!signal.aborted) throw error;
    child.kill('SIGKILL');
    child.unref();
    return 'hangs';
  }
}
