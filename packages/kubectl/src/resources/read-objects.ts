import { isStatusReason, type Session, statusOf, throwCollected } from '@wherry/command-line';
import { type ApiResource, apiVersionOf, resourcePath } from './api-resource.ts';
import type { Unstructured } from './unstructured.ts';

/** Object that a command refers to, like resource.Info in kubectl. */
export interface ResourceInfo {
  readonly resource: ApiResource;
  /** Namespace of the object, or undefined for cluster-scoped resources. */
  readonly namespace: string | undefined;
  readonly name: string;
  /** Content from the manifest or the server. Undefined if only the name is known. */
  readonly object?: Unstructured;
  /** File name of the manifest, or empty if the object was named on the command line. */
  readonly source: string;
}

export async function getObject(session: Session, info: ResourceInfo, subresource?: string): Promise<Unstructured> {
  return await session.request<Unstructured>({
    method: 'GET',
    path: resourcePath(info.resource, info.namespace, info.name, subresource),
  });
}

/** Reads all objects, or throws the errors of those that cannot be read. */
export async function getObjects(
  session: Session,
  infos: readonly ResourceInfo[],
  subresource?: string,
): Promise<{ info: ResourceInfo; object: Unstructured }[]> {
  const found: { info: ResourceInfo; object: Unstructured }[] = [];
  const errors: unknown[] = [];
  for (const info of infos)
    await getObject(session, info, subresource).then(
      (object) => found.push({ info, object }),
      (error: unknown) => errors.push(error),
    );
  throwCollected(errors);
  return found;
}

export async function getObjectIfExists(session: Session, info: ResourceInfo): Promise<Unstructured | undefined> {
  try {
    return await getObject(session, info);
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  }
}

export interface ListOptions {
  readonly namespace: string | undefined;
  readonly selector?: string;
  readonly fieldSelector?: string;
  readonly chunkSize?: number;
}

/** Returns all objects of a resource type. The list is requested in pages. */
export async function listObjects(
  session: Session,
  resource: ApiResource,
  options: ListOptions,
): Promise<Unstructured[]> {
  const items: Unstructured[] = [];
  const query = listQuery({ chunkSize: 500, ...options });
  let next: string | undefined;
  do {
    const response = session.request<{
      kind?: string;
      metadata?: { continue?: string };
      items?: Unstructured[] | null;
    }>({
      method: 'GET',
      path: resourcePath(resource, options.namespace),
      query: { ...query, continue: next },
    });
    const page = await addListContext(resource, options, response);
    for (const item of page.items ?? []) {
      // Items of a list have no `apiVersion` and `kind`.
      items.push({ ...item, apiVersion: apiVersionOf(resource), kind: resource.kind });
    }
    next = page.metadata?.continue || undefined;
  } while (next !== undefined);
  return items;
}

export function listQuery(options: ListOptions): Record<string, string | undefined> {
  return {
    labelSelector: options.selector || undefined,
    fieldSelector: options.fieldSelector || undefined,
    limit: options.chunkSize ? String(options.chunkSize) : undefined,
  };
}

/** Adds the name of the requested resource to the server's error message, like kubectl. */
export async function addListContext<T>(resource: ApiResource, options: ListOptions, request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    const status = statusOf(error);
    if (!status || (status.reason !== 'BadRequest' && status.reason !== 'NotFound')) throw error;
    const subject = JSON.stringify(`${resource.group}/${resource.version}, Resource=${resource.plural}`);
    const { selector = '', fieldSelector = '' } = options;
    const description =
      selector === '' && fieldSelector === ''
        ? `Unable to list ${subject}`
        : `Unable to find ${subject} that match label selector ${JSON.stringify(selector)}, field selector ${JSON.stringify(fieldSelector)}`;
    const message = `${description}: ${status.message ?? ''}`;
    throw Object.assign(new Error(message), { status: { ...status, message } });
  }
}
