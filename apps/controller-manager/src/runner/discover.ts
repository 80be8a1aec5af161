import { isNotFound, object, type KubeObject } from '@wherry/apimachinery';
import { apiVersionOf, findResource, resources as builtIn, type Resource } from '@wherry/api';
import { pathSegment, type RestClient } from '@wherry/client';
import type { DiscoveredResources, DiscoveredResource } from './controller.ts';
import { resourceName } from './resource-name.ts';

interface Group {
  preferredVersion: { groupVersion: string };
  versions: { groupVersion: string }[];
}
interface GroupList {
  groups: Group[];
}
interface ResourceList {
  resources: ServedResource[];
}
interface ServedResource {
  name: string;
  singularName?: string | undefined;
  namespaced: boolean;
  kind: string;
  verbs: string[];
}

/** Without this parameter, the apiserver takes this client for version 0.3.0, and offers no watches of newer kinds. */
export const discoveryQuery = { allKinds: 'true' };

/**
 * Lists all resources, with one request for each version of each API group. Subresources are omitted.
 * @throws {Error} if the list of groups cannot be read
 */
export async function discoverResources(client: RestClient): Promise<DiscoveredResources> {
  const { groups } = await client.request<GroupList>({ method: 'GET', path: '/apis' });
  const versions = ['v1', ...groups.flatMap(orderedVersions)];
  const resources: DiscoveredResource[] = [];
  const failures: { groupVersion: string; message: string }[] = [];
  const answers = await Promise.allSettled(versions.map((version) => resourcesIn(client, version)));
  for (const [index, answer] of answers.entries()) {
    const groupVersion = versions[index] ?? '';
    if (answer.status === 'fulfilled') resources.push(...answer.value);
    else failures.push({ groupVersion, message: String((answer.reason as Error).message) });
  }
  return { resources: withoutRepeats(resources), failures };
}

/**
 * Keeps each resource in the first of its versions. The preferred version of a group alone is not enough, because each
 * CustomResourceDefinition of a group has versions of its own.
 */
export function withoutRepeats(resources: readonly DiscoveredResource[]): DiscoveredResource[] {
  const byName = new Map<string, DiscoveredResource & { otherVersions: string[] }>();
  for (const found of resources) {
    const name = resourceName(found.resource);
    const first = byName.get(name);
    if (first === undefined) byName.set(name, { ...found, otherVersions: [] });
    else first.otherVersions.push(found.resource.version);
  }
  return [...byName.values()];
}

/** Returns the resource of a kind. @throws {Error} if the version does not have the kind */
export async function resourceOfKind(client: RestClient, groupVersion: string, kind: string): Promise<Resource> {
  const found = await findKind(client, groupVersion, kind);
  if (found === undefined) throw new Error(`no matches for kind "${kind}" in version "${groupVersion}"`);
  return found;
}

/**
 * Returns the resource of a kind in the given version or another one of its group. @throws {Error} if the group does
 * not have the kind
 */
export async function resourceOfGroupKind(client: RestClient, groupVersion: string, kind: string): Promise<Resource> {
  const named = await findKind(client, groupVersion, kind);
  if (named !== undefined) return named;
  const group = groupVersion.includes('/') ? groupVersion.slice(0, groupVersion.indexOf('/')) : '';
  for (const other of await versionsOf(client, group)) {
    const found = other === groupVersion ? undefined : await findKind(client, other, kind);
    if (found !== undefined) return found;
  }
  throw new Error(`no matches for kind "${kind}" in group "${group}"`);
}

/** Returns the versions of an API group, with the preferred one first. Empty if the group is not served. */
export async function versionsOf(client: RestClient, group: string): Promise<string[]> {
  if (group === '') return ['v1'];
  const served = await orNone(client.request<Group>({ method: 'GET', path: `/apis/${pathSegment(group)}` }));
  return served === undefined ? [] : orderedVersions(served);
}

function orderedVersions({ preferredVersion, versions }: Group): string[] {
  return [...new Set([preferredVersion, ...versions].map(({ groupVersion }) => groupVersion))];
}

/** Returns the resource of a kind, or undefined if it is not served. Built-in kinds need no request. */
async function findKind(client: RestClient, groupVersion: string, kind: string): Promise<Resource | undefined> {
  const known = builtIn.find((resource) => resource.kind === kind && apiVersionOf(resource) === groupVersion);
  if (known !== undefined) return known;
  const served = await orNone(resourcesIn(client, groupVersion));
  return served?.find(({ resource }) => resource.kind === kind)?.resource;
}

async function orNone<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

async function resourcesIn(client: RestClient, groupVersion: string): Promise<DiscoveredResource[]> {
  const [version = '', group = ''] = groupVersion.split('/').toReversed();
  const path = group === '' ? `/api/${pathSegment(version)}` : `/apis/${pathSegment(group)}/${pathSegment(version)}`;
  const { resources } = await client.request<ResourceList>({ method: 'GET', path, query: discoveryQuery });
  return resources
    .filter((item) => !item.name.includes('/'))
    .map((item) => {
      const subresources = resources
        .filter(({ name }) => name.startsWith(`${item.name}/`))
        .map(({ name }) => name.slice(item.name.length + 1));
      const resource =
        findResource(group, version, item.name) ?? resourceFromDiscovery(group, version, item, subresources);
      return { resource, verbs: item.verbs };
    });
}

/** Creates the description of a resource that is not built in. It is enough to list, watch and delete objects. */
export function resourceFromDiscovery(
  group: string,
  version: string,
  item: Omit<ServedResource, 'verbs'>,
  subresources: readonly string[],
): Resource<KubeObject> {
  return {
    group,
    version,
    kind: item.kind,
    plural: item.name,
    singular: item.singularName ?? '',
    shortNames: [],
    categories: [],
    namespaced: item.namespaced,
    schema: object('', {}),
    subresources,
    columns: [],
    selectableFields: {},
  };
}
