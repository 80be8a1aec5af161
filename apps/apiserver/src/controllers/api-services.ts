import { apiServices, apiVersionOf, type APIService, type Resource } from '@wherry/api';
import { isConflict, isNotFound } from '@wherry/apimachinery';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { isBuiltInGroup, defaultApiServicePriorities } from '../discovery/api-service-priorities.ts';
import { findServed } from '../registry/registry.ts';
import { deleteObject } from '../writes/delete.ts';
import { createIfMissing } from './create-if-missing.ts';

/** Number of parallel writes. The store commits them together. */
const atOnce = 32;

const automanaged = 'kube-aggregator.kubernetes.io/automanaged';
/** Built-in groups that 0.3.0 lacks. During an upgrade, it would delete their APIServices if they had the label. */
const unlabelledGroups = new Set(['storagemigration.k8s.io']);

/**
 * Creates the APIService VERSION.GROUP if this apiserver serves the API version, and deletes it otherwise. Only changes
 * APIServices that the apiserver manages.
 */
export async function reconcileApiService(registry: ServerRegistry, name: string, now: Date): Promise<void> {
  const dot = name.indexOf('.');
  const version = name.slice(0, dot);
  const group = name.slice(dot + 1);
  // As in upstream, there is no APIService for the group apiregistration.k8s.io itself.
  if (group === apiServices.group) return;
  const [first] = registry.served.in(apiVersionOf({ group, version }));
  if (first !== undefined) return createIfMissing(registry, apiServices, localApiService(first.resource), now);
  const served = findServed(registry, apiServices.group, apiServices.version, apiServices.plural);
  const object = served?.cache.get(name)?.object as APIService | undefined;
  if (served === undefined || object === undefined || object.spec.service !== undefined) return;
  // The value `onstart` marks a built-in group, which a newer apiserver of this cluster may serve.
  if (object.metadata.labels?.[automanaged] !== 'true') return;
  try {
    await deleteObject(registry, served, name, name, {}, { user: apiserverUser, now });
  } catch (error) {
    // The APIService was deleted or changed by another client. The next run checks again.
    if (!isNotFound(error) && !isConflict(error)) throw error;
  }
}

/** Creates and deletes APIServices, so that there is one for each API version that this apiserver serves. */
export async function reconcileApiServices(registry: ServerRegistry, now: Date): Promise<void> {
  const { served } = registry;
  const cache = findServed(registry, apiServices.group, apiServices.version, apiServices.plural)?.cache;
  const names = new Set([...served.groupVersions()].map(apiServiceName));
  for (const { key } of cache?.list() ?? [])
    if (names.has(key)) names.delete(key);
    else names.add(key);
  // `names` now contains the API versions without an APIService, and the APIServices without an API version.
  const left = [...names];
  for (let at = 0; at < left.length; at += atOnce)
    await Promise.all(left.slice(at, at + atOnce).map((name) => reconcileApiService(registry, name, now)));
}

/** Returns the name of an APIService: `v1.apps` for `apps/v1`, and `v1.` for `v1`. */
export function apiServiceName(groupVersion: string): string {
  const slash = groupVersion.indexOf('/');
  return slash < 0 ? `${groupVersion}.` : `${groupVersion.slice(slash + 1)}.${groupVersion.slice(0, slash)}`;
}

function localApiService(resource: Resource): APIService {
  const { group, version, custom } = resource;
  const labels = { [automanaged]: isBuiltInGroup(group, custom) ? 'onstart' : 'true' };
  return {
    metadata: { name: `${version}.${group}`, ...(unlabelledGroups.has(group) ? {} : { labels }) },
    spec: { group, version, ...defaultApiServicePriorities(resource) },
  };
}
