import { readFile, statfs, writeFile } from 'node:fs/promises';
import { arch, cpus, hostname, release } from 'node:os';
import type { NodeSystemInfo } from '@wherry/api';
import { versionInfo, wherryVersion } from '@wherry/daemon';
import { isInUserNamespace } from '@wherry/host';
import { sandboxOomScore } from '../pod/settings/resource-settings.ts';
import type { RuntimeInfo } from '../runtime/container-runtime.ts';
import { readNodeMemory } from '../stats/node-usage.ts';

/** Properties and resources of this host. */
export interface HostInfo {
  readonly info: NodeSystemInfo;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly hugePages: Readonly<Record<string, string>>;
  /** Version of Wherry. `info.kubeletVersion` is the Kubernetes version that it implements. */
  readonly wherryVersion: string;
}

export async function readHostInfo(runtime: RuntimeInfo, rootDir: string): Promise<HostInfo> {
  const [machineId, bootId, systemUuid, osImage, disk, version] = await Promise.all([
    firstOf(['/etc/machine-id', '/var/lib/dbus/machine-id']),
    firstOf(['/proc/sys/kernel/random/boot_id']),
    firstOf(['/sys/class/dmi/id/product_uuid', '/etc/machine-id']),
    osName(),
    statfs(rootDir),
    wherryVersion(),
  ]);
  const swapBytes = 1024 * Number(/^SwapTotal:\s+(\d+)/m.exec(await firstOf(['/proc/meminfo']))?.[1]);
  const info: NodeSystemInfo = {
    machineID: machineId,
    systemUUID: systemUuid,
    bootID: bootId,
    kernelVersion: release(),
    osImage,
    containerRuntimeVersion: `${runtime.name}://${runtime.version}`,
    kubeletVersion: versionInfo.gitVersion,
    kubeProxyVersion: '',
    operatingSystem: 'linux',
    architecture: goArchitecture(),
    runningInUserNamespace: isInUserNamespace(),
    ...(swapBytes > 0 && { swap: { capacity: swapBytes } }),
  };
  const hugePages = { 'hugepages-1Gi': '0', 'hugepages-2Mi': '0' };
  return {
    info,
    cpus: cpus().length,
    memoryBytes: readNodeMemory().totalBytes,
    diskBytes: disk.blocks * disk.bsize,
    hugePages,
    wherryVersion: version,
  };
}

/** Returns the name of this node: --hostname-override or the hostname, in lower case. */
export function nodeNameOf(override: string): string {
  return (override || hostname()).trim().toLowerCase();
}

/** Returns the architecture with the name that Go and Kubernetes use, such as amd64 instead of x64. */
export function goArchitecture(): string {
  const name = arch();
  return name === 'x64' ? 'amd64' : name;
}

/**
 * Returns the lowest OOM score adjustment that containers can get. Without CAP_SYS_RESOURCE, a process cannot lower its
 * value. The kubelet tries it on itself, because in a user namespace the capability is listed but has no effect.
 */
export async function lowestOomScore(): Promise<number> {
  const file = '/proc/self/oom_score_adj';
  const own = Number(await readFile(file, 'utf8'));
  if (own <= sandboxOomScore) return own;
  try {
    await writeFile(file, String(sandboxOomScore));
  } catch (error) {
    if (['EACCES', 'EPERM', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) return own;
    throw error;
  }
  await writeFile(file, String(own));
  return sandboxOomScore;
}

async function osName(): Promise<string> {
  const text = await firstOf(['/etc/os-release', '/usr/lib/os-release']);
  return /^PRETTY_NAME="?([^"\n]*)"?$/m.exec(text)?.[1] ?? 'Linux';
}

async function firstOf(paths: readonly string[]): Promise<string> {
  for (const path of paths) {
    try {
      const text = (await readFile(path, 'utf8')).trim();
      if (text !== '') return text;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT' && code !== 'EACCES') throw error;
    }
  }
  return '';
}
