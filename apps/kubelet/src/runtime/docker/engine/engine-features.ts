import { findImageStore, type ImageStoreInfo } from '@wherry/host';
import type { RuntimeInfo } from '../../container-runtime.ts';

/** The fields of Docker's response to GET /info that the kubelet reads. */
export interface EngineInfo extends ImageStoreInfo {
  readonly Runtimes?: Readonly<Record<string, unknown>> | undefined;
  readonly SecurityOptions?: readonly string[] | undefined;
  readonly ServerVersion?: string | undefined;
  readonly KernelVersion?: string | undefined;
  readonly CgroupDriver?: string | undefined;
  /** Empty or missing if CDI is not enabled. */
  readonly CDISpecDirs?: readonly string[] | null | undefined;
}

export function parseEngineFeatures(info: EngineInfo, sandboxImage: string): RuntimeInfo {
  const options = new Set(
    (info.SecurityOptions ?? []).flatMap((option) => /^(?:name=)?([^,]+)/.exec(option)?.slice(1) ?? []),
  );
  const features = {
    mapsUsers: options.has('userns') || options.has('rootless'),
    // ReadOnlyForceRecursive needs Docker 25, and the system call mount_setattr(2) of Linux 5.12.
    recursiveReadOnly: isAtLeast(info.ServerVersion, 25, 0) && isAtLeast(info.KernelVersion, 5, 12),
  };
  return {
    name: 'docker',
    version: info.ServerVersion ?? '',
    handlers: Object.keys(info.Runtimes ?? {})
      .sort()
      .map((name) => ({ name, ...features })),
    ...features,
    appArmor: options.has('apparmor'),
    seLinux: options.has('selinux'),
    strictGroups: true,
    cdi: (info.CDISpecDirs ?? []).length > 0,
    cgroupDriver: info.CgroupDriver === 'systemd' ? 'systemd' : 'cgroupfs',
    sandboxImage,
    imageFsPath: findImageStore(info),
  };
}

function isAtLeast(version: string | undefined, major: number, minor: number): boolean {
  const [, foundMajor = 0, foundMinor = 0] = (/^(\d+)\.(\d+)/.exec(version ?? '') ?? []).map(Number);
  return foundMajor > major || (foundMajor === major && foundMinor >= minor);
}
