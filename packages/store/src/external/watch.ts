import type { Client, ClientDuplexStream } from '@grpc/grpc-js';
import {
  EventType,
  type DecodedMessage,
  type MessageInput,
  watchService,
  type watchRequest,
  type watchResponse,
} from '../etcd-proto/index.ts';
import {
  StorageError,
  type Watch,
  type WatchBatch,
  type WatchEvent,
  type WatchHandlers,
} from '../interface/storage.ts';
import type { EndpointPool } from './endpoint-pool.ts';
import { WatchDelivery, type WatchLimits } from '../interface/watch-delivery.ts';
import { toStorageError } from './errors.ts';
import type { KeyPrefixer } from './conversion.ts';

type Request = MessageInput<typeof watchRequest>;
type Response = DecodedMessage<typeof watchResponse>;
type StoredEvent = Response['events'][number];

const firstRetryMs = 50;
const lastRetryMs = 1_000;
/**
 * While a watch is catching up, the stream is paused above this number of waiting events. A slow handler then does not
 * end the watch.
 */
const catchUpEvents = 500;

export interface WatchConfig {
  endpointPool: EndpointPool;
  keys: KeyPrefixer;
  limits: WatchLimits;
  prefix: string;
  /** The first revision to deliver, or 0 for new events only. */
  fromRevision: number;
  handlers: WatchHandlers;
  onEnded(watch: ExternalWatch): void;
}

/**
 * Watches all keys of etcd, and passes on the events of keys with the configured prefix. Every revision has an event,
 * so the events alone show how far the watch has come. Progress notifications are not used, because in some versions of
 * etcd they may overtake events (etcd issue 15220) or be missing (17507). After a lost connection, the watch continues
 * at another endpoint.
 */
export class ExternalWatch implements Watch {
  readonly #config: WatchConfig;
  readonly #delivery: WatchDelivery;
  readonly #range: string;
  readonly #fromNow: boolean;
  /** The first revision to deliver. */
  #from: number;
  /** The events of a revision whose other fragments are still to come. */
  #incompleteRevision: StoredEvent[] = [];
  /** The revision of etcd when the stream was opened. The watch is catching up until it has reached this revision. */
  #caughtUpAt = Number.POSITIVE_INFINITY;
  /** True if the watch had reached the newest known revision, and no write has timed out waiting for it since. */
  #keepsUp = false;
  #call: ClientDuplexStream<Request, Response> | undefined;
  #retryMs = firstRetryMs;
  #retry: NodeJS.Timeout | undefined;

  constructor(config: WatchConfig) {
    this.#config = config;
    const { endpointPool: connections, keys, fromRevision, handlers, limits } = config;
    this.#range = keys.toStoredKey(config.prefix);
    this.#fromNow = fromRevision === 0;
    this.#from = fromRevision > 0 ? fromRevision : connections.seenRevision + 1;
    const paced: WatchHandlers = {
      onBatch: (batch) => this.#resumeWhenDone(handlers.onBatch(batch)),
      onEnd: (error) => handlers.onEnd(error),
    };
    this.#delivery = new WatchDelivery(paced, limits, () => this.#ended());
    this.#connect();
  }

  close(): void {
    this.#delivery.close();
  }

  end(error: StorageError): void {
    this.#delivery.end(error);
  }

  /**
   * Resolves when the handler has received the revision, or after `withinMs`. Resolves at once for a watch that does
   * not keep up. A new or disconnected watch may need long, and not every write should wait for it.
   */
  async reached(revision: number, withinMs: number): Promise<void> {
    if (!this.#keepsUp || revision < this.#from) return;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<void>((resolve) => {
      timer = setTimeout(() => {
        this.#keepsUp = false;
        resolve();
      }, withinMs);
    });
    await Promise.race([this.#delivery.reached(revision), late]);
    clearTimeout(timer);
  }

  #ended(): void {
    clearTimeout(this.#retry);
    const call = this.#call;
    this.#call = undefined;
    call?.cancel();
    this.#config.onEnded(this);
  }

  #connect(): void {
    void this.#open().catch((error: unknown) => this.#broken(undefined, error));
  }

