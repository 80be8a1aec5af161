import { expired, statusError, type Status } from '@wherry/apimachinery';
import type { ServerRegistry } from '../admission/plugin.ts';
import { ConvertingWatcher, convertEvents, type ConvertEntries } from '../cache/converting-watcher.ts';
import { UnreadableObjectError, type Entry } from '../cache/entry.ts';
import { readEventHistory } from '../cache/event-history.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { CacheWatcher, type CacheEvent, type WatchEventSink } from '../cache/watcher.ts';
import { acceptsGzip, gzipBytes } from '../encoding/gzip.ts';
import type { ObjectView } from '../encoding/views/json-view.ts';
import { selectReadView } from '../encoding/views/select-view.ts';
import type { Registry } from '../registry/registry.ts';
import type { Served } from '../registry/served.ts';
import { abortResponse, chunkBytes, waitForDrain, isResponseClosed } from '../request/connection.ts';
import type { Answer, RequestContext, Response } from '../request/context.ts';
import { errorToStatus } from '../request/error-status.ts';
import type { WatchFaults } from '../request/faults.ts';
import { booleanParameter, integerParameter } from '../request/query-values.ts';
import { scheduleBookmarks } from './bookmarks.ts';
import { checkWatchOptions } from './check-options.ts';
import { oldestReadable, unreadablePastError } from './past.ts';
import { requestedRevision, waitForRevision } from './resource-version.ts';
import { selectEntries, parseSelection, type Selection } from './selection.ts';
import { readOldState } from './list.ts';
import { WatchBody } from './watch-body.ts';
import { injectWatchFaults } from './watch-faults.ts';

/** Maximum number of unsent bytes of a watch. A client that reads more slowly is disconnected and has to list again. */
const maxBufferedBytes = 8 * 1024 * 1024;
/** Time between the last bookmark and the timeout. As in upstream, clients can continue from this bookmark. */
const lastBookmarkMs = 2_000;
const stepEntries = 16;
const maxTimeoutSeconds = 24 * 3_600;

interface WatchOptions {
  revision: number | undefined;
  bookmarks: boolean;
  /** The parameter sendInitialEvents, if it is set. */
  initialEvents: boolean | undefined;
  timeoutMs: number;
}

export async function watch(context: RequestContext, registry: ServerRegistry, served: Served): Promise<Answer> {
  const plainView = await selectReadView(context, served, 'watch');
  const view = registry.tracing?.watchView(plainView, context) ?? plainView;
  const selection = parseSelection(context, served);
  const options = optionsOf(context, registry.minRequestTimeoutSeconds);
  const { hub } = registry;
  if (!hub.reachable) {
    throw statusError(503, 'ServiceUnavailable', 'the store has no leader', { retryAfterSeconds: 1 });
  }
  const fromNow = options.initialEvents || options.revision === undefined || options.revision === 0;
  await waitForRevision(hub, options.initialEvents ? undefined : options.revision);
  const sendsState = fromNow && options.initialEvents !== false;
  const old = sendsState && context.faults ? await readOldState(context, registry, served, selection) : undefined;
  // `selectEntries` takes its snapshot synchronously, so it belongs to this revision.
  const revision = old?.revision ?? (fromNow ? hub.revision : options.revision!);
  const initial = old?.entries ?? (sendsState ? await selectEntries(served, selection) : []);
  const run = new WatchRun(context, registry, served, selection, view, options);
  const oldest = !fromNow && revision < hub.revision ? await oldestReadable(context, registry, revision) : 0;
  return { stream: (response, headers) => run.stream(response, initial, { revision, oldest }, headers) };
}

/** The response to a watch: the initial state, past events, then new events. */
class WatchRun {
  readonly #context: RequestContext;
  readonly #registry: Registry;
  readonly #served: Served;
  readonly #matches: Selection['matches'];
  readonly #bucket: string;
  readonly #namespace: string | undefined;
  readonly #view: ObjectView;
  readonly #options: WatchOptions;
  /** Converts objects with a conversion webhook. Undefined if the resource has no such webhook. */
  readonly #convert: ConvertEntries | undefined;

  constructor(
    context: RequestContext,
    registry: Registry,
    served: Served,
    selection: Selection,
    view: ObjectView,
    options: WatchOptions,
  ) {
    this.#context = context;
    this.#registry = registry;
    this.#served = served;
    this.#matches = selection.key === undefined ? selection.matches : both(selection);
    this.#bucket = selection.bucket;
    this.#namespace = selection.namespace;
    this.#view = view;
    this.#options = options;
    const { converter } = served;
    this.#convert = converter && ((entries) => converter.convertEntries(entries));
  }

