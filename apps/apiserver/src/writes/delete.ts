import type { DeleteOptions } from '@wherry/api';
import { clone, conflict, notFound, type KubeObject } from '@wherry/apimachinery';
import { mutate, validate } from '../admission/chain.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Entry } from '../cache/entry.ts';
import { commitDelete, commitPut, dryRunEntry } from '../registry/commit.ts';
import { groupResource, formatMetaTime } from '../registry/object-meta.ts';
import { servedObject, convertEntry, storageKey, type Served } from '../registry/served.ts';
import { addSideEffects, noSideEffects } from '../registry/strategy.ts';
import { reportWrite } from '../request/context.ts';
import type { WriteOptions } from './write-options.ts';

export interface DeletionResult {
  entry: Entry;
  /** False while the object waits for its grace period or its finalizers. */
  gone: boolean;
}

const foreground = 'foregroundDeletion';
const orphan = 'orphan';

/**
 * Deletes an object or starts its graceful deletion.
 * @throws {StatusError} 404, 409 for a failed precondition, or the error of an admission plugin
 */
export async function deleteObject(
  registry: ServerRegistry,
  served: Served,
  key: string,
  name: string,
  options: DeleteOptions,
  by: Pick<WriteOptions, 'user' | 'now' | 'warn' | 'context'>,
): Promise<DeletionResult> {
  const { hub, retries } = registry;
  const result = await retries.run(storageKey(served, key), by.context, async () => {
    await hub.sync();
    const found = served.cache.get(key);
    if (found === undefined) throw notFound(groupResource(served), name);
    const entry = served.converter ? await convertEntry(served.converter, found) : found;
    const old = servedObject(served, entry);
    checkPreconditions(served, entry, old, options);
    const effects = noSideEffects();
    const request = {
      ...by,
      operation: 'DELETE',
      served,
      namespace: old.metadata.namespace ?? '',
      name,
      subresource: '',
      dryRun: (options.dryRun?.length ?? 0) > 0,
      deleteOptions: options,
      old,
      effects,
    } as const;
    await mutate(registry, request);
    await validate(registry, request);
    const next = planDeletion(served, old, options, by.now);
    if (next === 'unchanged') return { entry, gone: false };
    if ((options.dryRun?.length ?? 0) > 0) return { entry, gone: next === undefined };
    const done =
      next === undefined
        ? await commitDelete(
            registry,
            served,
            entry,
            addSideEffects(effects, served.strategy.allocator?.forDelete(old)),
          )
        : await commitPut(registry, served, key, entry, next, { effects, isBookkeeping: true });
    if (done === undefined) return undefined;
    reportWrite(by.context, done);
    if (next !== undefined) return { entry: done, gone: false };
    if (served.strategy.graceSeconds === undefined) return { entry: done, gone: true };
    return { entry: await dryRunEntry(served, key, done.revision, withoutGrace(old, by.now)), gone: true };
  });
  if (result === undefined)
    throw conflict(groupResource(served), name, 'the object has been modified; please try again');
  return result;
}

/**
 * Computes the next state of a deleted object. Returns undefined to remove it now, 'unchanged' if its deletion is
 * already in progress, and otherwise the object to store.
 */
export function planDeletion(
  served: Served,
  old: KubeObject,
  options: DeleteOptions,
  now: Date,
): KubeObject | 'unchanged' | undefined {
  const { strategy } = served;
  const finalizers = finalizersAfter(old.metadata.finalizers ?? [], options, strategy.orphansByDefault ?? false);
  const held = finalizers.length > 0 || (strategy.isHeld?.(old) ?? false);
  const grace = strategy.graceSeconds?.(old, options.gracePeriodSeconds) ?? 0;
  const before = old.metadata;
  const pending = before.deletionTimestamp !== undefined;
  if (grace === 0 && !held) return undefined;
  const remaining = pending ? Math.min(grace, before.deletionGracePeriodSeconds ?? 0) : grace;
  const same = finalizers.join() === (before.finalizers ?? []).join();
  if (pending && same && remaining === (before.deletionGracePeriodSeconds ?? 0)) return 'unchanged';
  const object = clone(old);
  const meta = object.metadata;
  if (finalizers.length > 0) meta.finalizers = finalizers;
  else delete meta.finalizers;
  meta.deletionGracePeriodSeconds = remaining;
  if (!pending || remaining < (before.deletionGracePeriodSeconds ?? 0)) {
    meta.deletionTimestamp = formatMetaTime(new Date(now.getTime() + remaining * 1_000));
  }
  if (!pending && (meta.generation ?? 0) > 0) meta.generation = (meta.generation ?? 0) + 1;
  strategy.prepareForDeletion?.(object, now);
  return object;
}

/** Returns the last state of a deleted object for the response. As in upstream, it has a grace period of 0 seconds. */
function withoutGrace(old: KubeObject, now: Date): KubeObject {
  const { deletionTimestamp, generation = 0 } = old.metadata;
  const metadata = { ...old.metadata, deletionGracePeriodSeconds: 0 };
  if (deletionTimestamp === undefined) {
    metadata.deletionTimestamp = formatMetaTime(now);
    if (generation > 0) metadata.generation = generation + 1;
  }
  return { ...old, metadata };
}

function finalizersAfter(present: readonly string[], options: DeleteOptions, orphansByDefault: boolean): string[] {
  const kept = present.filter((name) => name !== foreground && name !== orphan);
  if (options.propagationPolicy === 'Orphan' || options.orphanDependents === true) return [...kept, orphan];
  if (options.propagationPolicy === 'Foreground') return [...kept, foreground];
  if (options.propagationPolicy === 'Background' || options.orphanDependents === false) return kept;
  return orphansByDefault && kept.length === present.length ? [...kept, orphan] : [...present];
}

function checkPreconditions(served: Served, entry: Entry, old: KubeObject, options: DeleteOptions): void {
  const { uid, resourceVersion } = options.preconditions ?? {};
  // Upstream names the kind here, not the resource.
  const about = { group: served.resource.group, resource: served.resource.kind };
  if (uid !== undefined && uid !== old.metadata.uid) {
    const stored = old.metadata.uid ?? '';
    const why = `the UID in the precondition (${uid}) does not match the UID in record (${stored}). The object might have been deleted and then recreated`;
    throw conflict(about, old.metadata.name, why);
  }
  if (resourceVersion !== undefined && resourceVersion !== String(entry.revision)) {
    const why = `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion in record (${entry.revision}). The object might have been modified`;
    throw conflict(about, old.metadata.name, why);
  }
}
