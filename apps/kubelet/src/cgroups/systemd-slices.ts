import { mkdir, writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { runProgram } from '@wherry/basics';
import { cpuPeriodUs } from '../pod/settings/resource-settings.ts';
import { type CgroupSettings, cpuWeight } from './cgroup-settings.ts';
import { isCgroupV2 } from './cgroupfs.ts';

/** Starts slices and their ancestors. The slice of a pod needs no call, because it starts with its first container. */
export async function startSlices(paths: readonly string[]): Promise<void> {
  await runProgram('systemctl', ['start', ...paths.map((path) => basename(path))]);
}

/**
 * Keeps systemd from stopping a slice, and those below it, as soon as the host shuts down. That would end all
 * containers before the kubelet and the runtime can stop them. It must be called before the slices start.
 */
export async function keepSlicesDuringShutdown(path: string, root: string): Promise<void> {
  const name = basename(path, '.slice');
  // A drop-in for a name that ends with a dash applies to all units whose names begin with it.
  for (const unit of [`${name}.slice`, `${name}-.slice`]) {
    const folder = `${root}/run/systemd/system/${unit}.d`;
    await mkdir(folder, { recursive: true });
    await writeFile(`${folder}/wherry.conf`, '[Unit]\nDefaultDependencies=no\n');
  }
}

/**
 * Sets the weight and the limits of a running slice. systemd also enables the controllers for them. Values that were
 * written to the files of the cgroup would be lost at the next `systemctl daemon-reload`.
 */
export async function setSliceProperties(path: string, settings: CgroupSettings, root: string): Promise<void> {
  const { cpuShares, cpuQuotaUs, memoryBytes, pids } = settings;
  await runProgram('systemctl', [
    'set-property',
    '--runtime',
    basename(path),
    isCgroupV2(root) ? `CPUWeight=${cpuWeight(cpuShares)}` : `CPUShares=${cpuShares}`,
    // systemd stores whole percents. runc rounds the quota of a container up, and that of its pod must not be lower.
    `CPUQuota=${cpuQuotaUs === undefined ? '' : `${Math.ceil((100 * cpuQuotaUs) / cpuPeriodUs)}%`}`,
    `MemoryMax=${memoryBytes ?? 'infinity'}`,
    `TasksMax=${pids ?? 'infinity'}`,
  ]);
}
