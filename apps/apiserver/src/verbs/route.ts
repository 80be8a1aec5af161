import { badRequest, methodNotAllowed, noSuchPath } from '@wherry/apimachinery';
import type { ServerRegistry } from '../admission/plugin.ts';
import { findServed } from '../registry/registry.ts';
import { cacheKey, type Served } from '../registry/served.ts';
import type { Answer, RequestContext } from '../request/context.ts';
import { withFieldBudget } from '../request/field-budget.ts';
import { applyPatchType } from './apply.ts';
import { checkWriteOptions } from './check-options.ts';
import { create } from './create.ts';
import { deleteNamed, deleteCollection } from './delete.ts';
import { get } from './get.ts';
import type { Handler, SubresourceTable } from './handler.ts';
import { list } from './list.ts';
import { checkPatchType, patch } from './patch.ts';
import { scaleHandlers } from './subresources/scale.ts';
import { update } from './update.ts';
import { watch } from './watch.ts';

/**
 * Calls the handler of a request for a resource.
 * @throws {StatusError} 404 if the resource is not served, and 405 if it does not support the verb
 */
export function route(
  context: RequestContext,
  registry: ServerRegistry,
  subresources: SubresourceTable,
): Promise<Answer> {
  const { info } = context;
  const served = findServed(registry, info.group, info.version, info.resource);
  if (served === undefined) throw noSuchPath();
  if (context.body === undefined && context.method !== 'DELETE')
    return routeServed(context, registry, served, subresources);
  const stored = info.name === '' ? undefined : served.cache.getIfReadable(cacheKey(served, info.namespace, info.name));
  return withFieldBudget(context, stored, () => routeServed(context, registry, served, subresources));
}

function routeServed(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  subresources: SubresourceTable,
): Promise<Answer> {
  const { info } = context;
  const { resource } = served;
  if (resource.deprecation !== undefined) context.warnings.push(resource.deprecation);
  // Without a namespace, namespaced kinds can only be listed and watched. Cluster-scoped kinds have no namespace, except
  // that the URL of a Namespace, /namespaces/a, also names the namespace whose roles allow the request. For
  // /namespaces/a/namespaces/b, these would be the roles of the wrong namespace.
  const isNamespace = info.resource === 'namespaces' && info.namespace === info.name;
  if (!served.resource.namespaced && info.namespace !== '' && !isNamespace) throw noSuchPath();
  if (served.resource.namespaced && info.namespace === '' && hasName(context)) throw noSuchPath();
  if (resource.stored === false) return routeTransient(context, registry, served, subresources);
  checkName(info.name);
  // The backend of a proxy decides which methods, queries and bodies are valid.
  if (info.subresource === 'proxy') return routeSubresource(context, registry, served, subresources);
  // HEAD is authorized like GET, but not served.
  if (context.method === 'HEAD') throw methodNotAllowed();
  const isApply = info.verb === 'patch' && info.name !== '' && checkPatchType(context, served) === applyPatchType;
  const options = optionsKinds[info.verb];
  if (options !== undefined) checkWriteOptions(options, context.query, isApply);
  if (info.subresource !== '') return routeSubresource(context, registry, served, subresources);
  // Requests for the objects of all namespaces can only read them.
  const isAllNamespaces = served.resource.namespaced && info.namespace === '';
  switch (info.verb) {
    case 'get':
      return get(context, registry, served);
    case 'list':
      return list(context, registry, served);
    case 'watch':
      if (context.method === 'GET') return watch(context, registry, served);
      break;
    case 'create':
      if (info.name === '' && !isAllNamespaces) return create(context, registry, served);
      break;
    case 'update':
      if (info.name !== '') return update(context, registry, served);
      break;
    case 'patch':
      if (info.name !== '') return patch(context, registry, served);
      break;
    case 'delete':
      return deleteNamed(context, registry, served);
    case 'deletecollection':
      if (!served.resource.noCollectionDelete && !isAllNamespaces) return deleteCollection(context, registry, served);
      break;
  }
  throw methodNotAllowed();
}

const optionsKinds: Readonly<Record<string, 'CreateOptions' | 'UpdateOptions' | 'PatchOptions'>> = {
  create: 'CreateOptions',
  update: 'UpdateOptions',
  patch: 'PatchOptions',
};

/**
 * Rejects names that are not valid in a storage key.
 * @throws {StatusError} 400
 */
function checkName(name: string): void {
  const invalidName = (why: string) => badRequest(`Name parameter invalid: ${JSON.stringify(name)}: ${why}`);
  if (name === '.' || name === '..') throw invalidName(`may not be '${name}'`);
  if (name.includes('/')) throw invalidName("may not contain '/'");
  if (name.includes('%')) throw invalidName("may not contain '%'");
}

/**
 * Whether the URL names an object. For lists and watches, `info.name` comes from a field selector and is only used for
 * authorization.
 */
function hasName(context: RequestContext): boolean {
  return context.info.name !== '' && context.info.verb !== 'list' && context.info.verb !== 'watch';
}

/** Calls the handler of a resource that is never stored, such as an access review. */
function routeTransient(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  table: SubresourceTable,
): Promise<Answer> {
  const { info } = context;
  const handler = table.get(`${info.group}/${info.resource}`)?.[info.verb];
  if (handler === undefined || info.subresource !== '') throw methodNotAllowed();
  return handler(context, registry, served);
}

function routeSubresource(
  context: RequestContext,
  registry: ServerRegistry,
  served: Served,
  table: SubresourceTable,
): Promise<Answer> {
  const { info } = context;
  if (info.subresource === 'status' && served.resource.subresources.includes('status')) {
    if (info.verb === 'get') return get(context, registry, served);
    if (info.verb === 'update') return update(context, registry, served);
    if (info.verb === 'patch') return patch(context, registry, served);
    throw methodNotAllowed();
  }
  const handlers = handlersOf(served, info.subresource, table);
  if (handlers === undefined) throw noSuchPath();
  const handler = handlers[info.verb];
  if (handler === undefined) throw methodNotAllowed();
  return handler(context, registry, served);
}

/** Returns the handlers of a subresource other than `status`, by verb. Custom resources only have `scale`. */
function handlersOf(
  { resource, scale }: Served,
  subresource: string,
  table: SubresourceTable,
): Readonly<Record<string, Handler>> | undefined {
  if (!resource.custom) return table.get(`${resource.plural}/${subresource}`);
  return scale !== undefined && subresource === 'scale' ? scaleHandlers : undefined;
}
