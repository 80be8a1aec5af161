import type { Container, VolumeMount } from '@wherry/api';
import type { MountSettings } from 'dockerode';
import type { ContainerMount } from '../../container-config.ts';
import type { RuntimeInfo } from '../../container-runtime.ts';
import { isRecursiveReadOnly } from '../../recursive-read-only.ts';

/** Creates Docker's settings for a mount of a container. */
export function createMountSettings(mount: ContainerMount, container: Container, engine: RuntimeInfo): MountSettings {
  if (mount.imageSubPath !== undefined) {
    const { source: Source, target: Target, imageSubPath: Subpath } = mount;
    return { Type: 'image', Source, Target, ReadOnly: true, ImageOptions: { Subpath } } as unknown as MountSettings;
  }
  const volumeMount = container.volumeMounts?.find(({ mountPath }) => mountPath === mount.target);
  // Docker's default is rprivate. For a path that contains Docker's own data directory, such as /, it is rslave.
  const propagation = mount.propagation === undefined ? {} : { Propagation: mount.propagation };
  const options: object = { ...propagation, ...(mount.readOnly ? recursiveReadOnlyOptions(volumeMount, engine) : {}) };
  return {
    Type: 'bind',
    Source: mount.source,
    Target: mount.target,
    ReadOnly: mount.readOnly,
    // Docker has a default for the propagation, although the type requires a value.
    BindOptions: options as MountSettings['BindOptions'],
  };
}

/**
 * Returns the options that make the mounts below a read-only mount read-only too, or that prevent this. Newer Docker
 * versions make them read-only by default, but Kubernetes does not.
 */
function recursiveReadOnlyOptions(mount: VolumeMount | undefined, engine: RuntimeInfo): object {
  if (mount !== undefined && isRecursiveReadOnly(mount, engine)) {
    // Docker requires the propagation rprivate for this option.
    return { ReadOnlyForceRecursive: true, Propagation: 'rprivate' };
  }
  return engine.recursiveReadOnly ? { ReadOnlyNonRecursive: true } : {};
}
