import { existsSync } from 'node:fs';
import { readdir, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pod } from '@wherry/api';
import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import { runProgram } from '@wherry/basics';
import { cpuQuota } from '../pod/settings/resource-settings.ts';

export type CgroupDriver = 'cgroupfs' | 'systemd';

const root = '/sys/fs/cgroup';

/**
 * Resource limits of a pod as a whole. Runtimes limit only single containers, so the kubelet sets these limits on the
 * parent cgroup of the pod's containers.
 */
export interface PodLimits {
  readonly cpuQuotaUs?: number;
  readonly memoryBytes?: number;
}

export function podCgroupLimits(pod: Pod): PodLimits {
  const { cpu, memory } = pod.spec.resources?.limits ?? {};
  return {
    ...(cpu === undefined ? {} : { cpuQuotaUs: cpuQuota(quantityMilliValue(cpu)) }),
    ...(memory === undefined ? {} : { memoryBytes: quantityValue(memory) }),
  };
}

export function hasPodLimits(pod: Pod): boolean {
  return Object.keys(podCgroupLimits(pod)).length > 0;
}

/**
 * Returns the parent cgroup for the containers of a pod. The name is upstream's, in the format of the cgroup driver.
 */
export function podCgroupParent(pod: Pod, driver: CgroupDriver): string {
  const uid = pod.metadata.uid ?? '';
  return driver === 'systemd' ? `kubepods-pod${uid.replaceAll('-', '_')}.slice` : `/kubepods/pod${uid}`;
}

/**
 * Sets the limits of a pod as a whole. The sandbox must run, because the cgroup is created together with the first
 * container.
 */
export async function setPodCgroupLimits(pod: Pod, driver: CgroupDriver): Promise<void> {
  const limits = podCgroupLimits(pod);
  const parent = podCgroupParent(pod, driver);
  if (driver === 'systemd') {
    await runProgram('systemctl', ['set-property', '--runtime', parent, ...systemdProperties(limits)]);
    return;
  }
  const isV2 = existsSync(`${root}/cgroup.controllers`);
  for (const [file, value] of cgroupLimitFiles(limits, isV2)) {
    const [controller = '', name = ''] = file.split('/');
    await writeFile(join(root, controller, parent, name), value);
  }
}

/** Removes the cgroup of a pod after its containers were removed. Does nothing if it does not exist. */
export async function removePodCgroup(pod: Pod, driver: CgroupDriver): Promise<void> {
  const parent = podCgroupParent(pod, driver);
  if (driver === 'systemd') {
    await runProgram('systemctl', ['stop', parent]);
    await runProgram('systemctl', ['revert', parent]);
    return;
  }
  // cgroup v1 has one directory for each controller. In v2, the pod's cgroup is directly below the root.
  for (const hierarchy of ['', ...(await readdir(root))]) {
    await rmdir(join(root, hierarchy, parent)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error;
    });
  }
}

/** Returns the files to write, as CONTROLLER/NAME, and their values. For cgroup v2, CONTROLLER is empty. */
export function cgroupLimitFiles({ cpuQuotaUs, memoryBytes }: PodLimits, isV2: boolean): [string, string][] {
  const files: [string, string][] = [];
  if (memoryBytes !== undefined) {
    files.push([isV2 ? '/memory.max' : 'memory/memory.limit_in_bytes', String(memoryBytes)]);
  }
  if (cpuQuotaUs !== undefined) {
    files.push(isV2 ? ['/cpu.max', `${cpuQuotaUs} 100000`] : ['cpu/cpu.cfs_quota_us', String(cpuQuotaUs)]);
  }
  return files;
}

/** Returns the properties of the pod's systemd slice that set its limits. */
export function systemdProperties({ cpuQuotaUs, memoryBytes }: PodLimits): string[] {
  return [
    ...(memoryBytes === undefined ? [] : [`MemoryMax=${memoryBytes}`]),
    ...(cpuQuotaUs === undefined ? [] : [`CPUQuota=${cpuQuotaUs / 1000}%`]),
  ];
}
