import type { KubeObject } from '@wherry/apimachinery';
import type { Storage } from '@wherry/store';
import {
  registerPendingWrite,
  encodeForStorage,
  entryFromStorage,
  toStorageFormat,
  type Entry,
} from '../cache/entry.ts';
import { convertEntry, storageKey, type Served } from './served.ts';
import type { SideEffects } from './strategy.ts';

const none: SideEffects = { compares: [], operations: [] };

/**
 * Writes an object and its side effects in one transaction, if the stored object is still `current` (undefined for a
 * new object). Returns undefined if another write came first; then nothing has changed.
 */
export async function commitPut(
  storage: Storage,
  served: Served,
  key: string,
  current: Entry | undefined,
  object: KubeObject,
  options: { effects?: SideEffects | undefined; lease?: number | undefined } = {},
): Promise<Entry | undefined> {
  const { encoding } = served.cache;
  const { converter } = served;
  const write = toStorageFormat(encoding, converter ? await converter.toStorage(object) : stored(served, object));
  const { value } = write;
  // Convert the response before the write, so that a failing webhook changes nothing.
  const converted = converter && (await convertEntry(converter, entryFromStorage(key, 0, value, encoding)));
  const effects = options.effects ?? none;
  const full = storageKey(served, key);
  registerPendingWrite(full, write);
  try {
    const result = await storage.txn({
      compares: [unchanged(served, key, current), ...effects.compares],
      success: [
        { type: 'put', key: full, value, ...(options.lease === undefined ? {} : { lease: options.lease }) },
        ...effects.operations,
      ],
    });
    if (!result.succeeded) return undefined;
    if (converted) return converted.at(result.revision);
    // Usually, the cache has already received the new entry.
    const cached = served.cache.get(key);
    return cached?.revision === result.revision ? cached : entryFromStorage(key, result.revision, value, encoding);
  } finally {
    registerPendingWrite(full, undefined);
  }
}

/**
 * Deletes an object if the stored object is still `current`. Returns its last state, with the revision of the deletion,
 * or undefined if another write came first.
 */
export async function commitDelete(
  storage: Storage,
  served: Served,
  current: Entry,
  effects: SideEffects = none,
): Promise<Entry | undefined> {
  const result = await storage.txn({
    compares: [unchanged(served, current.key, current), ...effects.compares],
    success: [{ type: 'delete', key: storageKey(served, current.key) }, ...effects.operations],
  });
  return result.succeeded ? current.at(result.revision) : undefined;
}

/**
 * Returns the comparison and the write that replace another object in the same transaction. The transaction fails if
 * that object has changed in the meantime.
 */
export function replacementSideEffects(served: Served, current: Entry, object: KubeObject): SideEffects {
  const value = encodeForStorage(served.cache.encoding, object);
  return {
    compares: [unchanged(served, current.key, current)],
    operations: [{ type: 'put', key: storageKey(served, current.key), value }],
  };
}

/** Returns the entry that a write would store, for dryRun=All. */
export async function dryRunEntry(served: Served, key: string, revision: number, object: KubeObject): Promise<Entry> {
  const { encoding } = served.cache;
  const { converter } = served;
  const value = encodeForStorage(encoding, converter ? await converter.toStorage(object) : stored(served, object));
  const entry = entryFromStorage(key, revision, value, encoding);
  return converter ? convertEntry(converter, entry) : entry;
}

function stored({ conversion }: Served, object: KubeObject): KubeObject {
  return conversion ? conversion.toStorage(object) : object;
}

function unchanged(served: Served, key: string, current: Entry | undefined) {
  const full = storageKey(served, key);
  return { key: full, target: 'modRevision', op: '=', value: current?.revision ?? 0 } as const;
}
