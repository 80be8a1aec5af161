import { createHash } from 'node:crypto';
import { unpooled } from '@wherry/basics';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import type { Served } from '../registry/served.ts';
import { jsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import type { SubresourceTable } from '../verbs/handler.ts';
import type { ApiGroup, GroupVersions } from './group-versions.ts';
import { isOlderCollector, verbsForClient } from './older-collector.ts';
import type { OpenApiEndpoints } from './openapi.ts';
import { subresourceInfo } from './subresource-info.ts';

const objectVerbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch'];
const withoutCollection = objectVerbs.filter((verb) => verb !== 'deletecollection');
const readingVerbs = ['delete', 'deletecollection', 'get', 'list', 'watch'];

interface Document {
  readonly generation: number;
  readonly made: Promise<{ body: readonly Buffer[]; length: number; etag: string }>;
}

/** The encoded JSON of each object, cached as long as the object exists. */
type Texts<K extends object> = WeakMap<K, Buffer>;

/**
 * Serves the discovery endpoints: /api, /apis and the paths below them. The JSON of each group and resource is cached,
 * so that a change only encodes the affected parts again.
 */
export class Discovery {
  readonly #groups: GroupVersions;
  readonly #subresources: SubresourceTable;
  readonly #documents = new Map<string, Document>();
  readonly #aggregated = new Map<AggregatedVersion, Texts<ApiGroup>>();
  readonly #apiGroups: Texts<ApiGroup> = new WeakMap();
  readonly #discovered = new WeakMap<Served, { readonly verbs: readonly string[]; readonly text: string }>();

  constructor(groups: GroupVersions, subresources: SubresourceTable) {
    this.#groups = groups;
    this.#subresources = subresources;
  }

  /**
   * Serves /api, /apis, /apis/GROUP, /api/v1 and /apis/GROUP/VERSION. Returns undefined for other paths.
   * @param advertised the advertised address of the apiserver, for /api
   */
  async answer(context: RequestContext, advertised: string): Promise<Answer | undefined> {
    const path = context.info.path.replace(/\/+$/, '');
    if (path === '/api' || path === '/apis') {
      // All clients share the aggregated document. Without it, an older collector reads the list of each group.
      const version = isOlderCollector(context) ? undefined : aggregatedVersion(context.headers.accept ?? '');
      if (version !== undefined) return this.#aggregate(context, path === '/api', version);
      return path === '/api' ? jsonAnswer(200, apiVersions(advertised), { vary: 'Accept' }) : this.#groupList();
    }
    const [, root, first, second, more] = path.split('/');
    if (more !== undefined) return undefined;
    if (root === 'api' && first === 'v1' && second === undefined) return this.#resourceList(context, '', 'v1');
    if (root !== 'apis' || first === undefined || first === '') return undefined;
    if (second !== undefined) return this.#resourceList(context, first, second);
    const group = this.#groups.group(first);
    return group && jsonAnswer(200, { kind: 'APIGroup', apiVersion: 'v1', ...apiGroup(group) });
  }

  async #groupList(): Promise<Answer> {
    const groups = this.#groups.groups.filter(({ name }) => name !== '');
    const parts = await partsOf(groups, this.#apiGroups, (group) => JSON.stringify(apiGroup(group)));
    const body = listOf('{"kind":"APIGroupList","apiVersion":"v1","groups":[', parts);
    return { status: 200, contentType, body, length: lengthOf(body), headers: { vary: 'Accept' } };
  }

  #resourceList(context: RequestContext, group: string, version: string): Answer | undefined {
    const found = this.#groups.find(group, version);
    if (!found) return undefined;
    const resources = found.resources.flatMap((served) => [
      apiResource(served, context),
      ...this.#subresourcesOf(served).map((name) => apiSubresource(served, name)),
    ]);
    return jsonAnswer(200, {
      kind: 'APIResourceList',
      apiVersion: 'v1',
      groupVersion: group === '' ? version : `${group}/${version}`,
      resources: resources.sort((a, b) => (a.name < b.name ? -1 : 1)),
    });
  }

  #subresourcesOf({ resource }: Served): string[] {
    return resource.subresources
      .filter((name) => name === 'status' || resource.custom || this.#subresources.has(`${resource.plural}/${name}`))
      .toSorted();
  }

  async #aggregate(context: RequestContext, core: boolean, version: AggregatedVersion): Promise<Answer> {
    const key = `${core ? 'api' : 'apis'} ${version}`;
    const { body, length, etag } = await this.#document(key, () => this.#aggregatedList(core, version));
    const type = `${contentType};g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
    const headers = { etag, vary: 'Accept', 'cache-control': 'public' };
    if (context.headers['if-none-match'] === etag) return { status: 304, contentType: type, body: '', headers };
    return { status: 200, contentType: type, body, length, headers };
  }

  /** Returns a cached document, or builds it if the served resources have changed or the last attempt has failed. */
  #document(key: string, build: () => Document['made']): Document['made'] {
    const { generation } = this.#groups;
    const known = this.#documents.get(key);
    if (known?.generation === generation) return known.made;
    const document = { generation, made: build() };
    this.#documents.set(key, document);
    document.made.catch(() => {
      if (this.#documents.get(key) === document) this.#documents.delete(key);
    });
    return document.made;
  }

  async #aggregatedList(core: boolean, version: AggregatedVersion): Document['made'] {
    const groups = this.#groups.groups.filter(({ name }) => (name === '') === core);
    const known = this.#aggregated.get(version) ?? new WeakMap<ApiGroup, Buffer>();
    this.#aggregated.set(version, known);
    const parts = await partsOf(groups, known, (group) => this.#aggregatedGroup(group));
    const head = `{"kind":"APIGroupDiscoveryList","apiVersion":"apidiscovery.k8s.io/${version}","metadata":{},"items":[`;
    const body = listOf(head, parts);
    const hash = createHash('sha512');
    for (const part of body) {
      hash.update(part);
      if (isTimeSliceOver()) await nextTimeSlice();
    }
    return { body, length: lengthOf(body), etag: JSON.stringify(hash.digest('hex').toUpperCase()) };
  }

  #aggregatedGroup({ name, versions }: ApiGroup): string {
    const metadata = name === '' ? { creationTimestamp: null } : { name, creationTimestamp: null };
    const texts = versions.map(({ version, remote, resources }) => {
      const listed = remote
        ? JSON.stringify(remote.resources)
        : `[${resources.map((each) => this.#discover(each)).join()}]`;
      const freshness = remote?.isStale ? 'Stale' : 'Current';
      return `{"version":${JSON.stringify(version)},"resources":${listed},"freshness":"${freshness}"}`;
    });
    return `{"metadata":${JSON.stringify(metadata)},"versions":[${texts.join()}]}`;
  }

  /**
   * Returns a resource as JSON for aggregated discovery. Its verbs can change: custom resources whose definition is
   * being deleted cannot be created.
   */
  #discover(served: Served): string {
    const verbs = verbsOf(served);
    const known = this.#discovered.get(served);
    if (known?.verbs === verbs) return known.text;
    const text = JSON.stringify(this.#discovery(served, verbs));
    this.#discovered.set(served, { verbs, text });
    return text;
  }

  #discovery(served: Served, verbs: readonly string[]): object {
    const { resource } = served;
    const { group, version, kind } = resource;
    const subresources = this.#subresourcesOf(served).map((name) => {
      const facts = subresourceInfo(resource, name);
      const responseKind = { group: facts.group ?? group, version: facts.version ?? version, kind: facts.kind };
      return { subresource: name, responseKind, verbs: facts.verbs };
    });
    return {
      resource: resource.plural,
      responseKind: { group, version, kind },
      scope: resource.namespaced ? 'Namespaced' : 'Cluster',
      singularResource: resource.singular,
      verbs,
      ...names(served),
      ...(subresources.length > 0 ? { subresources } : {}),
    };
  }
}

