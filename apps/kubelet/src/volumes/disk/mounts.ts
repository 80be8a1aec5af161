import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ignoreMissing, runProgram } from '@wherry/basics';
import { parseMountTable, supportsTmpfsNoswap } from '@wherry/host';
import { hasSeLinux } from './selinux-labels.ts';
import { VolumeError } from './volume-error.ts';

/** Returns the mount points at or below a directory, deepest first. */
export async function mountsBelow(dir: string): Promise<string[]> {
  // The kernel lists paths without symbolic links. The directory itself is not resolved, because that would block if it
  // is on an NFS server that does not respond.
  const parent = (await realpath(dirname(dir)).catch(ignoreMissing)) ?? dirname(dir);
  const real = join(parent, basename(dir));
  const table = await readFile('/proc/self/mountinfo', 'utf8');
  return parseMountTable(table)
    .map(({ path }) => path)
    .filter((point) => point === real || point.startsWith(`${real}/`))
    .map((point) => `${dir}${point.slice(real.length)}`);
}

export async function isMounted(dir: string): Promise<boolean> {
  return (await mountsBelow(dir)).includes(dir);
}

export interface Mount {
  /** Options of the program mount. A user's text may only be the value of an option, such as the word after -o. */
  readonly flags: readonly string[];
  readonly source: string;
  readonly dir: string;
  /** Directory to which relative paths in the options refer. */
  readonly cwd?: string;
  readonly timeoutMs?: number;
}

/**
 * Runs the program mount, and verifies the result. Without the mount, a pod would write to the node's own disk.
 * @throws {ProgramError} if the program fails
 * @throws {VolumeError} if the source looks like an option, or if nothing is mounted afterwards
 */
export async function mount({ flags, source, dir, ...options }: Mount): Promise<void> {
  // `--` is not enough, because mount passes the source on to programs such as mount.nfs without it.
  if (source.startsWith('-')) throw new VolumeError(`invalid source of a mount: ${JSON.stringify(source)}`);
  await runProgram('mount', [...flags, '--', source, dir], options);
  if (!(await isMounted(dir))) throw new VolumeError(`mount succeeded, but nothing is mounted at ${dir}`);
}

let noswapSupport: Promise<boolean> | undefined;

/** Reports whether volumes in memory stay out of the swap space. The first call tests this below a directory. */
export function canPreventSwapping(parent: string): Promise<boolean> {
  noswapSupport ??= supportsTmpfsNoswap(parent).catch((error: unknown) => {
    noswapSupport = undefined;
    throw error;
  });
  return noswapSupport;
}

/**
 * Mounts a tmpfs, unless the directory is a mount point already. Returns whether this call mounted it. The directory
 * can exist without the mount, because a reboot removes only the mount.
 * @param sizeBytes maximum size; 0 for no limit
 */
export async function mountTmpfs(dir: string, sizeBytes: number): Promise<boolean> {
  if (await isMounted(dir)) return false;
  const size = sizeBytes > 0 ? ['-o', `size=${sizeBytes}`] : [];
  const noswap = (await canPreventSwapping(dirname(dir))) ? ['-o', 'noswap'] : [];
  // The mount keeps the label of its directory, because the runtime may be unable to relabel the default type.
  const label = hasSeLinux() ? ['-o', 'rootcontext=@target'] : [];
  await mount({ flags: ['-t', 'tmpfs', ...size, ...noswap, ...label], source: 'tmpfs', dir });
  return true;
}

/** Unmounts a directory, with force if necessary, because a normal umount blocks if an NFS server does not respond. */
export async function unmount(dir: string): Promise<void> {
  await runProgram('umount', ['--', dir]).catch(() => runProgram('umount', ['-f', '--', dir]));
}
