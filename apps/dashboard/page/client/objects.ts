import type { Status } from '@wherry/apimachinery';
import { request, type Query } from './request.ts';
import {
  collectionPath,
  objectPath,
  type KubeList,
  type KubeObject,
  type ObjectRef,
  type ResourceRef,
} from './resource.ts';

/** Field manager of all changes that the page makes. */
export const fieldManager = 'wherry-dashboard';

export interface ListOptions {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
  /** Lists the objects as they were at this version. */
  readonly resourceVersion?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export function getObject<T = KubeObject>(ref: ObjectRef, signal?: AbortSignal): Promise<T> {
  return request('GET', objectPath(ref), { signal });
}

export async function listObjects<T = KubeObject>(
  resource: ResourceRef,
  options: ListOptions = {},
): Promise<KubeList<T>> {
  const path = collectionPath(resource, options.namespace);
  const list = await request<KubeList<T>>('GET', path, { query: listQuery(options), signal: options.signal });
  // Servers omit these fields in the items of a list, but not in the events of a watch.
  const type = { apiVersion: list.apiVersion, kind: list.kind?.replace(/List$/, '') };
  return { ...list, items: list.items.map((item) => ({ ...type, ...item })) };
}

export function createObject<T = KubeObject>(resource: ResourceRef, object: KubeObject, query?: Query): Promise<T> {
  const path = collectionPath(resource, object.metadata.namespace);
  return request('POST', path, { body: object, query: { fieldManager: fieldManager, ...query } });
}

export function replaceObject<T = KubeObject>(ref: ObjectRef, object: KubeObject, query?: Query): Promise<T> {
  return request('PUT', objectPath(ref), { body: object, query: { fieldManager: fieldManager, ...query } });
}

/** Changes the given fields, as a JSON merge patch: null removes a field, and lists are replaced. */
export function patchObject<T = KubeObject>(ref: ObjectRef, patch: object, subresource?: string): Promise<T> {
  return request('PATCH', objectPath(ref, subresource), {
    body: patch,
    contentType: 'application/merge-patch+json',
    query: { fieldManager: fieldManager },
  });
}

export function deleteObject(
  ref: ObjectRef,
  options: { gracePeriodSeconds?: number } = {},
): Promise<Status | KubeObject> {
  return request('DELETE', objectPath(ref), {
    body: { kind: 'DeleteOptions', apiVersion: 'v1', propagationPolicy: 'Background', ...options },
  });
}

export function listQuery(options: ListOptions): Query {
  const { labelSelector, fieldSelector, limit, resourceVersion } = options;
  return {
    labelSelector: labelSelector || undefined,
    fieldSelector: fieldSelector || undefined,
    limit,
    continue: options.continue,
    // A continue token already contains the version.
    ...(resourceVersion === undefined || options.continue !== undefined
      ? {}
      : { resourceVersion, resourceVersionMatch: 'Exact' }),
  };
}
