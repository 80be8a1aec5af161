import { kvService, maintenanceService } from '../etcd-proto/index.ts';
import { checkNonNegativeInteger, checkTransaction } from '../interface/check-request.ts';
import { toEtcdTxn } from '../interface/etcd-conversion.ts';
import {
  StorageError,
  type Consistency,
  type KeyValue,
  type Lease,
  type ListOptions,
  type ListResult,
  type Storage,
  type TxnRequest,
  type TxnResult,
  type Watch,
  type WatchHandlers,
} from '../interface/storage.ts';
import { EndpointPool } from './endpoint-pool.ts';
import { fromEtcdResponse, KeyPrefixer, toEtcdRequest } from './conversion.ts';
import { grantLease, keepAliveLease, revokeLease } from './leases.ts';
import { defaultExternalLimits, type ExternalLimits, type ExternalStoreOptions } from './options.ts';
import { SharedRequest } from './shared-request.ts';
import { ExternalWatch } from './watch.ts';

/** The number of keys that one request of a list returns. */
const keysPerPage = 500;
/** The number of attempts to list the newest revision, which may be compacted while the pages are read. */
const listAttempts = 3;

export interface ExternalStorage extends Storage {
  /** Returns the size of the database file of one member. */
  sizeBytes(): Promise<number>;
}

/**
 * Connects to an external etcd v3, and returns it as Storage. Resolves when one of the endpoints has answered a
 * linearizable read. @throws {StorageError} `unavailable` @throws {TypeError} for invalid endpoints
 */
export async function openExternalStore(options: ExternalStoreOptions): Promise<ExternalStorage> {
  const store = new ExternalStore(options, { ...defaultExternalLimits, ...options.limits });
  try {
    await store.currentRevision('linearizable');
  } catch (error) {
    await store[Symbol.asyncDispose]();
    throw error;
  }
  return store;
}

class ExternalStore implements ExternalStorage {
  readonly #endpointPool: EndpointPool;
  readonly #keys: KeyPrefixer;
  readonly #limits: ExternalLimits;
  readonly #watches = new Set<ExternalWatch>();
  readonly #revision: SharedRequest<number>;
  #closing: Promise<void> | undefined;

  constructor(options: ExternalStoreOptions, limits: ExternalLimits) {
    this.#endpointPool = new EndpointPool(options, limits);
    this.#keys = new KeyPrefixer(options.keyPrefix ?? '');
    this.#limits = limits;
    this.#revision = new SharedRequest(() => this.#readRevision(false));
  }

  async get(
    key: string,
    options: { revision?: number; consistency?: Consistency } = {},
  ): Promise<{ kv?: KeyValue | undefined; revision: number }> {
    this.#throwIfClosed();
    const { revision = 0, consistency } = options;
    checkNonNegativeInteger('revision', revision);
    const { items, revision: at } = await this.#range({ key: this.#keys.toStoredKey(key), revision }, consistency);
    return { kv: items[0], revision: at };
  }

