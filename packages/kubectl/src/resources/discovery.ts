import type { Session } from '@wherry/command-line';
import type { ApiResource } from './api-resource.ts';

const discovered = new WeakMap<Session, Promise<readonly ApiResource[]>>();

/** Returns the resources of the server, with the core group first. They are requested only once per session. */
export async function serverResources(session: Session): Promise<readonly ApiResource[]> {
  let resources = discovered.get(session);
  if (resources === undefined) {
    resources = discover(session);
    discovered.set(session, resources);
  }
  return await resources;
}

async function discover(session: Session): Promise<readonly ApiResource[]> {
  await session.checkServerVersion();
  const client = await session.client();
  const options = { signal: session.signal, timeoutMs: session.timeoutMs };
  const get = async <T>(path: string, accept?: string): Promise<T> =>
    await client.request<T>({ method: 'GET', path, ...options, ...(accept ? { accept } : {}) });
  const [core, groups] = await Promise.all([
    get<AggregatedDiscovery & { versions?: string[] }>('/api', aggregatedDiscoveryAccept),
    get<AggregatedDiscovery & LegacyGroups>('/apis', aggregatedDiscoveryAccept),
  ]);
  if (core.kind === 'APIGroupDiscoveryList' && groups.kind === 'APIGroupDiscoveryList') {
    return [...parseAggregatedDiscovery(core), ...parseAggregatedDiscovery(groups)];
  }
  const paths = [
    ...(core.versions ?? ['v1']).map((v) => `/api/${v}`),
    ...(groups.groups ?? []).flatMap((g) => g.versions.map((v) => `/apis/${v.groupVersion}`)),
  ];
  return parseLegacyDiscovery(await Promise.all(paths.map((path) => get<LegacyResourceList>(path))));
}

interface LegacyGroups {
  readonly groups?: readonly { readonly versions: readonly { readonly groupVersion: string }[] }[];
}

/** APIGroupDiscoveryList of apidiscovery.k8s.io/v2 with the fields that are used here. */
export interface AggregatedDiscovery {
  readonly kind?: string;
  readonly items?: readonly {
    readonly metadata?: { readonly name?: string };
    readonly versions?: readonly {
      readonly version: string;
      readonly resources?: readonly DiscoveredResource[];
    }[];
  }[];
}
interface DiscoveredResource {
  readonly resource: string;
  readonly responseKind?: { readonly kind?: string; readonly group?: string; readonly version?: string };
  readonly scope?: string;
  readonly singularResource?: string;
  readonly verbs?: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
  readonly subresources?: readonly { readonly subresource: string }[];
}

export const aggregatedDiscoveryAccept =
  'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,' +
  'application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList,application/json';

/** Returns the resources in an aggregated discovery document. The first version of a group is its preferred version. */
export function parseAggregatedDiscovery(document: AggregatedDiscovery): ApiResource[] {
  return (document.items ?? []).flatMap((group) => {
    const seen = new Set<string>();
    return (group.versions ?? []).flatMap((version) =>
      (version.resources ?? []).map((r): ApiResource => {
        const first = !seen.has(r.resource);
        seen.add(r.resource);
        return {
          group: group.metadata?.name ?? '',
          version: version.version,
          plural: r.resource,
          singular: r.singularResource ?? '',
          kind: r.responseKind?.kind ?? '',
          shortNames: r.shortNames ?? [],
          categories: r.categories ?? [],
          namespaced: r.scope === 'Namespaced',
          verbs: r.verbs ?? [],
          subresources: (r.subresources ?? []).map((s) => s.subresource),
          preferred: first,
        };
      }),
    );
  });
}

/** APIResourceList of the older discovery without aggregation. */
export interface LegacyResourceList {
  readonly groupVersion: string;
  readonly resources: readonly {
    readonly name: string;
    readonly singularName?: string;
    readonly namespaced: boolean;
    readonly kind: string;
    readonly verbs?: readonly string[];
    readonly shortNames?: readonly string[];
    readonly categories?: readonly string[];
  }[];
}

export function parseLegacyDiscovery(lists: readonly LegacyResourceList[]): ApiResource[] {
  const seen = new Set<string>();
  return lists.flatMap(({ groupVersion, resources }) => {
    const slash = groupVersion.indexOf('/');
    const group = slash < 0 ? '' : groupVersion.slice(0, slash);
    const version = groupVersion.slice(slash + 1);
    return resources
      .filter((r) => !r.name.includes('/'))
      .map((r): ApiResource => {
        const preferred = !seen.has(`${group}/${r.name}`);
        seen.add(`${group}/${r.name}`);
        return {
          group,
          version,
          plural: r.name,
          singular: r.singularName ?? '',
          kind: r.kind,
          shortNames: r.shortNames ?? [],
          categories: r.categories ?? [],
          namespaced: r.namespaced,
          verbs: r.verbs ?? [],
          subresources: resources.flatMap((s) =>
            s.name.startsWith(`${r.name}/`) ? [s.name.slice(r.name.length + 1)] : [],
          ),
          preferred,
        };
      });
  });
}
