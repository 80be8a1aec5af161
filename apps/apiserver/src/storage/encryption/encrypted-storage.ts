import {
  StorageError,
  type Consistency,
  type KeyValue,
  type Lease,
  type ListOptions,
  type ListResult,
  type Operation,
  type Storage,
  type TxnRequest,
  type TxnResult,
  type Watch,
  type WatchBatch,
  type WatchHandlers,
} from '@wherry/store';
import type { Transformers } from './transformer.ts';

interface OpenWatch {
  watch: Watch;
  handlers: WatchHandlers;
}

/**
 * Encrypts the values of a store when they are written, and decrypts them when they are read. The storage key
 * determines the resource, and so the encryption keys. Values that cannot be decrypted are returned as `unreadable`
 * without a value, so that callers can report an error and do not treat the objects as missing.
 */
export class EncryptedStorage implements Storage {
  readonly #storage: Storage;
  #transformers: Transformers;
  readonly #watches = new Set<OpenWatch>();
  /** True if an unreadable value was reported since the last change of the encryption keys. */
  #reportedUnreadable = false;

  readonly #onUnreadable: (key: string, why: string) => void;

  /** `onUnreadable` is called for the first unreadable value, and again after a change of the encryption keys. */
  constructor(storage: Storage, transformers: Transformers, onUnreadable: (key: string, why: string) => void) {
    this.#storage = storage;
    this.#transformers = transformers;
    this.#onUnreadable = onUnreadable;
  }

  /**
   * Changes the encryption keys. If some values could not be read before, all watches end with `unavailable`, so that
   * callers read the store again.
   */
  setTransformers(transformers: Transformers): void {
    this.#transformers = transformers;
    if (!this.#reportedUnreadable) return;
    this.#reportedUnreadable = false;
    const open = Array.from(this.#watches);
    this.#watches.clear();
    for (const { watch, handlers } of open) {
      watch.close();
      handlers.onEnd(new StorageError('unavailable', 'the encryption keys have changed'));
    }
  }

  /** Whether a value must be written again because it is unencrypted, or encrypted with an old key. */
  async isStale(key: string): Promise<boolean> {
    if (this.#transformers.of(key)?.isIdentityOnly !== false) return false;
    const { kv } = await this.#storage.get(key);
    if (kv === undefined) return false;
    try {
      return this.#transformers.of(key)?.fromStorage(kv.value, key).stale ?? false;
    } catch {
      // The value has changed since the caller read it. The following write will detect the conflict.
      return false;
    }
  }

  async get(key: string, options?: { revision?: number; consistency?: Consistency }) {
    const { kv, revision } = await this.#storage.get(key, options);
    return { kv: kv && this.#open(kv), revision };
  }

  async list(prefix: string, options?: ListOptions): Promise<ListResult> {
    const result = await this.#storage.list(prefix, options);
    return { ...result, items: result.items.map((kv) => this.#open(kv)) };
  }

  async txn(request: TxnRequest): Promise<TxnResult> {
    const { success, failure } = request;
    const seal = (operation: Operation): Operation => this.#seal(operation);
    const result = await this.#storage.txn({
      ...request,
      success: success.map(seal),
      ...(failure === undefined ? {} : { failure: failure.map(seal) }),
    });
    return { ...result, results: result.results.map(({ kvs }) => ({ kvs: kvs.map((kv) => this.#open(kv)) })) };
  }

  watch(prefix: string, fromRevision: number, handlers: WatchHandlers): Watch {
    const watch = this.#storage.watch(prefix, fromRevision, {
      onBatch: (batch) => handlers.onBatch(this.#openBatch(batch)),
      onEnd: (error) => {
        this.#watches.delete(opened);
        handlers.onEnd(error);
      },
    });
    const opened: OpenWatch = { watch, handlers };
    this.#watches.add(opened);
    return {
      close: () => {
        this.#watches.delete(opened);
        watch.close();
      },
    };
  }

  grantLease(ttlSeconds: number): Promise<Lease> {
    return this.#storage.grantLease(ttlSeconds);
  }

  keepAliveLease(id: number): Promise<Lease> {
    return this.#storage.keepAliveLease(id);
  }

  revokeLease(id: number): Promise<void> {
    return this.#storage.revokeLease(id);
  }

  compact(revision: number): Promise<void> {
    return this.#storage.compact(revision);
  }

  currentRevision(consistency?: Consistency): Promise<number> {
    return this.#storage.currentRevision(consistency);
  }

  /** Does nothing, because the underlying store belongs to the caller. */
  async [Symbol.asyncDispose](): Promise<void> {}

  #seal(operation: Operation): Operation {
    if (operation.type !== 'put') return operation;
    const transformer = this.#transformers.of(operation.key);
    // The store rejects values that are not bytes, with its own message.
    if (transformer === undefined || !(operation.value instanceof Uint8Array)) return operation;
    const value = transformer.toStorage(operation.value, operation.key);
    return value === operation.value ? operation : { ...operation, value };
  }

  #open(kv: KeyValue): KeyValue {
    const transformer = this.#transformers.of(kv.key);
    if (transformer === undefined) return kv;
    try {
      const { plain } = transformer.fromStorage(kv.value, kv.key);
      return plain === kv.value ? kv : { ...kv, value: plain };
    } catch (error) {
      const why = (error as Error).message;
      if (!this.#reportedUnreadable) this.#onUnreadable(kv.key, why);
      this.#reportedUnreadable = true;
      return { ...kv, value: noBytes, unreadable: why };
    }
  }

  #openBatch(batch: WatchBatch): WatchBatch {
    if (batch.events.length === 0) return batch;
    const events = batch.events.map((event) => {
      const kv = event.type === 'put' ? this.#open(event.kv) : event.kv;
      const previous = event.previous && this.#open(event.previous);
      return kv === event.kv && previous === event.previous ? event : { ...event, kv, previous };
    });
    return { ...batch, events };
  }
}

const noBytes = new Uint8Array(0);

/**
 * Whether a value must be written again, even if the object is unchanged, because it is unencrypted or encrypted with
 * an old key.
 */
export async function needsReencryption(storage: Storage, key: string): Promise<boolean> {
  return storage instanceof EncryptedStorage && storage.isStale(key);
}
