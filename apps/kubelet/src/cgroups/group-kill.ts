import { writeFileSync } from 'node:fs';
import { cgroupPathsOf, type ContainerProcess, isProcessGone } from './cgroup-usage.ts';
import { isCgroupV2 } from './cgroupfs.ts';

/**
 * Makes the kernel kill all processes of a container if it kills one for lack of memory. Only cgroup v2 can do this.
 * Docker has no setting for it, and systemd resets the file whenever it applies the settings of the container again.
 */
export function enableGroupKill(container: ContainerProcess & { readonly id: string }, root: string): void {
  if (!isCgroupV2(root)) return;
  try {
    const names = (cgroupPathsOf(container, root).get('') ?? '').split('/');
    // The process may have moved to a cgroup below that of its container, or its id may belong to another one by now.
    const own = names.findIndex((name) => name.includes(container.id));
    if (own !== -1) writeFileSync(`${root}/sys/fs/cgroup${names.slice(0, own + 1).join('/')}/memory.oom.group`, '1');
  } catch (error) {
    if (!isProcessGone(error)) throw error;
  }
}