const contentType = 'application/json';
const comma = Buffer.from(',');
const end = Buffer.from(']}\n');

/**
 * Returns the encoded JSON of each group, in the order of the groups. Gives other tasks a turn while it encodes missing
 * ones.
 */
async function partsOf(
  groups: readonly ApiGroup[],
  known: Texts<ApiGroup>,
  make: (group: ApiGroup) => string,
): Promise<Buffer[]> {
  const parts: Buffer[] = [];
  for (const group of groups) {
    let part = known.get(group);
    if (part === undefined) {
      part = unpooled(make(group));
      known.set(group, part);
      if (isTimeSliceOver()) await nextTimeSlice();
    }
    parts.push(part);
  }
  return parts;
}

function listOf(head: string, parts: readonly Buffer[]): Buffer[] {
  const body: Buffer[] = [Buffer.from(head)];
  for (const [i, part] of parts.entries()) {
    if (i > 0) body.push(comma);
    body.push(part);
  }
  body.push(end);
  return body;
}

function lengthOf(parts: readonly Buffer[]): number {
  let length = 0;
  for (const part of parts) length += part.length;
  return length;
}

function apiGroup({ name, versions }: ApiGroup): object {
  const listed = versions.map(({ version }) => ({ groupVersion: `${name}/${version}`, version }));
  return { name, versions: listed, preferredVersion: listed[0] };
}

