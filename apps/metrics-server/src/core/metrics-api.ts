import { badRequest, methodNotAllowed, notFound, noSuchPath, statusError, type ObjectMeta } from '@wherry/apimachinery';
import { ascending } from '@wherry/basics/compare';
import { discoveryDocuments } from './discovery.ts';
import { selectResponseForm } from './media-type.ts';
import { metricsGroup, nodeMetrics, podMetrics, type MetricsObject, type MetricsList } from './metrics-objects.ts';
import { isWatch, parseResourcePath, type ResourceRequest } from './request-info.ts';
import { createSelectorMatcher } from './selectors.ts';
import { createMetricsTable, type IncludeObject } from './table.ts';
import type { UsageStore } from './usage-store.ts';

interface WithMetadata {
  readonly metadata: ObjectMeta;
}

/** The cached objects of an informer, by key. Only their metadata is used. */
export interface ObjectLookup {
  get(key: string): WithMetadata | undefined;
  values(): Iterable<WithMetadata>;
}

export interface MetricsSource {
  readonly nodes: ObjectLookup;
  readonly pods: ObjectLookup & { inNamespace(namespace: string): Iterable<WithMetadata> };
  readonly usage: Pick<UsageStore, 'nodeUsage' | 'podUsage'>;
  /** Returns the time in milliseconds since the epoch. */
  now(): number;
  /** Returns the time in milliseconds on the monotonic clock that `usage` uses. */
  monotonicNow(): number;
}

const kinds = { nodes: 'NodeMetrics', pods: 'PodMetrics' } as const;

/** Answers requests to metrics.k8s.io. The responses are objects to be sent as JSON. */
export class MetricsApi {
  readonly #source: MetricsSource;

  constructor(source: MetricsSource) {
    this.#source = source;
  }

  /** Returns the response to a request. @throws {StatusError} for an unsupported path, method or selector */
  answer(method: string, url: URL, accept: string | undefined): object {
    const request = parseResourcePath(url.pathname);
    const document = discoveryDocuments[url.pathname.replace(/\/$/, '')];
    if (request === undefined && document === undefined) throw noSuchPath();
    if (method !== 'GET' && method !== 'HEAD') throw methodNotAllowed();
    if (request === undefined) return document!;
    const form = selectResponseForm(accept);
    const found = request.name === '' ? this.#list(request, url.searchParams) : this.#get(request);
    return form === 'json' ? found : createMetricsTable(found, form, includeObject(url.searchParams));
  }

  #list({ version, resource, namespace }: ResourceRequest, query: URLSearchParams): MetricsList {
    if (isWatch(query)) {
      const message = `watch is not supported on resources of kind "${resource}.${metricsGroup}"`;
      throw statusError(405, 'MethodNotAllowed', message, { group: metricsGroup, kind: resource });
    }
    const isSelected = createSelectorMatcher(query);
    const items: MetricsObject[] = [];
    for (const { metadata } of this.#objects(resource, namespace)) {
      const metrics = isSelected(metadata) ? this.#metricsOf(resource, metadata) : undefined;
      if (metrics !== undefined) items.push(metrics);
    }
    const apiVersion = `${metricsGroup}/${version}`;
    return { kind: `${kinds[resource]}List`, apiVersion, metadata: {}, items: items.sort(byName) };
  }

  #objects(resource: ResourceRequest['resource'], namespace: string): Iterable<WithMetadata> {
    const { nodes, pods } = this.#source;
    if (resource === 'nodes') return nodes.values();
    return namespace === '' ? pods.values() : pods.inNamespace(namespace);
  }

  #get({ version, resource, namespace, name }: ResourceRequest): MetricsObject {
    const { nodes, pods } = this.#source;
    const key = resource === 'nodes' ? name : `${namespace}/${name}`;
    const found = resource === 'nodes' ? nodes.get(key) : pods.get(key);
    if (found === undefined) throw notFound({ group: '', resource: resource === 'nodes' ? 'node' : 'pods' }, name);
    const metrics = this.#metricsOf(resource, found.metadata);
    // Upstream's message has the kind instead of the resource.
    if (metrics === undefined) throw notFound({ group: metricsGroup, resource: kinds[resource].toLowerCase() }, key);
    return { kind: kinds[resource], apiVersion: `${metricsGroup}/${version}`, ...metrics };
  }

  #metricsOf(resource: ResourceRequest['resource'], metadata: ObjectMeta): MetricsObject | undefined {
    const { usage, now, monotonicNow } = this.#source;
    const { name, namespace, labels } = metadata;
    if (resource === 'pods') {
      const containers = usage.podUsage(`${namespace}/${name}`, monotonicNow());
      return containers && podMetrics({ name, namespace, labels }, containers, now());
    }
    const found = usage.nodeUsage(name, monotonicNow());
    return found && nodeMetrics({ name, labels }, found, now());
  }
}

function byName({ metadata: a }: MetricsObject, { metadata: b }: MetricsObject): number {
  const left = `${a.namespace ?? ''}/${a.name}`;
  const right = `${b.namespace ?? ''}/${b.name}`;
  return ascending(left, right);
}

function includeObject(query: URLSearchParams): IncludeObject {
  const value = query.get('includeObject') || 'Metadata';
  if (value === 'None' || value === 'Metadata' || value === 'Object') return value;
  throw badRequest(`unrecognized includeObject value: ${JSON.stringify(value)}`);
}
