import type { AccessAttributes } from '@wherry/client/delegated-auth';
import { metricsGroup, metricsVersions } from './metrics-objects.ts';

export type MetricsResource = 'nodes' | 'pods';

/** A request for metrics. With an empty name, it is for a list. With an empty namespace, it is for all namespaces. */
export interface ResourceRequest {
  readonly version: string;
  readonly resource: MetricsResource;
  readonly namespace: string;
  readonly name: string;
}

const resourcePath = new RegExp(
  `^/apis/${metricsGroup.replaceAll('.', '\\.')}/(${metricsVersions.join('|')})/(?:namespaces/([^/]+)/(?=pods))?(nodes|pods)(?:/([^/]+))?/?$`,
);

/** Parses the path of a request for metrics. Returns undefined for other paths. */
export function parseResourcePath(pathname: string): ResourceRequest | undefined {
  const [, version = '', namespace = '', resource, name = ''] = resourcePath.exec(pathname) ?? [];
  if (resource === undefined || (resource === 'pods' && namespace === '' && name !== '')) return undefined;
  const decoded = [namespace, name].map(decode);
  if (decoded.includes(undefined)) return undefined;
  return { version, resource: resource as MetricsResource, namespace: decoded[0] ?? '', name: decoded[1] ?? '' };
}

function decode(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    // The path has an invalid percent-encoding.
    return undefined;
  }
}

const writeVerbs: Readonly<Record<string, string>> = {
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/** Returns the attributes of a request for a SubjectAccessReview, which checks the permission. */
export function accessAttributes(method: string, url: URL): AccessAttributes {
  const request = parseResourcePath(url.pathname);
  if (request === undefined) return { nonResourceAttributes: { verb: method.toLowerCase(), path: url.pathname } };
  const { version, resource, namespace, name } = request;
  const collectionVerb = isWatch(url.searchParams) ? 'watch' : 'list';
  const readVerb = name === '' ? collectionVerb : 'get';
  const writeVerb = method === 'DELETE' && name === '' ? 'deletecollection' : writeVerbs[method];
  const verb = writeVerb ?? readVerb;
  return { resourceAttributes: { verb, group: metricsGroup, version, resource, namespace, name } };
}

export function isWatch(query: URLSearchParams): boolean {
  return ['1', 'true'].includes(query.get('watch') ?? '');
}
