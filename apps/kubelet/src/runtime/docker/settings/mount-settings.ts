import type { Container, VolumeMount } from '@wherry/api';
import type { MountSettings } from 'dockerode';
import type { EngineFeatures } from '../engine/engine-features.ts';

/** A mount of a container. Its source is a path on the host or an image. */
export interface BindMount {
  /** Path on the host, or the id of an image if `imageSubPath` is set. */
  readonly source: string;
  /** Path in the image, or '' for its root. It is set only if Docker itself mounts an image volume. */
  readonly imageSubPath?: string | undefined;
  readonly target: string;
  readonly readOnly: boolean;
  readonly propagation?: 'rslave' | 'rshared' | undefined;
}

/**
 * Thrown if a volume mount requires recursive read-only mode and Docker does not support it. The message is upstream's.
 */
export class MountError extends Error {}

/** Creates Docker's settings for a mount of a container. */
export function createMountSettings(mount: BindMount, container: Container, engine: EngineFeatures): MountSettings {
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
function recursiveReadOnlyOptions(mount: VolumeMount | undefined, engine: EngineFeatures): object {
  if (mount !== undefined && isRecursiveReadOnly(mount, engine)) {
    // Docker requires the propagation rprivate for this option.
    return { ReadOnlyForceRecursive: true, Propagation: 'rprivate' };
  }
  return engine.recursiveReadOnly ? { ReadOnlyNonRecursive: true } : {};
}

/**
 * Reports whether mounts below this mount are read-only too.
 * @throws {MountError} if recursiveReadOnly is Enabled and the engine does not support it
 */
export function isRecursiveReadOnly(
  { name, readOnly, recursiveReadOnly: mode }: VolumeMount,
  engine: Pick<EngineFeatures, 'recursiveReadOnly'>,
): boolean {
  if (readOnly !== true || mode === undefined || mode === 'Disabled') return false;
  if (mode === 'Enabled' && !engine.recursiveReadOnly) {
    throw new MountError(
      `failed to resolve recursive read-only mode: volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`,
    );
  }
  return engine.recursiveReadOnly;
}
