import type Docker from 'dockerode';

/** Features of the Docker engine. They determine which fields of a pod are supported. */
export interface EngineFeatures {
  /** Names of the configured runtimes, which are the possible handlers of a RuntimeClass. */
  readonly runtimes: readonly string[];
  /** Whether the engine runs all containers in a user namespace (userns-remap or rootless mode). */
  readonly mapsUsers: boolean;
  readonly appArmor: boolean;
  /** Whether the engine supports recursive read-only mounts. */
  readonly recursiveReadOnly: boolean;
  readonly cgroupDriver: 'cgroupfs' | 'systemd';
  /**
   * Directory with Docker's images and containers. The path may not exist on this host if the engine runs in a virtual
   * machine.
   */
  readonly dataRoot: string;
}

/** The fields of Docker's response to GET /info that the kubelet reads. */
export interface EngineInfo {
  readonly Runtimes?: Readonly<Record<string, unknown>> | undefined;
  readonly SecurityOptions?: readonly string[] | undefined;
  readonly ServerVersion?: string | undefined;
  readonly KernelVersion?: string | undefined;
  readonly CgroupDriver?: string | undefined;
  readonly DockerRootDir?: string | undefined;
}

export async function readEngineFeatures(docker: Docker): Promise<EngineFeatures> {
  return parseEngineFeatures((await docker.info()) as EngineInfo);
}

export function parseEngineFeatures(info: EngineInfo): EngineFeatures {
  const options = new Set(
    (info.SecurityOptions ?? []).flatMap((option) => /^(?:name=)?([^,]+)/.exec(option)?.slice(1) ?? []),
  );
  return {
    runtimes: Object.keys(info.Runtimes ?? {}).sort(),
    mapsUsers: options.has('userns') || options.has('rootless'),
    appArmor: options.has('apparmor'),
    // ReadOnlyForceRecursive needs Docker 25, and the system call mount_setattr(2) of Linux 5.12.
    recursiveReadOnly: isAtLeast(info.ServerVersion, 25, 0) && isAtLeast(info.KernelVersion, 5, 12),
    cgroupDriver: info.CgroupDriver === 'systemd' ? 'systemd' : 'cgroupfs',
    dataRoot: info.DockerRootDir ?? '',
  };
}

function isAtLeast(version: string | undefined, major: number, minor: number): boolean {
  const [, foundMajor = 0, foundMinor = 0] = (/^(\d+)\.(\d+)/.exec(version ?? '') ?? []).map(Number);
  return foundMajor > major || (foundMajor === major && foundMinor >= minor);
}