  async list(prefix: string, options: ListOptions = {}): Promise<ListResult> {
    this.#throwIfClosed();
    checkNonNegativeInteger('revision', options.revision ?? 0);
    checkNonNegativeInteger('limit', options.limit ?? 0);
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#list(prefix, options);
      } catch (error) {
        const compacted = error instanceof StorageError && error.code === 'compacted';
        if (!compacted || (options.revision ?? 0) > 0 || attempt === listAttempts) throw error;
      }
    }
  }

  async txn(request: TxnRequest): Promise<TxnResult> {
    checkTransaction(toEtcdTxn(request), this.#limits);
    this.#throwIfClosed();
    const response = await this.#endpointPool.call(kvService.txn, toEtcdRequest(request, this.#keys), {
      isWrite: true,
    });
    const result = fromEtcdResponse(response, this.#keys);
    await this.#waitForWatchers(result.revision);
    return result;
  }

  watch(prefix: string, fromRevision: number, handlers: WatchHandlers): Watch {
    this.#throwIfClosed();
    checkNonNegativeInteger('revision', fromRevision);
    const watch = new ExternalWatch({
      endpointPool: this.#endpointPool,
      keys: this.#keys,
      limits: this.#limits,
      prefix,
      fromRevision,
      handlers,
      onEnded: (ended) => this.#watches.delete(ended),
    });
    this.#watches.add(watch);
    return watch;
  }

  async grantLease(ttlSeconds: number): Promise<Lease> {
    this.#throwIfClosed();
    return grantLease(this.#endpointPool, ttlSeconds);
  }

  async keepAliveLease(id: number): Promise<Lease> {
    this.#throwIfClosed();
    return keepAliveLease(this.#endpointPool, id, this.#limits.requestTimeoutMs);
  }

  async revokeLease(id: number): Promise<void> {
    this.#throwIfClosed();
    await revokeLease(this.#endpointPool, id);
    await this.#waitForWatchers(this.#endpointPool.seenRevision);
  }

  async compact(revision: number): Promise<void> {
    checkNonNegativeInteger('revision', revision);
    this.#throwIfClosed();
    await this.#endpointPool.call(kvService.compact, { revision }, { isWrite: true });
  }

  async currentRevision(consistency: Consistency = 'linearizable'): Promise<number> {
    this.#throwIfClosed();
    return consistency === 'serializable' ? this.#readRevision(true) : this.#revision.get();
  }

  async sizeBytes(): Promise<number> {
    this.#throwIfClosed();
    const { dbSize } = await this.#endpointPool.call(maintenanceService.status, {}, { isWrite: false });
    return dbSize;
  }

  /** Waits for pending requests, then ends all watches with `closed`. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    await this.#endpointPool.close();
    for (const watch of Array.from(this.#watches)) watch.end(closed());
  }

  async #list(prefix: string, { revision = 0, limit = 0, startKey, consistency }: ListOptions): Promise<ListResult> {
    const range = this.#keys.toStoredRange(prefix);
    const start = startKey === undefined ? range.key : this.#keys.toStoredKey(startKey);
    let key = start > range.key ? start : range.key;
    const items: KeyValue[] = [];
    let first: { revision: number; count: number } | undefined;
    for (;;) {
      const page = limit === 0 ? keysPerPage : Math.min(keysPerPage, limit - items.length);
      const request = { key, rangeEnd: range.rangeEnd, revision: first?.revision ?? revision, limit: page };
      const answer = await this.#range(request, consistency);
      first ??= answer;
      for (const item of answer.items) items.push(item);
      const last = answer.items.at(-1);
      if (!answer.more || last === undefined || items.length === limit) {
        return { items, revision: first.revision, more: answer.more, count: first.count };
      }
      key = `${this.#keys.toStoredKey(last.key)}\0`;
    }
  }

  async #range(
    request: { key: string; rangeEnd?: string; revision: number; limit?: number },
    consistency: Consistency | undefined,
  ): Promise<ListResult> {
    const serializable = consistency === 'serializable';
    const options = { isWrite: false, serializable };
    const { header, kvs, more, count } = await this.#endpointPool.call(
      kvService.range,
      { ...request, serializable },
      options,
    );
    const items = kvs.map((kv) => this.#keys.fromStored(kv));
    return { items, revision: request.revision || (header?.revision ?? 0), more, count };
  }

  async #readRevision(serializable: boolean): Promise<number> {
    const request = { key: '\0', countOnly: true, serializable };
    const { header } = await this.#endpointPool.call(kvService.range, request, { isWrite: false, serializable });
    return header?.revision ?? 0;
  }

  /** Waits until the watches that keep up have received the write, as in the embedded store. */
  async #waitForWatchers(revision: number): Promise<void> {
    await Promise.all(
      Array.from(this.#watches, (watch) => watch.reached(revision, this.#limits.watchDeliveryTimeoutMs)),
    );
  }

  #throwIfClosed(): void {
    if (this.#closing !== undefined) throw closed();
  }
}

function closed(): StorageError {
  return new StorageError('closed', 'the store is closed');
}