type AggregatedVersion = 'v2' | 'v2beta1';

/** Returns the requested version of aggregated discovery, or undefined if the client prefers the unaggregated form. */
function aggregatedVersion(accept: string): AggregatedVersion | undefined {
  for (const range of accept.split(',')) {
    const [type, ...parameters] = range.split(';').map((part) => part.trim());
    if (type !== 'application/json') continue;
    if (!parameters.includes('as=APIGroupDiscoveryList')) return undefined;
    if (!parameters.includes('g=apidiscovery.k8s.io')) continue;
    if (parameters.includes('v=v2')) return 'v2';
    if (parameters.includes('v=v2beta1')) return 'v2beta1';
  }
  return undefined;
}

function apiVersions(advertised: string): object {
  return {
    kind: 'APIVersions',
    versions: ['v1'],
    serverAddressByClientCIDRs: [{ clientCIDR: '0.0.0.0/0', serverAddress: advertised }],
  };
}

function verbsOf({ resource, strategy }: Served): readonly string[] {
  if (resource.verbs) return resource.verbs;
  if (strategy.rejectsNewObjects?.()) return readingVerbs;
  return resource.noCollectionDelete ? withoutCollection : objectVerbs;
}

function names({ resource }: Served): object {
  return {
    ...(resource.shortNames.length > 0 ? { shortNames: resource.shortNames } : {}),
    ...(resource.categories.length > 0 ? { categories: resource.categories } : {}),
  };
}

function apiResource(served: Served, context: RequestContext) {
  const { resource, cache } = served;
  return {
    name: resource.plural,
    singularName: resource.singular,
    namespaced: resource.namespaced,
    kind: resource.kind,
    verbs: verbsForClient(verbsOf(served), resource, context),
    ...names(served),
    ...(resource.stored === false ? {} : { storageVersionHash: storageHash(cache.encoding) }),
  };
}

/**
 * Returns the storageVersionHash, as in upstream. It changes with the version in which objects are stored, which tells
 * clients to migrate them.
 */
function storageHash({ apiVersion, kind }: { apiVersion: string; kind: string }): string {
  const text = apiVersion.includes('/') ? `${apiVersion}/${kind}` : `/${apiVersion}/${kind}`;
  return createHash('sha256').update(text).digest().subarray(0, 8).toString('base64');
}

function apiSubresource({ resource }: Served, name: string) {
  const { kind, group, version, verbs } = subresourceInfo(resource, name);
  return {
    name: `${resource.plural}/${name}`,
    singularName: '',
    namespaced: resource.namespaced,
    ...(group === undefined ? {} : { group, version }),
    kind,
    verbs,
  };
}

/** Returns a function that loads the code for OpenAPI documents when it is first called. */
export function createOpenApiLoader(groups: GroupVersions): () => Promise<OpenApiEndpoints> {
  let loaded: Promise<OpenApiEndpoints> | undefined;
  const load = async (): Promise<OpenApiEndpoints> => {
    try {
      const { OpenApiEndpoints } = await import('./openapi.ts');
      return new OpenApiEndpoints(groups);
    } catch (error) {
      // The next request tries again.
      loaded = undefined;
      throw error;
    }
  };
  return () => (loaded ??= load());
}
