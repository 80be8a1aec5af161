import type { Container, VolumeMount } from '@wherry/api';
import type { HostConfig, MountSettings } from 'dockerode';
import type { ContainerMount } from '../../container-config.ts';
import type { RuntimeInfo } from '../../container-runtime.ts';
import { isRecursiveReadOnly } from '../../recursive-read-only.ts';

/** These versions make a file name from the source and the target of an image mount, which a whole id makes too long. */
const needsShortIds = /^(28\.|29\.0\.|29\.1\.[0-3](?!\d))/;

/** Creates Docker's settings for the mounts of a container. Only the older form, a text, can ask for SELinux labels. */
export function mountConfig(mounts: readonly ContainerMount[], container: Container, engine: RuntimeInfo): HostConfig {
  // A privileged container needs no labels, and its own would lock out the other containers of the pod.
  const isConfined = engine.seLinux && container.securityContext?.privileged !== true;
  const { labelled = [], others = [] } = Object.groupBy(mounts, ({ relabel, source, target }) =>
    isConfined && relabel && !`${source}${target}`.includes(':') ? 'labelled' : 'others',
  );
  const Binds = labelled.map(
    ({ source, target, readOnly, propagation = 'rprivate' }) =>
      `${source}:${target}:${readOnly ? 'ro' : 'rw'},${propagation},Z`,
  );
  return {
    Mounts: others.map((mount) => createMountSettings(mount, container, engine)),
    ...(Binds.length > 0 && { Binds }),
  };
}

function createMountSettings(mount: ContainerMount, container: Container, engine: RuntimeInfo): MountSettings {
  if (mount.imageSubPath !== undefined) {
    const { source, target: Target, imageSubPath: Subpath } = mount;
    const Source = needsShortIds.test(engine.version) ? source.slice(0, 'sha256:'.length + 12) : source;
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
