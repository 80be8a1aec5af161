import { findResource } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import type { DiscoveredResources, DiscoveredResource } from './controller.ts';
import { discoverResources, discoveryQuery, resourceFromDiscovery, withoutRepeats } from './discover.ts';

interface GroupList {
  readonly items: readonly Group[];
}
interface Group {
  readonly metadata?: { readonly name?: string };
  /** The versions of the group, with the preferred one first. */
  readonly versions?: readonly Version[];
}
interface Version {
  readonly version: string;
  readonly freshness?: string;
  readonly resources?: readonly AggregatedResource[];
}
interface AggregatedResource {
  readonly resource: string;
  readonly responseKind?: { readonly kind?: string };
  readonly scope: string;
  readonly singularResource?: string;
  readonly verbs: readonly string[];
  readonly subresources?: readonly { readonly subresource: string }[];
}

const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
const roots = ['/api', '/apis'];

/**
 * Reads all served resources with two requests, regardless of the number of API groups. Discovery is repeated often
 * while many CustomResourceDefinitions are being installed. ETags make this cheap.
 */
export class AggregatedDiscovery {
  readonly #client: RestClient;
  readonly #known = new Map<string, { readonly etag: string; readonly discovered: DiscoveredResources }>();
  #last: DiscoveredResources | undefined;

  constructor(client: RestClient) {
    this.#client = client;
  }

  /** Returns the served resources. If nothing has changed, this is the same object as before. */
  async discover(): Promise<DiscoveredResources> {
    const before = roots.map((root) => this.#known.get(root)?.discovered);
    const found = await Promise.all(roots.map((root) => this.#read(root)));
    const parts = found.flatMap((part) => part ?? []);
    // The server does not support aggregated discovery.
    if (parts.length < roots.length) return discoverResources(this.#client);
    if (this.#last === undefined || parts.some((part, i) => part !== before[i])) {
      this.#last = {
        resources: parts.flatMap(({ resources }) => resources),
        failures: parts.flatMap(({ failures }) => failures),
      };
    }
    return this.#last;
  }

  async #read(path: string): Promise<DiscoveredResources | undefined> {
    const known = this.#known.get(path);
    const { status, headers, body } = await this.#client.raw({
      method: 'GET',
      path,
      query: discoveryQuery,
      accept: `${aggregated},application/json`,
      headers: known === undefined ? {} : { 'if-none-match': known.etag },
    });
    if (status === 304 && known !== undefined) return known.discovered;
    if (headers['content-type']?.includes('APIGroupDiscoveryList') !== true) return undefined;
    const discovered = readGroups(JSON.parse(body.toString()) as GroupList);
    if (headers['etag'] !== undefined) this.#known.set(path, { etag: headers['etag'], discovered });
    return discovered;
  }
}

function readGroups({ items }: GroupList): DiscoveredResources {
  const resources: DiscoveredResource[] = [];
  const failures: { groupVersion: string; message: string }[] = [];
  for (const { metadata, versions = [] } of items) {
    const group = metadata?.name ?? '';
    for (const { version, freshness, resources: served = [] } of versions) {
      const groupVersion = group === '' ? version : `${group}/${version}`;
      if (freshness === 'Stale')
        failures.push({ groupVersion, message: `stale GroupVersion discovery: ${groupVersion}` });
      else for (const each of served) resources.push(resourceOf(group, version, each));
    }
  }
  return { resources: withoutRepeats(resources), failures };
}

function resourceOf(group: string, version: string, found: AggregatedResource): DiscoveredResource {
  const { resource: name, singularResource: singularName, scope, verbs, subresources = [] } = found;
  const item = { name, singularName, namespaced: scope === 'Namespaced', kind: found.responseKind?.kind ?? '' };
  const names = subresources.map(({ subresource }) => subresource);
  return { resource: findResource(group, version, name) ?? resourceFromDiscovery(group, version, item, names), verbs };
}
