import { existsSync } from 'node:fs';
import { access, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cpuPeriodUs } from '../pod/settings/resource-settings.ts';
import { type CgroupSettings, cpuWeight } from './cgroup-settings.ts';

const controllers = ['cpu', 'memory', 'pids'];
/** The kernel refuses a higher limit for processes. */
const maxPids = 4_194_304;

/** @param root the folder that contains /sys, here and in the other functions */
export function isCgroupV2(root: string): boolean {
  return existsSync(`${root}/sys/fs/cgroup/cgroup.controllers`);
}

/** Returns the folder of a cgroup in the hierarchy that has a controller. */
export function cgroupFolder(path: string, controller: string, root: string): string {
  return join(`${root}/sys/fs/cgroup`, isCgroupV2(root) ? '' : controller, path);
}

/** Creates a cgroup and its ancestors, if they are missing. */
export async function createCgroup(path: string, root: string): Promise<void> {
  if (!isCgroupV2(root)) {
    for (const controller of controllers) {
      // If the controller is not mounted, mkdir would create ordinary folders.
      await access(cgroupFolder('cgroup.procs', controller, root));
      await mkdir(cgroupFolder(path, controller, root), { recursive: true });
    }
    return;
  }
  let folder = `${root}/sys/fs/cgroup`;
  for (const name of path.split('/').filter(Boolean)) {
    // A cgroup has only the controllers that its parent passes on.
    await writeFile(join(folder, 'cgroup.subtree_control'), controllers.map((one) => `+${one}`).join(' '));
    folder = join(folder, name);
    await mkdir(folder, { recursive: true });
  }
}

export async function writeCgroupFiles(path: string, settings: CgroupSettings, root: string): Promise<void> {
  const { cpuShares, cpuQuotaUs, memoryBytes, pids = Infinity } = settings;
  const files = isCgroupV2(root)
    ? {
        'cpu.weight': cpuWeight(cpuShares),
        'cpu.max': `${cpuQuotaUs ?? 'max'} ${cpuPeriodUs}`,
        'memory.max': memoryBytes ?? 'max',
      }
    : { 'cpu.shares': cpuShares, 'cpu.cfs_quota_us': cpuQuotaUs ?? -1, 'memory.limit_in_bytes': memoryBytes ?? -1 };
  for (const [name, value] of Object.entries({ ...files, 'pids.max': pids > maxPids ? 'max' : pids })) {
    const [controller = ''] = name.split('.');
    const file = join(cgroupFolder(path, controller, root), name);
    await writeFile(file, String(value)).catch((error: Error) => {
      throw new Error(`failed to write "${value}" to ${file}: ${error.message}`, { cause: error });
    });
  }
}
