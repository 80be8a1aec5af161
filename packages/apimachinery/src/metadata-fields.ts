import type { KubeObject, OwnerReference } from './meta.ts';

/** Returns the owner reference of the controller that manages the object. */
export function controllerOf(object: Pick<KubeObject, 'metadata'> | undefined): OwnerReference | undefined {
  return object?.metadata.ownerReferences?.find(({ controller }) => controller === true);
}

/**
 * Removes the managed fields in place, to save memory in a cache. The object is still complete for an update, because
 * the apiserver keeps the managed fields if a request has none.
 */
export function dropManagedFields<T extends KubeObject>(object: T): T {
  if (object.metadata.managedFields !== undefined) object.metadata.managedFields = undefined;
  return object;
}

/** The key of an object in stores and work queues: `namespace/name`, or `name` for a cluster-scoped object. */
export function keyOf(object: { readonly metadata: KubeObject['metadata'] }): string {
  const { namespace, name } = object.metadata;
  return namespace === undefined || namespace === '' ? name : `${namespace}/${name}`;
}
