import { dropDisabledFields } from '@wherry/api/defaults';
import { conflict, deepEqual, invalid, notFound, optimisticLockMessage, type KubeObject } from '@wherry/apimachinery';
import { apiserverUser } from '../access/identify.ts';
import { mutate, validate } from '../admission/chain.ts';
import type { ServerRegistry, SubresourceShape } from '../admission/plugin.ts';
import type { Entry } from '../cache/entry.ts';
import { pauseIfBlocking } from '../event-loop/time-slices.ts';
import { commitDelete, commitPut, dryRunEntry } from '../registry/commit.ts';
import { loadValidation } from '../registry/load-validation.ts';
import { groupResource, keepSystemMetadata, removeRepeatedOwners } from '../registry/object-meta.ts';
import { servedObject, convertEntry, storageKey, type Served } from '../registry/served.ts';
import { addSideEffects, noSideEffects, type SideEffects, type Strategy } from '../registry/strategy.ts';
import { needsReencryption } from '../storage/encryption/encrypted-storage.ts';
import { reportWrite } from '../request/context.ts';
import { isEvent } from './create.ts';
import { ensureStatus } from './empty-status.ts';
import { haveSameFieldManagers, updateManagedFields, withoutManagedFields } from './managed-fields.ts';
import { updateErrors } from './update-errors.ts';
import type { WriteOptions } from './write-options.ts';

export interface UpdateOptions extends WriteOptions {
  /**
   * The subresource; empty for the object itself. For subresources other than `status`, `produce` must leave all other
   * fields unchanged.
   */
  readonly subresource: string;
  /** Whether the client has sent the whole object. The strategy decides whether it may omit resourceVersion. */
  readonly whole?: boolean | undefined;
  /** Whether the object already has its new managed fields, as after a server-side apply. */
  readonly applied?: boolean | undefined;
  /** The schema of the subresource, for admission; undefined if it has the schema of the object. */
  readonly shape?: SubresourceShape | undefined;
  /** Whether to skip strategy and validation, for the apiserver's own status and subresources that change one field. */
  readonly raw?: boolean | undefined;
}

/**
 * Reads the newest object, calls `produce` for the new one (which must not share parts with the old one), and writes
 * it. If another write came first, it starts again, so only callers that name a resourceVersion see a conflict.
 */
export async function updateObject(
  registry: ServerRegistry,
  served: Served,
  key: string,
  name: string,
  options: UpdateOptions,
  produce: (old: KubeObject, entry: Entry) => KubeObject | Promise<KubeObject>,
): Promise<Entry> {
  const { hub, retries } = registry;
  const updated = await retries.run(storageKey(served, key), options.context, async () => {
    await hub.sync();
    await pauseIfBlocking();
    const found = served.cache.get(key);
    if (found === undefined) throw notFound(groupResource(served), name);
    const entry = served.converter ? await convertEntry(served.converter, found) : found;
    const old = servedObject(served, entry);
    const object = await produce(old, entry);
    checkVersion(served, object, entry, options);
    await pauseIfBlocking();
    const effects = noSideEffects();
    if (!options.applied && (!options.raw || options.subresource === 'status')) {
      await updateManagedFields(registry, served, object, old, options.subresource, options);
    }
    if (!options.raw) await prepare(registry, served, object, old, options, effects);
    delete object.metadata.resourceVersion;
    await pauseIfBlocking();
    const done = await write(registry, served, entry, object, old, options, effects);
    if (done && done.revision !== entry.revision) reportWrite(options.context, done);
    return done;
  });
  if (updated === undefined) throw conflict(groupResource(served), name, optimisticLockMessage);
  return updated;
}

function checkVersion(served: Served, object: KubeObject, entry: Entry, options: UpdateOptions): void {
  const sent = object.metadata.resourceVersion ?? '';
  if (sent === String(entry.revision)) return;
  if (sent === '' || sent === '0') {
    if (!options.whole || served.strategy.allowsUnconditionalUpdate) return;
    // Upstream names the resource here, not the kind.
    const { group, plural } = served.resource;
    throw invalid({ group, kind: plural }, object.metadata.name, [
      {
        type: 'FieldValueInvalid',
        field: 'metadata.resourceVersion',
        badValue: 0,
        detail: 'must be specified for an update',
      },
    ]);
  }
  if (!/^\d+$/.test(sent)) {
    throw invalid(served.resource, object.metadata.name, [
      {
        type: 'FieldValueInvalid',
        field: 'metadata.resourceVersion',
        badValue: sent,
        detail: `strconv.ParseUint: parsing ${JSON.stringify(sent)}: invalid syntax`,
      },
    ]);
  }
  throw conflict(groupResource(served), object.metadata.name, optimisticLockMessage);
}

