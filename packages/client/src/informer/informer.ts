import { setImmediate } from 'node:timers/promises';
import {
  isExpired,
  isTooLargeResourceVersion,
  StatusError,
  type KubeObject,
  type WatchEvent,
} from '@wherry/apimachinery';
import type { Resource } from '@wherry/api';
import { tracing, type TraceHeaders } from '@wherry/basics';
import { pause, systemClock } from '../clock.ts';
import { deadline } from '../deadline.ts';
import {
  initialInformerState,
  stepInformer,
  type InformerFailure,
  type InformerInput,
  type InformerState,
} from './informer-state.ts';
import { keyOf } from './object-key.ts';
import { ObjectStore, type Delta, type Indexers } from './object-store.ts';
import { shareEqualParts } from './share-equal-parts.ts';
import { defaultPageSize, listInPages } from '../rest/list-in-pages.ts';
import type { RestClient } from '../rest/rest-client.ts';
import { ConnectionError } from '../transport/transport.ts';

export interface InformerOptions<T> {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly indexers?: Indexers<T> | undefined;
  /** The number of objects to list with one request. Default: 2,000. */
  readonly pageSize?: number | undefined;
  /**
   * Whether the first list must have all earlier writes. By default it may come from a cache that is behind, which also
   * works while the store has no leader. Set it if an old state would make the program repeat or undo its own work.
   */
  readonly startsWithNewest?: boolean | undefined;
  /** Changes each object before it is stored, for example to remove unused fields. It should keep the uid. */
  readonly transform?: ((object: T) => T) | undefined;
  /**
   * Whether similar objects, such as the replicas of a workload, share their equal parts. This saves most of the memory
   * of a large store. A change of one object would then change others too.
   */
  readonly sharesEqualParts?: boolean | undefined;
  /** Called for each failed list or watch. The informer retries after `delayMs`. */
  readonly onError?: ((error: unknown, delayMs: number) => void) | undefined;
}

/**
 * Receives the changes of an informer's store, which already contains them.
 *
 * An object can be deleted and created again while the watch is broken. `onDelete` then receives the old object, and
 * `onAdd` the new one. A handler without `onAdd` receives the new object through `onUpdate`.
 */
export interface Handler<T> {
  onAdd?(object: T): void;
  onUpdate?(old: T, object: T): void;
  onDelete?(object: T): void;
  /** Called after each list but the first. Objects that came and went since the last event have had no call at all. */
  onRelist?(): void;
}

/** Shortest watch timeout that is requested. The actual value is random, so that watches do not all end together. */
const minWatchSeconds = 300;
/**
 * Time without any event after which a watch is restarted from the same resourceVersion. Servers send a bookmark about
 * once a minute. A dead HTTP/2 connection is detected much sooner, by pings.
 */
const maxSilenceMs = 180_000;
/** Number of listed objects whose handlers are called in one iteration of the event loop. */
const notifyBatch = 1_000;

/**
 * A local copy of a resource that follows the apiserver by list and watch. Handlers are called in the order of events.
 */
export class Informer<T extends KubeObject> {
  readonly store: Omit<ObjectStore<T>, 'replace' | 'apply'>;
  readonly #store: ObjectStore<T>;
  readonly #client: Pick<RestClient, 'resource'>;
  readonly #options: InformerOptions<T>;
  readonly #handlers: Handler<T>[] = [];
  readonly #synced = Promise.withResolvers<void>();
  #resource: Resource<T>;
  #apiVersion: string;
  #state: InformerState = initialInformerState;
  #hasSynced = false;
  #running = false;
  #lastError: unknown;
  #lastAdded: T | undefined;

  constructor(client: Pick<RestClient, 'resource'>, resource: Resource<T>, options: InformerOptions<T> = {}) {
    this.#client = client;
    this.#resource = resource;
    this.#apiVersion = apiVersionOf(resource);
    this.#options = options;
    if (options.startsWithNewest) this.#state = { ...initialInformerState, resourceVersion: '' };
    this.#store = new ObjectStore<T>(options.indexers);
    this.store = this.#store;
  }

  get resource(): Resource<T> {
    return this.#resource;
  }
  get hasSynced(): boolean {
    return this.#hasSynced;
  }
  get lastResourceVersion(): string {
    return this.#state.resourceVersion;
  }
  get state(): InformerState['name'] {
    return this.#state.name;
  }

  /** Uses another version of the same resource, from the next list or watch on. The store and the handlers stay. */
  follow(resource: Resource<T>): void {
    this.#resource = resource;
    this.#apiVersion = apiVersionOf(resource);
  }

