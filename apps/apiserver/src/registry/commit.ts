import type { KubeObject } from '@wherry/apimachinery';
import type { KeyValue, TxnRequest, TxnResult } from '@wherry/store';
import {
  registerPendingWrite,
  encodeForStorage,
  entryFromStorage,
  toStorageFormat,
  type Entry,
} from '../cache/entry.ts';
import type { Registry } from './registry.ts';
import { convertEntry, storageKey, type Served } from './served.ts';
import type { SideEffects } from './strategy.ts';
import { writePriority } from './write-priority.ts';

const none: SideEffects = { compares: [], operations: [] };

export interface PutOptions {
  readonly effects?: SideEffects | undefined;
  readonly lease?: number | undefined;
  /** See WriteFacts. */
  readonly isBookkeeping: boolean;
  /** Adds a Warning header to the response. */
  readonly warn?: ((text: string) => void) | undefined;
}

/**
 * Writes an object and its side effects in one transaction, if the stored object is still `current` (undefined for a
 * new object). Returns undefined if another write came first; then nothing has changed.
 * @throws {StorageError} `no-space` if the store is too full for this write
 */
export async function commitPut(
  registry: Registry,
  served: Served,
  key: string,
  current: Entry | undefined,
  object: KubeObject,
  options: PutOptions,
): Promise<Entry | undefined> {
  const { capacity } = registry;
  const { encoding } = served.cache;
  const { converter } = served;
  const write = toStorageFormat(encoding, converter ? await converter.toStorage(object) : stored(served, object));
  const { value } = write;
  // Convert the response before the write, so that a failing webhook changes nothing.
  const converted = converter && (await convertEntry(converter, entryFromStorage(key, 0, value, encoding)));
  const effects = options.effects ?? none;
  const full = storageKey(served, key);
  // `current` may have been converted to another version.
  const before = current && (served.cache.entryAt(key, current.revision) ?? current);
  const addedBytes = value.length - (before?.storedLength ?? 0);
  const old = current && (() => current.object);
  const priority = writePriority({
    kind: encoding.kind,
    object,
    old,
    addedBytes,
    isBookkeeping: options.isBookkeeping,
  });
  capacity?.admit(priority, served.cache.memoryOf(addedBytes, current === undefined ? 1 : 0));
  registerPendingWrite(full, write);
  try {
    const result = await commit(registry, {
      compares: [unchanged(served, key, current), ...effects.compares],
      success: [
        { type: 'put', key: full, value, ...(options.lease === undefined ? {} : { lease: options.lease }) },
        ...effects.operations,
      ],
      ignoreQuota: priority === 'essential' || (priority === 'upkeep' && capacity !== undefined),
    });
    if (!result.succeeded) return undefined;
    const warning = priority === 'growth' ? capacity?.warning : undefined;
    if (warning !== undefined) options.warn?.(warning);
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
  registry: Registry,
  served: Served,
  current: Entry,
  effects: SideEffects = none,
): Promise<Entry | undefined> {
  const result = await commit(registry, {
    compares: [unchanged(served, current.key, current), ...effects.compares],
    success: [{ type: 'delete', key: storageKey(served, current.key) }, ...effects.operations],
  });
  return result.succeeded ? current.at(result.revision) : undefined;
}

/** Deletes a stored value that has no entry in the cache. Returns false if another write came first. */
export async function commitDeleteValue(registry: Registry, { key, modRevision }: KeyValue): Promise<boolean> {
  const result = await commit(registry, {
    compares: [{ key, target: 'modRevision', op: '=', value: modRevision }],
    success: [{ type: 'delete', key }],
  });
  return result.succeeded;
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

function commit({ hub: { storage }, tracing }: Registry, request: TxnRequest): Promise<TxnResult> {
  return tracing === undefined ? storage.txn(request) : tracing.commit(storage, request);
}

function stored({ conversion }: Served, object: KubeObject): KubeObject {
  return conversion ? conversion.toStorage(object) : object;
}

function unchanged(served: Served, key: string, current: Entry | undefined) {
  const full = storageKey(served, key);
  return { key: full, target: 'modRevision', op: '=', value: current?.revision ?? 0 } as const;
}
