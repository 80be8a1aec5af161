import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { numberAfter, parseCgroupPaths } from './cgroup-usage.ts';

/** The daemons' memory changes, and a reload of systemd removes the protection. */
export const protectionPeriodMs = 10_000;
/** The units in deploy/systemd name this slice. */
const slice = '/wherry.slice';
/** The daemons share about 50 MiB of Node's program file. The rest is for their growth during one period. */
const codeBytes = 80 * 2 ** 20;

/**
 * Keeps the code of the daemons in memory, if they run as units of systemd with cgroup v2.
 *
 * Before the kernel kills a pod for lack of memory, it drops all cached files, also those of running programs. The
 * daemons would wait for the disk until they lose their Leases. The kernel protects only a cgroup's memory as a whole,
 * so the amount must follow the memory that has no file.
 *
 * @param root the folder that contains /sys and /proc
 */
export function protectDaemons(root = ''): void {
  const own = parseCgroupPaths(readFileSync(`${root}/proc/self/cgroup`, 'utf8')).get('');
  if (own?.startsWith(`${slice}/`) !== true) return;
  const folder = `${root}/sys/fs/cgroup${slice}`;
  // A host with cgroup v1 can have a second hierarchy without controllers, in another folder.
  if (!existsSync(`${folder}/memory.stat`)) return;
  const stat = readFileSync(`${folder}/memory.stat`, 'utf8');
  const kinds = ['anon', 'kernel_stack', 'pagetables', 'slab_unreclaimable'];
  const withoutFileBytes = kinds.reduce((sum, kind) => sum + numberAfter(kind, stat), 0);
  writeFileSync(`${folder}/memory.min`, String(withoutFileBytes + codeBytes));
}
