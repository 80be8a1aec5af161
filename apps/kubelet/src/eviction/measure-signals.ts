import { type FilesystemUsage, readFilesystem } from '../stats/filesystem.ts';
import { readNodeMemory, readProcessCount } from '../stats/node-usage.ts';
import type { SignalAmounts } from './signals.ts';

export interface SignalMeasurement {
  readonly observations: SignalAmounts;
  /** Whether images and containers are on another filesystem (imagefs) than the kubelet's root directory (nodefs). */
  readonly hasImageFs: boolean;
}

/**
 * Measures the resources for all eviction signals.
 * @param rootDir root directory of the kubelet, with the volumes of pods
 * @param imageFsPath directory with the runtime's images and containers
 * @param memoryForPodsBytes memory that pods can use before they reach their common limit. With reserved memory, this
 * can be less than the node has available.
 */
export async function measureSignals(
  rootDir: string,
  imageFsPath: string,
  memoryForPodsBytes: number,
): Promise<SignalMeasurement> {
  const memory = measureMemory(memoryForPodsBytes);
  const processes = readProcessCount();
  const [nodeFs, imageFs] = await Promise.all([readFilesystem(rootDir), readFilesystem(imageFsPath)]);
  return {
    observations: {
      'memory.available': memory,
      'pid.available': { available: processes.max - processes.running, capacity: processes.max },
      ...filesystemSignals('nodefs', nodeFs),
      ...filesystemSignals('imagefs', imageFs),
    },
    hasImageFs: imageFs !== undefined && nodeFs !== undefined && imageFs.device !== nodeFs.device,
  };
}

export function measureMemory(memoryForPodsBytes: number): { available: number; capacity: number } {
  const { availableBytes, totalBytes } = readNodeMemory();
  return { available: Math.min(availableBytes, memoryForPodsBytes), capacity: totalBytes };
}

/**
 * Returns the measurements of one filesystem. Some filesystems, such as btrfs, have no fixed number of inodes and
 * report 0. They have no signal for inodes.
 */
function filesystemSignals(name: 'nodefs' | 'imagefs', usage: FilesystemUsage | undefined): SignalAmounts {
  if (usage === undefined) return {};
  return {
    [`${name}.available`]: { available: usage.availableBytes, capacity: usage.capacityBytes },
    ...(usage.inodes > 0 && { [`${name}.inodesFree`]: { available: usage.inodesFree, capacity: usage.inodes } }),
  };
}
