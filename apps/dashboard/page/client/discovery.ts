import { request } from './request.ts';
import type { ResourceType } from './resource.ts';

interface ApiGroupDiscoveryList {
  readonly items: readonly {
    readonly metadata?: { readonly name?: string };
    readonly versions: readonly {
      readonly version: string;
      readonly resources?: readonly {
        readonly resource: string;
        readonly responseKind?: { readonly kind: string };
        readonly scope: 'Cluster' | 'Namespaced';
        readonly verbs: readonly string[];
        readonly shortNames?: readonly string[];
        readonly subresources?: readonly { readonly subresource: string }[];
      }[];
    }[];
  }[];
}

const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

/** Returns all kinds that the apiserver can list, each in its preferred version. */
export async function discover(signal?: AbortSignal): Promise<ResourceType[]> {
  const lists = await Promise.all(
    ['/api', '/apis'].map((path) => request<ApiGroupDiscoveryList>('GET', path, { accept: accept, signal })),
  );
  return lists.flatMap(({ items }) => items.flatMap(resourcesOf));
}

function resourcesOf(group: ApiGroupDiscoveryList['items'][number]): ResourceType[] {
  const found = new Map<string, ResourceType>();
  // The first version is the preferred one. Later ones only add kinds that it lacks.
  for (const { version, resources = [] } of group.versions)
    for (const resource of resources) {
      if (!resource.verbs.includes('list') || found.has(resource.resource)) continue;
      found.set(resource.resource, {
        group: group.metadata?.name ?? '',
        version,
        plural: resource.resource,
        kind: resource.responseKind?.kind ?? resource.resource,
        namespaced: resource.scope === 'Namespaced',
        verbs: resource.verbs,
        shortNames: resource.shortNames ?? [],
        subresources: (resource.subresources ?? []).map(({ subresource }) => subresource),
      });
    }
  return [...found.values()];
}
