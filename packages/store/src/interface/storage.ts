/**
 * The storage interface of the apiserver. The embedded replicated store and an external etcd v3 implement it. All
 * arguments and results are plain cloneable data in batches, so that the store could move to a worker thread. Revisions
 * are safe integers; each transaction that changes something gets the next one, as in etcd.
 */

/**
 * One key as of a revision. The bytes of the value are shared and must not be modified. `version` counts the writes
 * since the key was created, starting at 1.
 */
export interface KeyValue {
  key: string;
  value: Uint8Array;
  createRevision: number;
  modRevision: number;
  version: number;
  /** The id of the lease that the key belongs to, or 0 for none. */
  lease: number;
  /**
   * The reason why the value cannot be decrypted. The value is then empty. Only the apiserver's encryption layer sets
   * this field, never a store.
   */
  unreadable?: string | undefined;
}

/**
 * A `linearizable` read sees every write that was acknowledged before the call. A `serializable` one is local and may
 * be slightly out of date.
 */
export type Consistency = 'linearizable' | 'serializable';

export interface ListOptions {
  /** The revision to read; 0 or absent for the newest. Fails with `compacted` or `future-revision`. */
  revision?: number;
  /** The maximum number of items; 0 or absent for no limit. */
  limit?: number;
  /**
   * The size of the values after which the list may end before `limit`, with `more`. An external etcd ignores it.
   */
  maxBytes?: number;
  /**
   * Whether `count` may be too low if the list has `more` items. Counting visits all keys, so reading many pages with it
   * takes quadratic time.
   */
  skipCount?: boolean;
  /** The first key to return, instead of the first one with the prefix. */
  startKey?: string;
  consistency?: Consistency;
}

export interface ListResult {
  items: KeyValue[];
  /** The revision of the items. */
  revision: number;
  /** True if the list has more items than the limit. */
  more: boolean;
  /** The number of keys with the prefix at `revision`, from startKey on. */
  count: number;
}

/** A condition on one key. For a missing key, createRevision, modRevision, version and lease are 0. */
export interface Compare {
  key: string;
  target: 'createRevision' | 'modRevision' | 'version' | 'lease';
  op: '=' | '!=' | '<' | '>';
  value: number;
}

export type Operation =
  | { type: 'put'; key: string; value: Uint8Array; lease?: number }
  | { type: 'delete'; key: string }
  | { type: 'deletePrefix'; prefix: string }
  | { type: 'get'; key: string };

/**
 * The result of one operation of a transaction: the previous versions for a put or a delete, the current one for a get.
 */
export interface OperationResult {
  kvs: KeyValue[];
}

export interface TxnRequest {
  /** The conditions. If all of them hold, the operations in `success` are executed, otherwise those in `failure`. */
  compares: Compare[];
  success: Operation[];
  failure?: Operation[];
  /**
   * Whether a full store accepts the puts. The caller must limit such writes itself, and compact their history. An
   * external etcd ignores it.
   */
  ignoreQuota?: boolean;
}

export interface TxnResult {
  succeeded: boolean;
  /** The revision of this transaction if it changed something, otherwise the current one. */
  revision: number;
  results: OperationResult[];
}

export interface WatchEvent {
  type: 'put' | 'delete';
  /** The new version of the key. For a delete, it has the revision of the delete as modRevision, and an empty value. */
  kv: KeyValue;
  /** The previous version of the key, if it existed and is not compacted. */
  previous?: KeyValue | undefined;
}

/** The events of one or more whole revisions, in order. An empty batch only reports progress up to `revision`. */
export interface WatchBatch {
  revision: number;
  events: WatchEvent[];
}

export interface Watch {
  /** Ends the watch. No handler is called afterwards, not even onEnd. */
  close(): void;
}

export interface WatchHandlers {
  /**
   * Handles a batch of events. If it returns a promise, the next batch waits for the promise. If too many events are
   * waiting, the watch ends with `slow-consumer`. A handler that keeps up receives the events of a write before the
   * write is acknowledged.
   */
  onBatch(batch: WatchBatch): void | Promise<void>;
  /**
   * Called once, when the watch has ended: its next revision was compacted, the consumer was too slow, or the store was
   * closed.
   */
  onEnd(error: StorageError | undefined): void;
}

export interface Lease {
  id: number;
  ttlSeconds: number;
}

/**
 * A key-value store with revisions. A write that rejects with `unknown` may or may not be committed, and must not be
 * retried blindly. With any other code nothing was changed.
 */
export interface Storage extends AsyncDisposable {
  /** Returns a key, and the revision at which it was read. */
  get(
    key: string,
    options?: { revision?: number; consistency?: Consistency },
  ): Promise<{ kv?: KeyValue | undefined; revision: number }>;
  list(prefix: string, options?: ListOptions): Promise<ListResult>;
  /**
   * Executes a transaction atomically. A transaction may put a key only once and must not also delete it. Rejects with
   * TypeError for such a request, and for an empty or malformed key. The request must not be modified until the promise
   * settles.
   */
  txn(request: TxnRequest): Promise<TxnResult>;
  /** Watches the keys with `prefix`, from `fromRevision` on (0: from now on), without gaps or duplicates. */
  watch(prefix: string, fromRevision: number, handlers: WatchHandlers): Watch;
  grantLease(ttlSeconds: number): Promise<Lease>;
  keepAliveLease(id: number): Promise<Lease>;
  revokeLease(id: number): Promise<void>;
  /**
   * Discards the history below `revision`. Later reads and watches below `revision` fail with `compacted`. Rejects with
   * `compacted` if `revision` is compacted already, as in etcd, and with `future-revision` if it does not exist yet.
   */
  compact(revision: number): Promise<void>;
  currentRevision(consistency?: Consistency): Promise<number>;
}

export type StorageErrorCode =
  | 'compacted'
  | 'future-revision'
  | 'key-not-found'
  | 'lease-not-found'
  | 'lease-exists'
  | 'too-large'
  | 'no-space'
  | 'slow-consumer'
  | 'corrupt'
  | 'unavailable'
  | 'unknown'
  | 'closed'
  /** The codes from here on are for problems of the cluster and for rejected changes of its members. */
  | 'no-leader'
  | 'not-leader'
  | 'timeout'
  | 'member-not-found'
  | 'member-exists'
  | 'peer-url-exists'
  | 'not-a-learner'
  | 'learner-not-ready'
  | 'too-many-learners'
  | 'unhealthy'
  | 'bad-transferee'
  /** A snapshot, data directory or peer belongs to another cluster or member. */
  | 'cluster';

export class StorageError extends Error {
  readonly code: StorageErrorCode;
  constructor(code: StorageErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'StorageError';
    this.code = code;
  }
}

/** Receives log messages. A pino logger can be passed. */
export interface StoreLogger {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}
