import type { Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { findServed, type Registry } from '../../registry/registry.ts';
import type { AdmissionRequest } from '../plugin.ts';

/** Returns true if the request is for an object of this resource and not for a subresource. */
export function isRequestFor<T extends KubeObject>(request: AdmissionRequest, resource: Resource<T>): boolean {
  const { group, plural } = request.served.resource;
  return request.subresource === '' && plural === resource.plural && group === resource.group;
}

/** Returns all cached objects of a cluster-scoped resource. Callers must not change them. */
export function listCachedObjects<T extends KubeObject>(registry: Registry, resource: Resource<T>): T[] {
  const served = findServed(registry, resource.group, resource.version, resource.plural);
  return (served?.cache.list() ?? []).map((entry) => entry.object as T);
}

/**
 * Returns a cluster-scoped object by name. If the watch cache does not contain the object, it may be new. The function
 * then waits until the cache is up to date, and looks again.
 */
export async function findClusterObject<T extends KubeObject>(
  registry: Registry,
  resource: Resource<T>,
  name: string,
): Promise<T | undefined> {
  const cache = findServed(registry, resource.group, resource.version, resource.plural)?.cache;
  const found = cache?.get(name);
  if (found !== undefined) return found.object as T;
  await registry.hub.sync();
  return cache?.get(name)?.object as T | undefined;
}

/**
 * Returns the newest object, or the first one by name if the creation times are equal. If several classes are marked as
 * default, this function selects the one to use.
 */
export function newestObject<T extends KubeObject>(objects: readonly T[]): T | undefined {
  return objects.toSorted((a, b) => {
    const older = a.metadata.creationTimestamp ?? '';
    const younger = b.metadata.creationTimestamp ?? '';
    return younger.localeCompare(older) || a.metadata.name.localeCompare(b.metadata.name);
  })[0];
}