  async #open(): Promise<void> {
    const { endpointPool: connections } = this.#config;
    const client = await connections.connect();
    if (this.#delivery.ended) return;
    const call: ClientDuplexStream<Request, Response> = connections.stream(client, watchService.watch);
    this.#call = call;
    this.#incompleteRevision = [];
    let over = false;
    const reconnectLater = (error: unknown): void => {
      if (over) return;
      over = true;
      call.cancel();
      if (this.#call === call) this.#call = undefined;
      this.#keepsUp = false;
      this.#broken(client, error);
    };
    call.on('data', (response: Response) => {
      if (over || this.#delivery.ended) return;
      try {
        this.#handleResponse(response);
      } catch (error) {
        reconnectLater(error);
      }
    });
    call.on('error', reconnectLater);
    call.on('end', () => reconnectLater(new Error('the watch was ended by etcd')));
    // Starts one revision earlier. Compaction removes the deletions of exactly the compacted revision, and etcd would
    // not report that they are missing (etcd issue 18089).
    const startRevision = Math.max(1, this.#next - 1);
    call.write({ create: { key: '\0', rangeEnd: '\0', startRevision, prevKv: true, fragment: true } });
  }

  get #next(): number {
    return Math.max(this.#from, this.#delivery.revision + 1);
  }

  #handleResponse(response: Response): void {
    const { header, created, canceled, compactRevision, cancelReason, fragment, events } = response;
    this.#config.endpointPool.checkHeader(header);
    if (canceled) {
      if (compactRevision === 0) throw new Error(`etcd canceled the watch: ${cancelReason}`);
      this.#compacted(compactRevision);
      return;
    }
    const revision = header?.revision ?? 0;
    if (created) {
      this.#retryMs = firstRetryMs;
      this.#caughtUpAt = Math.min(revision, this.#next - 1);
      if (revision >= this.#next) this.#caughtUpAt = revision;
      // No wanted event exists yet, so this empty batch reports the progress.
      else this.#push({ revision, events: [] });
    }
    if (events.length > 0) this.#handleEvents(events, fragment);
  }

  #handleEvents(events: readonly StoredEvent[], isFragment: boolean): void {
    let whole = this.#incompleteRevision.concat(events);
    this.#incompleteRevision = [];
    if (isFragment) {
      const last = revisionOf(whole.at(-1));
      const at = whole.findIndex((event) => revisionOf(event) === last);
      this.#incompleteRevision = whole.slice(at);
      whole = whole.slice(0, at);
    }
    const revision = revisionOf(whole.at(-1));
    if (revision === 0) return;
    const next = this.#next;
    const wanted = whole.filter((event) => revisionOf(event) >= next && event.kv?.key.startsWith(this.#range));
    this.#push({ revision, events: wanted.map((event) => this.#eventOf(event)) });
    const behind = this.#delivery.busy && this.#delivery.waitingEvents > catchUpEvents;
    if (behind && revision < this.#caughtUpAt) this.#call?.pause();
  }

  #push(batch: WatchBatch): void {
    this.#delivery.push(batch);
    if (batch.revision >= this.#config.endpointPool.seenRevision) this.#keepsUp = true;
  }

  #eventOf({ type, kv, prevKv }: StoredEvent): WatchEvent {
    const { keys } = this.#config;
    // For a deletion, etcd sends only the key and the revision, which is what Storage requires.
    const read = keys.fromStored(kv as NonNullable<typeof kv>);
    return {
      type: type === EventType.delete ? 'delete' : 'put',
      kv: read,
      ...(prevKv === undefined ? {} : { previous: keys.fromStored(prevKv) }),
    };
  }

  /** Resumes the paused stream from etcd when the handler is done. */
  #resumeWhenDone(done: void | Promise<void>): void | Promise<void> {
    return done?.finally(() => this.#call?.resume());
  }

  #compacted(compactRevision: number): void {
    if (!this.#fromNow || this.#delivery.revision > 0) {
      this.#delivery.end(new StorageError('compacted', 'required revision has been compacted'));
      return;
    }
    // A watch for new events has no fixed start. If its start was compacted in the meantime, it starts after the
    // compacted revision.
    this.#from = Math.max(this.#from, compactRevision + 1);
    throw new Error('compacted before the watch began');
  }

  #broken(client: Client | undefined, cause: unknown): void {
    if (this.#delivery.ended) return;
    const error = toStorageError(cause, false);
    if (error instanceof StorageError && (error.code === 'corrupt' || error.code === 'closed')) {
      this.#delivery.end(error);
      return;
    }
    if (client !== undefined) this.#config.endpointPool.reportFailure(client, error);
    this.#retry = setTimeout(() => this.#connect(), this.#retryMs);
    this.#retryMs = Math.min(2 * this.#retryMs, lastRetryMs);
  }
}

function revisionOf(event: StoredEvent | undefined): number {
  return event?.kv?.modRevision ?? 0;
}