  /** Adds a handler and calls its `onAdd` for all stored objects. An exception in a handler ends `run`. */
  addHandler(handler: Handler<T>): void {
    this.#handlers.push(handler);
    if (handler.onAdd === undefined) return;
    for (const object of this.#store.list()) handler.onAdd(object);
  }

  /** Waits until the first list is stored and its handlers have been called. Rejects when the signal aborts. */
  async waitForSync(signal?: AbortSignal): Promise<void> {
    if (this.#hasSynced) return;
    signal?.throwIfAborted();
    const aborted = Promise.withResolvers<never>();
    const abort = (): void => aborted.reject(signal?.reason);
    signal?.addEventListener('abort', abort, { once: true });
    try {
      await Promise.race([this.#synced.promise, aborted.promise]);
    } finally {
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Updates the store until the signal aborts. Failures are retried. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#running) throw new Error(`the informer of ${this.resource.plural} is already running`);
    this.#running = true;
    try {
      while (!signal.aborted) {
        const input = await this.#runState(this.#state, signal);
        if (signal.aborted) return;
        this.#step(input);
        if (this.#state.name === 'waiting') this.#options.onError?.(this.#lastError, this.#state.delayMs);
      }
    } finally {
      this.#running = false;
    }
  }

  #step(input: InformerInput): void {
    this.#state = stepInformer(this.#state, input, performance.now(), Math.random());
  }

  async #runState(state: InformerState, signal: AbortSignal): Promise<InformerInput> {
    switch (state.name) {
      case 'listing':
        return this.#list(state.resourceVersion, signal);
      case 'watching':
        return this.#watch(state.resourceVersion, signal);
      case 'waiting':
        await pause(systemClock, state.delayMs, signal);
        return { type: 'waited' };
    }
  }

  async #list(resourceVersion: string, signal: AbortSignal): Promise<InformerInput> {
    const { namespace, labelSelector, fieldSelector } = this.#options;
    let list;
    try {
      const options = {
        namespace,
        labelSelector,
        fieldSelector,
        resourceVersion: resourceVersion === '' ? undefined : resourceVersion,
        limit: this.#options.pageSize ?? defaultPageSize,
        signal,
      };
      list = await listInPages(this.#client.resource(this.#resource), options, (item) => this.#prepare(item));
      if (list.metadata.resourceVersion === undefined) throw new Error('the list has no resourceVersion');
    } catch (error) {
      return { type: 'listFailed', failure: this.#classify(error) };
    }
    await this.#notifyAll(this.#store.replace(list.items));
    if (this.#hasSynced) for (const handler of this.#handlers) handler.onRelist?.();
    this.#hasSynced = true;
    this.#synced.resolve();
    return { type: 'listed', resourceVersion: list.metadata.resourceVersion };
  }

  async #watch(resourceVersion: string, signal: AbortSignal): Promise<InformerInput> {
    const { namespace, labelSelector, fieldSelector } = this.#options;
    const silenceLimit = deadline(signal, maxSilenceMs, () => new Error('the watch received no data in time'));
    const batches = this.#client.resource(this.#resource).watchBatches({
      namespace,
      labelSelector,
      fieldSelector,
      resourceVersion,
      timeoutSeconds: Math.round(minWatchSeconds * (1 + Math.random())),
      allowWatchBookmarks: true,
      signal: silenceLimit.signal,
    });
    try {
      for (;;) {
        const next = await batches.next().catch((error: unknown) => this.#classify(error));
        if (typeof next === 'string') return { type: 'watchEnded', failure: next };
        if (next.done === true) {
          // This is reported only if the watch was short and had no events.
          this.#lastError = new Error('the server closed the watch too early');
          return { type: 'watchEnded' };
        }
        silenceLimit.refresh();
        // Outside the catch above, because an exception in a handler is a bug and must not cause a retry.
        this.#apply(next.value);
      }
    } finally {
      silenceLimit.done();
      await batches.return();
    }
  }

  #apply(batch: readonly (WatchEvent<T> & { readonly traceContext?: TraceHeaders })[]): void {
    for (const event of batch) {
      if (event.type !== 'BOOKMARK') {
        const delta = this.#store.apply({ type: event.type, object: this.#prepare(event.object) });
        if (delta !== undefined) this.#deliver(delta, event.traceContext);
      }
      const version = event.object.metadata.resourceVersion;
      if (version !== undefined) this.#step({ type: 'progress', resourceVersion: version });
    }
  }

  #deliver(delta: Delta<T>, cause: TraceHeaders | undefined): void {
    if (cause === undefined || tracing.tracer === undefined) this.#notify(delta);
    else tracing.tracer.deliver(cause, delta.object, () => this.#notify(delta));
  }

  /** Sets apiVersion and kind, which the items of a list lack, and applies the transformation. */
  #prepare(object: T): T {
    object.apiVersion ??= this.#apiVersion;
    object.kind ??= this.#resource.kind;
    const prepared = this.#options.transform === undefined ? object : this.#options.transform(object);
    if (this.#options.sharesEqualParts !== true) return prepared;
    const old = this.#store.get(keyOf(prepared));
    if (old !== undefined) return shareEqualParts(prepared, old);
    // Replicas are neighbours in a list, and are created one after another.
    return (this.#lastAdded = shareEqualParts(prepared, this.#lastAdded));
  }

  async #notifyAll(deltas: readonly Delta<T>[]): Promise<void> {
    // A handler that is added between two batches receives the objects from the store.
    const handlers = [...this.#handlers];
    for (const [index, delta] of deltas.entries()) {
      if (index > 0 && index % notifyBatch === 0) await setImmediate();
      this.#notify(delta, handlers);
    }
  }

  #notify(delta: Delta<T>, handlers: readonly Handler<T>[] = this.#handlers): void {
    for (const handler of handlers) {
      if (delta.type === 'add') handler.onAdd?.(delta.object);
      else if (delta.type === 'delete') handler.onDelete?.(delta.object);
      else {
        const isReplaced = delta.old.metadata.uid !== delta.object.metadata.uid;
        if (isReplaced) handler.onDelete?.(delta.old);
        if (isReplaced && handler.onAdd !== undefined) handler.onAdd(delta.object);
        else handler.onUpdate?.(delta.old, delta.object);
      }
    }
  }

  #classify(error: unknown): InformerFailure {
    this.#lastError = error;
    if (isExpired(error) || isTooLargeResourceVersion(error)) return 'expired';
    if (error instanceof StatusError && error.code >= 400 && error.code < 500 && error.code !== 429) return 'rejected';
    return error instanceof ConnectionError && error.code === 'ECONNREFUSED' ? 'refused' : 'unavailable';
  }
}

/** The function of this name in `@wherry/api` would load the schemas of all kinds, which take several MB. */
function apiVersionOf({ group, version }: { group: string; version: string }): string {
  return group === '' ? version : `${group}/${version}`;
}
