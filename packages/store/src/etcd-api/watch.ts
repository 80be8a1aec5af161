import { waitForAbort } from '@wherry/basics';
import { type DecodedMessage, type watchCreateRequest, type watchRequest, watchService } from '../etcd-proto/index.ts';
import type { StorageError } from '../interface/storage.ts';
import { etcdErrors, toRpcError, watchIdTooLarge } from './errors.ts';
import { type Route, type GrpcStream, streamingRoute } from './grpc/index.ts';
import { type Guard, untilLeaderLost } from './guard.ts';
import { createResponseHeader, type ApiContext } from './api-context.ts';
import { StreamWatch, toWatchRange, type WatchResponse } from './stream-watch.ts';

export function watchRoutes(context: ApiContext, guard: Guard): Route[] {
  return [
    streamingRoute(watchService.watch, async (stream) => {
      guard(stream);
      const watches = new WatchStream(context, stream);
      try {
        // A client may receive events after its last request, so the end of its requests does not end the call.
        await Promise.race([watches.serve(), untilLeaderLost(context, stream)]);
      } finally {
        watches.close();
      }
    }),
  ];
}

/** The watch id of responses that concern no watch, or all watches. */
const noWatchId = -1;

/** All watches of one stream. */
class WatchStream {
  readonly #context: ApiContext;
  readonly #stream: GrpcStream<DecodedMessage<typeof watchRequest>, WatchResponse>;
  readonly #watches = new Map<number, StreamWatch>();
  readonly #failed = Promise.withResolvers<void>();
  readonly #progressTimer: NodeJS.Timeout;
  #nextId = 0;
  /**
   * The revision that all watches must reach before the client receives the progress notification that it has
   * requested.
   */
  #requestedProgress: number | undefined;

  constructor(context: ApiContext, stream: GrpcStream<DecodedMessage<typeof watchRequest>, WatchResponse>) {
    this.#context = context;
    this.#stream = stream;
    this.#progressTimer = setInterval(() => this.#notifyAll(), context.limits.watchProgressMs);
  }

  /** Serves the requests of the client. Resolves when the call is over, and rejects if it must end with an error. */
  async serve(): Promise<void> {
    await Promise.race([this.#receive(), this.#failed.promise]);
  }

  close(): void {
    clearInterval(this.#progressTimer);
    for (const watch of this.#watches.values()) watch.close();
    this.#watches.clear();
  }

  async #receive(): Promise<void> {
    for await (const request of this.#stream.requests) {
      if (request.create !== undefined) this.#create(request.create);
      else if (request.cancel !== undefined) this.#cancel(request.cancel.watchId);
      else if (request.progress !== undefined) this.#requestProgress();
      // Requests of a client that does not read its responses have to wait.
      await this.#stream.ready();
    }
    await waitForAbort(this.#stream.signal);
  }

  #create(request: DecodedMessage<typeof watchCreateRequest>): void {
    const range = toWatchRange(request);
    const refusal = this.#findCreateError(request, range);
    if (refusal !== undefined) {
      this.#send({ watchId: noWatchId, created: true, canceled: true, cancelReason: refusal });
      return;
    }
    const id = this.#idFor(request);
    const watch = new StreamWatch(id, request, range, this.#context, {
      send: (response) => this.#send(response),
      backPressure: () => (this.#stream.writable ? undefined : this.#stream.ready()),
      onProgress: () => this.#sendProgressIfReached(),
      onCompacted: (compactRevision) => {
        this.#watches.delete(id);
        this.#send({
          header: { ...createResponseHeader(this.#context), revision: 0 },
          watchId: id,
          canceled: true,
          compactRevision,
        });
        this.#sendProgressIfReached();
      },
      onFailed: (error: StorageError | undefined) => {
        this.#failed.reject((error && toRpcError(error)) ?? etcdErrors.stopped);
      },
    });
    this.#watches.set(id, watch);
    this.#send({ watchId: id, created: true });
    watch.start();
  }

  #findCreateError(
    request: DecodedMessage<typeof watchCreateRequest>,
    range: { key: string; rangeEnd: string },
  ): string | undefined {
    const { watchId, startRevision } = request;
    if (startRevision < 0) return etcdErrors.compacted.message;
    // An empty or reversed range must not match other keys (GHSA-xg4h-6gfc-h4m8).
    if (range.rangeEnd !== '' && range.rangeEnd !== '\0' && range.key >= range.rangeEnd) {
      return 'mvcc: watcher range is empty';
    }
    if (typeof watchId === 'bigint') return watchIdTooLarge;
    if (watchId !== 0 && this.#watches.has(watchId)) return 'mvcc: duplicate watch ID provided on the WatchStream';
    return this.#watches.size >= this.#context.limits.maxWatches ? etcdErrors.tooManyRequests.message : undefined;
  }

  #idFor({ watchId }: DecodedMessage<typeof watchCreateRequest>): number {
    if (watchId !== 0) return Number(watchId);
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  /** Cancels a watch. As in etcd, there is no response for an unknown watch. */
  #cancel(watchId: number | bigint): void {
    const id = Number(watchId);
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    watch.close();
    this.#watches.delete(id);
    this.#send({ watchId: id, canceled: true });
    this.#sendProgressIfReached();
  }

  #requestProgress(): void {
    this.#requestedProgress = this.#context.store.status().revision;
    this.#sendProgressIfReached();
  }

  /** Sends the requested progress notification, when all watches have reached the requested revision. */
  #sendProgressIfReached(): void {
    const wanted = this.#requestedProgress;
    if (wanted === undefined || this.#watches.size === 0) return;
    let revision = Number.POSITIVE_INFINITY;
    for (const watch of this.#watches.values()) revision = Math.min(revision, watch.sentRevision);
    if (revision < wanted) return;
    this.#requestedProgress = undefined;
    this.#send({ header: createResponseHeader(this.#context, revision), watchId: noWatchId });
  }

  #notifyAll(): void {
    for (const watch of this.#watches.values()) watch.sendProgress();
  }

  #send(response: WatchResponse): void {
    this.#stream.send(
      response.header === undefined ? { header: createResponseHeader(this.#context), ...response } : response,
    );
  }
}
