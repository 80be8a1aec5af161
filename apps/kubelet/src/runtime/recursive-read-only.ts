import type { VolumeMount } from '@wherry/api';
import type { HandlerFeatures } from './container-runtime.ts';
import { MountError } from './runtime-error.ts';

/**
 * Reports whether mounts below this mount are read-only too.
 * @throws {MountError} if recursiveReadOnly is Enabled and the runtime does not support it
 */
export function isRecursiveReadOnly(
  { name, readOnly, recursiveReadOnly: mode }: VolumeMount,
  runtime: Pick<HandlerFeatures, 'recursiveReadOnly'>,
): boolean {
  if (readOnly !== true || mode === undefined || mode === 'Disabled') return false;
  if (mode === 'Enabled' && !runtime.recursiveReadOnly) {
    throw new MountError(
      `failed to resolve recursive read-only mode: volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`,
    );
  }
  return runtime.recursiveReadOnly;
}
