import { deepEqual, statusError, type KubeObject } from '@wherry/apimachinery';
import type { Strategy } from '../registry/strategy.ts';

/**
 * Returns the strategy of a custom resource.
 * @param isTerminating returns whether the definition is being deleted. No objects can be created then.
 */
export function customResourceStrategy(hasStatus: boolean, isTerminating: () => boolean): Strategy {
  return {
    hasStatus,
    keepsMetadataInStatusUpdates: true,
    rejectsNewObjects: isTerminating,
    prepareForCreate(object) {
      if (isTerminating()) {
        throw statusError(
          405,
          'MethodNotAllowed',
          'create not allowed while custom resource definition is terminating',
        );
      }
      object.metadata.generation = 1;
    },
    prepareForUpdate(object, old) {
      if (!sameContent(object, old, hasStatus)) object.metadata.generation = (old.metadata.generation ?? 0) + 1;
    },
  };
}

/**
 * Returns true if two objects differ at most in their metadata and, if the resource has the subresource `status`, in
 * their status.
 */
function sameContent(object: KubeObject, old: KubeObject, hasStatus: boolean): boolean {
  const { metadata: _a, ...now } = object as KubeObject & { status?: unknown };
  const { metadata: _b, ...before } = old as KubeObject & { status?: unknown };
  if (hasStatus) {
    delete now.status;
    delete before.status;
  }
  return deepEqual(now, before);
}
