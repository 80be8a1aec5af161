import { dropDisabledFields } from '@wherry/api/defaults';
import {
  alreadyExists,
  clone,
  invalid,
  serverTimeout,
  statusError,
  type KubeObject,
  type StatusError,
} from '@wherry/apimachinery';
import { generateName } from '@wherry/basics';
import type { KeyValue } from '@wherry/store';
import { apiserverUser } from '../access/identify.ts';
import { mutate, validate } from '../admission/chain.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import { entryFromKeyValue, type Entry } from '../cache/entry.ts';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import { commitPut, dryRunEntry } from '../registry/commit.ts';
import { loadValidation } from '../registry/load-validation.ts';
import {
  ensureNamespaceMatches,
  groupResource,
  initObjectMeta,
  removeRepeatedOwners,
} from '../registry/object-meta.ts';
import { findCachedObject } from '../registry/registry.ts';
import { cacheKey, storageKey, type Served } from '../registry/served.ts';
import { addSideEffects, noSideEffects, type SideEffects } from '../registry/strategy.ts';
import { reportWrite } from '../request/context.ts';
import { ensureStatus } from './empty-status.ts';
import { initManagedFields } from './managed-fields.ts';
import { findTemplateSources } from './template-sources.ts';
import type { WriteOptions } from './write-options.ts';

/**
 * Stores a new object. The object must be decoded and defaulted. This function changes it.
 * @throws {StatusError} 409 AlreadyExists, 422 Invalid, or the error of an admission plugin
 */
export async function createObject(
  registry: ServerRegistry,
  served: Served,
  object: KubeObject,
  namespace: string,
  options: WriteOptions,
): Promise<Entry> {
  const { resource, strategy } = served;
  const meta = object.metadata;
  const { resourceVersion = '' } = meta;
  ensureNamespaceMatches(served, meta, namespace);
  const base = (meta.name ?? '') === '' ? (meta.generateName ?? '') : undefined;
  initObjectMeta(meta, options.now);
  await pauseIfBlocking();
  // The creator must be set before mutating admission, whose changes have no field manager.
  if (options.managedFields) meta.managedFields = options.managedFields;
  else initManagedFields(registry, served, object, options);
  // An empty name is rejected by the validation below. Some strategies copy the name to labels before that.
  if (base !== undefined) meta.name = base === '' ? '' : generateName(base);
  const request = (effects: SideEffects) => {
    const { name } = meta;
    return { ...options, operation: 'CREATE', served, namespace, name, subresource: '', object, effects } as const;
  };
  await mutate(registry, request(noSideEffects()));
  removeRepeatedOwners(meta, options.warn);
  for (const warning of dropDisabledFields(resource.schema, object)) options.warn?.(warning);
  if (strategy.hasStatus && !keepsStatus(served)) delete (object as { status?: unknown }).status;
  strategy.prepareForCreate?.(object, options.now, options.user);
  ensureStatus(served, object);
  if (strategy.countsGeneration) meta.generation = 1;
  const { validateCreate, warningsAbout } = await loadValidation();
  await pauseIfBlocking();
  const errors = validateCreate(resource, object, () => findTemplateSources(registry, served, object, options.user));
  await resource.rules?.evaluateExpressions?.(object, undefined, errors);
  const findNamespace = () => registry.hub.sync().then(() => findCachedObject(registry, '/v1/namespaces', namespace));
  if (errors.length === 0 && strategy.checkNew) errors.push(...(await strategy.checkNew(object, findNamespace)));
  if (errors.length > 0) throw invalid(resource, meta.name ?? '', errors);
  await pauseIfBlocking();
  if (options.warn) for (const warning of warningsAbout(resource, object)) options.warn(warning);
  // New objects compete for the quotas of their namespace.
  const created = await registry.retries.run(namespace, options.context, async () => {
    const effects = noSideEffects();
    await validate(registry, request(effects));
    // In upstream, the storage reports this error, so it comes last and not in a dry run. Only numbers count.
    if (!options.dryRun && /^\d+$/.test(resourceVersion) && Number(resourceVersion) !== 0)
      throw statusError(500, 'InternalError', 'resourceVersion should not be set on objects to be created');
    await pauseIfBlocking();
    const entry = await tryCreate(registry, served, object, effects, options);
    if (entry) return entry;
    const other = await find(registry, served, meta.namespace ?? '', meta.name);
    if (other && base) meta.name = generateName(base);
    else if (other) throw taken(served, meta.name, other);
    return undefined;
  });
  if (created === undefined) throw serverTimeout(groupResource(served), 'create', 1);
  if (!options.dryRun) reportWrite(options.context, created);
  return created;
}

async function tryCreate(
  registry: ServerRegistry,
  served: Served,
  wanted: KubeObject,
  effects: SideEffects,
  options: WriteOptions,
): Promise<Entry | undefined> {
  // The allocator writes into the object. A failed attempt must not keep these values.
  const object = served.strategy.allocator ? clone(wanted) : wanted;
  const key = cacheKey(served, object.metadata.namespace ?? '', object.metadata.name);
  addSideEffects(effects, served.strategy.allocator?.forCreate(object));
  if (options.dryRun) {
    return (await find(registry, served, object.metadata.namespace ?? '', object.metadata.name))
      ? undefined
      : dryRunEntry(served, key, 0, object);
  }
  const lease = isEvent(served) ? await registry.eventLeases.leaseFor(options.now) : undefined;
  const isBookkeeping = options.user === apiserverUser;
  return commitPut(registry, served, key, undefined, object, { effects, lease, isBookkeeping, warn: options.warn });
}

async function find(
  registry: ServerRegistry,
  served: Served,
  namespace: string,
  name: string,
): Promise<KeyValue | undefined> {
  const found = await registry.hub.storage.get(storageKey(served, cacheKey(served, namespace, name)));
  // The next attempt must see the addresses and quotas that were taken meanwhile.
  await registry.hub.sync();
  return found.kv;
}

/** Returns the error for a new object whose name is in use. The message tells if the other object is being deleted. */
function taken(served: Served, name: string, other: KeyValue): StatusError {
  const error = alreadyExists(groupResource(served), name);
  const isReadable = other.unreadable === undefined;
  if (!isReadable || entryFromKeyValue(other, served.cache.encoding).object.metadata.deletionTimestamp === undefined)
    return error;
  const { code, reason = '', message = '', details } = error.status;
  return statusError(code ?? 409, reason, `object is being deleted: ${message}`, details);
}

export function isEvent(served: Served): boolean {
  return served.resource.kind === 'Event';
}

/** Whether a new object may have a status. Kubelets create Nodes together with their status. */
function keepsStatus(served: Served): boolean {
  return served.resource.kind === 'Node';
}
