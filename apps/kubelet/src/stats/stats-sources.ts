import type { ContainerCache } from '../runtime/container-cache.ts';
import type { ContainerRuntime } from '../runtime/container-runtime.ts';
import type { VolumeManager } from '../volumes/volume-manager.ts';
import type { DiskUsage } from './disk-usage.ts';
import type { FolderMeter } from './folder-meter.ts';

/** The components of the kubelet from which the usage of pods is measured. */
export interface StatsSources {
  readonly runtime: ContainerRuntime;
  readonly containerCache: ContainerCache;
  readonly volumes: VolumeManager;
  readonly disk: DiskUsage;
  readonly folders: FolderMeter;
  readonly rootDir: string;
  readonly nodeName: string;
  readonly now: () => number;
}