async function prepare(
  registry: ServerRegistry,
  served: Served,
  object: KubeObject,
  old: KubeObject,
  options: UpdateOptions,
  effects: SideEffects,
): Promise<void> {
  const { strategy, resource } = served;
  const { subresource } = options;
  keepSystemMetadata(served, object, old, options.whole || subresource === 'scale');
  const request = {
    ...options,
    operation: 'UPDATE',
    served,
    namespace: old.metadata.namespace ?? '',
    name: old.metadata.name,
    subresource,
    object,
    old,
    effects,
  } as const;
  await mutate(registry, request);
  removeRepeatedOwners(object.metadata, options.warn);
  for (const warning of dropDisabledFields(resource.schema, object, old)) options.warn?.(warning);
  const part = strategy.subresources?.[subresource];
  if (part !== undefined) part.prepare(object, old, options.now);
  else if (subresource === 'status') {
    keepAllButStatus(strategy, object, old);
    strategy.prepareForStatusUpdate?.(object, old, options.now);
  } else {
    if (strategy.hasStatus) keepField(object, old, 'status');
    strategy.prepareForUpdate?.(object, old, options.now);
    if (strategy.countsGeneration) countGeneration(served, object, old);
  }
  ensureStatus(served, object);
  await pauseIfBlocking();
  const errors = await updateErrors(served, object, old, subresource);
  if (errors.length === 0 && strategy.checkUpdate)
    errors.push(...(await strategy.checkUpdate(object, old, options.now)));
  if (errors.length > 0) throw invalid(resource, old.metadata.name, errors);
  if (options.warn && (subresource === '' || subresource === 'scale')) {
    const { warningsAbout } = await loadValidation();
    await pauseIfBlocking();
    for (const warning of warningsAbout(resource, object, old)) options.warn(warning);
  }
  await validate(registry, request);
}

async function write(
  registry: ServerRegistry,
  served: Served,
  entry: Entry,
  object: KubeObject,
  old: KubeObject,
  options: UpdateOptions,
  effects: SideEffects,
): Promise<Entry | undefined> {
  if (isReleased(served, object, old)) {
    const released = addSideEffects(effects, served.strategy.allocator?.forDelete(old));
    const deleted = options.dryRun ? entry : await commitDelete(registry, served, entry, released);
    return deleted && dryRunEntry(served, entry.key, deleted.revision, object);
  }
  if (options.subresource === '') addSideEffects(effects, served.strategy.allocator?.forUpdate(object, old));
  const isUnchanged = hasSameContent(served, object, old) && haveSameFieldManagers(object, old);
  if (isUnchanged && (options.dryRun || !(await needsMigration(registry, served, entry.key)))) return entry;
  if (options.dryRun) return dryRunEntry(served, entry.key, entry.revision, object);
  const lease = isEvent(served) ? await registry.eventLeases.leaseFor(options.now) : undefined;
  const isBookkeeping = options.subresource === 'status' || options.user === apiserverUser;
  const putOptions = { effects, lease, isBookkeeping, warn: options.warn };
  // The version of the request may lack fields of the stored object, which a migration must keep.
  if (isUnchanged && served.conversion)
    return commitPut(registry, { ...served, conversion: undefined }, entry.key, entry, entry.object, putOptions);
  return commitPut(registry, served, entry.key, entry, object, putOptions);
}

/**
 * Whether an object is stored in an old version or with an old encryption key. As in upstream, it is then written even
 * without a change, so that replacing every object with itself migrates the storage.
 */
async function needsMigration({ hub: { storage } }: ServerRegistry, served: Served, key: string): Promise<boolean> {
  if (served.resource.custom) {
    // Without a conversion webhook, the cache has all objects in the storage version. Only the store has the real one.
    const { kv } = await storage.get(storageKey(served, key));
    const { head } = served.cache.encoding;
    if (kv !== undefined && Buffer.compare(kv.value.subarray(0, head.length), head) !== 0) return true;
  }
  return needsReencryption(storage, storageKey(served, key));
}

/** Compares the stored forms, because a converted object can have null where a decoded one has no value. */
function hasSameContent({ conversion }: Served, object: KubeObject, old: KubeObject): boolean {
  const content = (one: KubeObject) => withoutManagedFields(conversion ? conversion.toStorage(one) : one);
  return deepEqual(content(object), content(old));
}

/** Whether the update removes the last finalizer of a deleted object, which deletes it for good. */
function isReleased(served: Served, object: KubeObject, old: KubeObject): boolean {
  const { metadata } = old;
  if (metadata.deletionTimestamp === undefined || (metadata.deletionGracePeriodSeconds ?? 0) !== 0) return false;
  if ((object.metadata.finalizers?.length ?? 0) > 0 || served.strategy.isHeld?.(object)) return false;
  return (metadata.finalizers?.length ?? 0) > 0 || (served.strategy.isHeld?.(old) ?? false);
}

/**
 * A status update changes only the status and, for most kinds, the metadata. For example, upstream's cloud controllers
 * add and remove the finalizers of Services like this.
 */
function keepAllButStatus(strategy: Strategy, object: KubeObject, old: KubeObject): void {
  const to = object as unknown as Record<string, unknown>;
  const from = old as unknown as Record<string, unknown>;
  for (const name of new Set([...Object.keys(to), ...Object.keys(from)])) {
    if (name !== 'status' && name !== 'metadata') keepField(object, old, name);
  }
  if (!strategy.keepsMetadataInStatusUpdates) return;
  const { managedFields, resourceVersion } = object.metadata;
  object.metadata = { ...old.metadata, managedFields, resourceVersion };
}

function keepField(object: KubeObject, old: KubeObject, name: string): void {
  const to = object as unknown as Record<string, unknown>;
  const value = (old as unknown as Record<string, unknown>)[name];
  if (value === undefined) delete to[name];
  else to[name] = value;
}

function countGeneration(served: Served, object: KubeObject, old: KubeObject): void {
  const to = object as unknown as Record<string, unknown>;
  const from = old as unknown as Record<string, unknown>;
  const fields = served.strategy.generationFields ?? ['spec'];
  if (fields.every((field) => deepEqual(to[field], from[field]))) return;
  object.metadata.generation = (old.metadata.generation ?? 0) + 1;
}
