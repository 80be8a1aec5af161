import type { Pod } from '@wherry/api';

/** The resources that a pod uses now. */
export interface PodUsage {
  readonly pod: Pod;
  readonly containers: readonly ContainerUsage[];
  /** Bytes used by each emptyDir volume on disk, by the name of the volume. */
  readonly volumes: ReadonlyMap<string, number>;
  readonly processes: number;
  /** Number of files and directories. It is measured only if the node is running out of inodes. */
  readonly inodes: number;
}

export interface ContainerUsage {
  readonly name: string;
  readonly memoryBytes: number;
  /** Size of the files that the container has written. */
  readonly rootfsBytes: number;
  readonly logBytes: number;
}

/**
 * The kinds of files to count. They can be on different filesystems: `rootfs` (files that containers have written) on
 * imagefs, and logs and volumes on nodefs.
 */
export interface CountedFileKinds {
  readonly rootfs: boolean;
  readonly logsAndVolumes: boolean;
}

/** Returns the disk space that a pod uses. */
export function diskBytes({ containers, volumes }: PodUsage, { rootfs, logsAndVolumes }: CountedFileKinds): number {
  let bytes = 0;
  if (rootfs) bytes += sum(containers.map(({ rootfsBytes }) => rootfsBytes));
  if (logsAndVolumes) bytes += sum(containers.map(({ logBytes }) => logBytes)) + sum([...volumes.values()]);
  return bytes;
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, value) => total + value, 0);
}
