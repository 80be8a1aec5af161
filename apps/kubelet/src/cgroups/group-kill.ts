import { readFileSync, writeFileSync } from 'node:fs';
import { fromCgroupParent } from './cgroup-paths.ts';
import { isProcessGone } from './cgroup-usage.ts';
import { cgroupFolder, isCgroupV2 } from './cgroupfs.ts';

/**
 * Makes the kernel kill all processes of a container if it kills one for lack of memory. Only cgroup v2 can do this.
 * Docker has no setting for it, and systemd resets the file whenever it applies the settings of the container again.
 */
export function enableGroupKill(containerFolder: string): void {
  writeFileSync(`${containerFolder}/memory.oom.group`, '1');
}

/** Returns the number of processes below a cgroup that were killed for lack of memory. Only cgroup v2 counts them. */
export function readOomKills(cgroupParent: string, root = ''): number | undefined {
  if (!isCgroupV2(root)) return undefined;
  try {
    const events = readFileSync(
      `${cgroupFolder(fromCgroupParent(cgroupParent), 'memory', root)}/memory.events`,
      'utf8',
    );
    return Number(/^oom_kill (\d+)$/m.exec(events)?.[1] ?? 0);
  } catch (error) {
    if (isProcessGone(error)) return undefined;
    throw error;
  }
}