  /** @param start the revision after which events are sent, and the oldest revision that the user may read */
  async stream(
    response: Response,
    initial: readonly Entry[],
    start: { revision: number; oldest: number },
    headers?: object,
  ): Promise<void> {
    const { revision, oldest } = start;
    const view = this.#view;
    const isWatchList = this.#options.initialEvents === true && this.#options.bookmarks;
    const body = new WatchBody(
      response,
      { ...headers, 'content-type': view.watchContentType, 'cache-control': 'no-cache, private' },
      isWatchList && acceptsGzip(response.req) && isWorthCompressing(initial),
    );
    await writeAll(body, initial, view);
    if (isWatchList) body.write(view.bookmark(revision, { 'k8s.io/initial-events-end': 'true' }));
    let reached: number;
    try {
      this.#checkReadable(revision, oldest);
      reached = await this.#catchUp(body, revision);
    } catch (error) {
      body.write(view.failure(this.#tooOld(error, revision)));
      body.end();
      return;
    }
    await this.#join(body, reached);
  }

  /**
   * Throws 410 if the watch would send events that its user may not read. As in upstream, a watch of objects that have
   * not changed for a long time can start at an old revision.
   */
  #checkReadable(from: number, oldest: number): void {
    const { cache } = this.#served;
    if (from >= oldest) return;
    const isHidden = (event: CacheEvent): boolean => event.revision <= oldest && cache.concerns(this.#bucket, event);
    if (from < cache.ringFloor || cache.eventsAfter(from).some(isHidden)) throw expired('too old resource version');
  }

  /**
   * Sends events that the cache's ring buffer no longer has, from the store's history. Returns the last revision that
   * was sent. The ring buffer has all events after it.
   */
  async #catchUp(body: WatchBody, from: number): Promise<number> {
    const { response } = body;
    const { cache } = this.#served;
    let reached = from;
    while (reached < cache.ringFloor && !isResponseClosed(response)) {
      const history = await readEventHistory(this.#registry.hub, cache, reached, this.#namespace);
      const watcher = new CacheWatcher(
        this.#bucket,
        this.#matches,
        this.#view,
        { write: (bytes) => body.write(bytes), end() {} },
        reached,
      );
      watcher.observer = this.#context.deliveryObserver;
      const events = this.#convert ? await convertEvents(history.events, this.#convert) : history.events;
      for (let at = 0; at < events.length; at += stepEntries) {
        this.#offer(watcher, events.slice(at, at + stepEntries));
        if (isTimeSliceOver()) await nextTimeSlice();
      }
      watcher.flush();
      reached = history.revision;
      if (response.writableNeedDrain) await waitForDrain(response);
    }
    return reached;
  }

  /** Sends new events until the client disconnects, the timeout is reached, or the client is too slow. */
  #join(body: WatchBody, revision: number): Promise<void> {
    const { response } = body;
    const { cache } = this.#served;
    const { hub } = this.#registry;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timers: NodeJS.Timeout[] = [];
    let stopBookmarks: (() => void) | undefined;
    let over = false;
    const end = () => {
      if (over) return;
      over = true;
      faults?.closed();
      cache.removeWatcher(watcher);
      for (const timer of timers) clearTimeout(timer);
      stopBookmarks?.();
      if (response.writableLength > maxBufferedBytes) abortResponse(response);
      else body.end();
      resolve();
    };
    const write = (bytes: Buffer): boolean => {
      if (over || isResponseClosed(response)) return false;
      body.write(bytes);
      return response.writableLength <= maxBufferedBytes;
    };
    const watcher = this.#watcher({ write, end }, revision);
    watcher.observer = this.#context.deliveryObserver;
    const faults = this.#disturb(watcher, { write, end });
    // There is no `await` between here and addWatcher, so no event is lost.
    this.#offer(watcher, cache.eventsAfter(revision));
    watcher.flush();
    if (isResponseClosed(response) || this.#context.signal.aborted) end();
    // An injected fault or a slow client may have ended the watch already.
    if (over) return promise;
    cache.addWatcher(watcher);
    response.once('close', end);
    this.#context.signal.addEventListener('abort', end, { once: true });
    timers.push(setTimeout(end, this.#options.timeoutMs));
    if (this.#options.bookmarks) {
      const bookmark = () => {
        // A bookmark states that all events up to its revision have been sent.
        watcher.flush();
        if (!write(this.#view.bookmark(watcher.complete(hub.revision)))) end();
      };
      stopBookmarks = scheduleBookmarks(this.#context.incoming.socket, bookmark);
      const last = this.#options.timeoutMs - lastBookmarkMs;
      if (last > 0) timers.push(setTimeout(bookmark, last));
    }
    for (const timer of timers) timer.unref();
    return promise;
  }

  /** Connects the watch with the fault injector, which exists only in tests of clients. */
  #disturb(watcher: CacheWatcher, { write, end }: WatchEventSink): WatchFaults | undefined {
    const { faults } = this.#context;
    if (faults === undefined) return undefined;
    // Send earlier events first, so that the client makes progress.
    const finish = (): void => {
      watcher.flush();
      end();
    };
    const expire = (): void => {
      watcher.flush();
      const revision = watcher.complete(this.#registry.hub.revision);
      write(this.#view.failure(expired(`too old resource version: ${revision} (${revision + 1})`).status));
      end();
    };
    const opened = faults.injector.watchOpened(faults.request, { end: finish, expire });
    injectWatchFaults(watcher, this.#matches, faults.injector, opened);
    return opened;
  }

  #watcher(sink: WatchEventSink, revision: number): CacheWatcher {
    const bucket = this.#bucket;
    const matches = this.#matches;
    const view = this.#view;
    if (!this.#convert) return new CacheWatcher(bucket, matches, view, sink, revision);
    const fail = (error: unknown) => {
      sink.write(view.failure(errorToStatus(error)));
      sink.end();
    };
    return new ConvertingWatcher(bucket, matches, view, sink, revision, this.#convert, fail);
  }

  /**
   * Passes events to the watcher, except those of other namespaces, and those with another value in the cache's index.
   */
  #offer(watcher: CacheWatcher, events: readonly CacheEvent[]): void {
    const { cache } = this.#served;
    for (const event of events) if (cache.concerns(this.#bucket, event)) watcher.offer(event, new Map());
  }

  #tooOld(error: unknown, revision: number): Status {
    const status = errorToStatus(error);
    if (error instanceof UnreadableObjectError && !this.#served.cache.hasUnreadable)
      return unreadablePastError().status;
    if (status.code !== 410) return status;
    return statusError(410, 'Expired', `too old resource version: ${revision} (${this.#served.cache.ringFloor})`)
      .status;
  }
}

function isWorthCompressing(entries: readonly Entry[]): boolean {
  return entries.reduce((sum, { byteLength }) => sum + byteLength, 0) > gzipBytes;
}

/** Sends the initial state, with many objects in each write. */
async function writeAll(body: WatchBody, entries: readonly Entry[], view: ObjectView): Promise<void> {
  const { response } = body;
  let pending: Buffer[] = [];
  let size = 0;
  let count = 0;
  for (const entry of entries) {
    const frame = view.frame('ADDED', entry);
    pending.push(frame);
    size += frame.length;
    const late = ++count % stepEntries === 0 && isTimeSliceOver();
    if (size < chunkBytes && !late) continue;
    if (isResponseClosed(response)) return;
    await body.writeInitial(Buffer.concat(pending, size));
    pending = [];
    size = 0;
    // The client may accept all data at once, so waiting for it is not enough to let the event loop run.
    if (isTimeSliceOver()) await nextTimeSlice();
  }
  if (size > 0) await body.writeInitial(Buffer.concat(pending, size), { isLast: true });
}

function both({ key, matches }: Selection): (entry: Entry) => boolean {
  return (entry) => entry.key === key && (matches?.(entry) ?? true);
}

function optionsOf(context: RequestContext, minSeconds: number): WatchOptions {
  const { query } = context;
  checkWatchOptions(query);
  const wanted = Math.min(Math.max(0, integerParameter(query, 'timeoutSeconds') ?? 0), maxTimeoutSeconds);
  // Random, so that clients do not reconnect all at once.
  const timeoutSeconds = wanted || minSeconds * (1 + Math.random());
  return {
    revision: requestedRevision(context),
    bookmarks: booleanParameter(query, 'allowWatchBookmarks') ?? false,
    initialEvents: booleanParameter(query, 'sendInitialEvents'),
    timeoutMs: timeoutSeconds * 1_000,
  };
}
