import { setTimeout as sleep } from 'node:timers/promises';
import { isNotFound } from '@wherry/apimachinery';
import { apiserverUser } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Entry } from '../cache/entry.ts';
import type { Served } from '../registry/served.ts';
import { deleteObject } from '../writes/delete.ts';

const pollMs = 200;
/** Number of parallel deletions, which the store then commits together. */
const atOnce = 32;

/** Deletes all objects of a resource. Resolves when they are gone, so only after all their finalizers were removed. */
export async function deleteAllInstances(registry: ServerRegistry, served: Served, signal: AbortSignal): Promise<void> {
  /** Objects that are already being deleted and only wait for their finalizers. */
  const deleted = new Set<string>();
  for (;;) {
    await registry.hub.sync();
    if (served.cache.size === 0 || signal.aborted) return;
    const left = served.cache.size === deleted.size ? [] : served.cache.list().filter(({ key }) => !deleted.has(key));
    for (let i = 0; i < left.length && !signal.aborted; i += atOnce)
      await Promise.all(left.slice(i, i + atOnce).map((entry) => remove(registry, served, entry, deleted)));
    if (served.cache.size > 0) await sleep(pollMs, undefined, { ref: false });
  }
}

async function remove(registry: ServerRegistry, served: Served, entry: Entry, deleted: Set<string>): Promise<void> {
  const { key, object } = entry;
  try {
    if (object.metadata.deletionTimestamp === undefined)
      await deleteObject(registry, served, key, object.metadata.name, {}, { user: apiserverUser, now: registry.now() });
    deleted.add(key);
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
