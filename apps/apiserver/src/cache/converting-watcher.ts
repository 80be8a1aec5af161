import type { Entry } from './entry.ts';
import { CacheWatcher, type CacheEvent, type WatchEventSink, type WatchEventEncoder } from './watcher.ts';

/**
 * Maximum total size of the events that wait for conversion. If there are more, the watch ends, and the client starts a
 * new one.
 */
const maxWaitingBytes = 8 * 1024 * 1024;
const batchEvents = 100;

/** Converts entries to the API version of the watch. The result has the same order. */
export type ConvertEntries = (entries: readonly Entry[]) => Promise<readonly Entry[]>;

/** A watch on a custom resource with a conversion webhook. Events are sent in order when they have been converted. */
export class ConvertingWatcher extends CacheWatcher {
  readonly #convert: ConvertEntries;
  readonly #fail: (error: unknown) => void;
  #waiting: CacheEvent[] = [];
  #waitingBytes = 0;
  #running = false;

  constructor(
    bucket: string,
    matches: ((entry: Entry) => boolean) | undefined,
    view: WatchEventEncoder,
    sink: WatchEventSink,
    revision: number,
    convert: ConvertEntries,
    /** Called if a conversion fails. It sends the error to the client and ends the watch. */
    fail: (error: unknown) => void,
  ) {
    super(bucket, matches, view, sink, revision);
    this.#convert = convert;
    this.#fail = fail;
  }

  override offer(event: CacheEvent): boolean {
    this.#waiting.push(event);
    this.#waitingBytes += event.entry.byteLength;
    if (this.#waitingBytes > maxWaitingBytes) this.end();
    else if (!this.#running) void this.#run();
    return false;
  }

  override complete(revision: number): number {
    const next = this.#waiting[0];
    return next === undefined ? revision : next.revision - 1;
  }

  override end(): void {
    this.#waiting = [];
    super.end();
  }

  async #run(): Promise<void> {
    this.#running = true;
    try {
      while (this.#waiting.length > 0) {
        const events = this.#waiting.slice(0, batchEvents);
        const converted = await convertEvents(events, this.#convert);
        this.#waiting.splice(0, events.length);
        for (const event of events) this.#waitingBytes -= event.entry.byteLength;
        for (const event of converted) super.offer(event, new Map());
        this.flush();
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#running = false;
    }
  }
}

export async function convertEvents(events: readonly CacheEvent[], convert: ConvertEntries): Promise<CacheEvent[]> {
  // For a deletion, the previous entry is converted. The new one differs only in its revision, which is set after the
  // conversion.
  const now = events.map(({ deleted, entry, previous }) => (deleted && previous) || entry);
  const before = events.map(({ entry, previous }) => previous ?? entry);
  const converted = await convert([...now, ...before]);
  return events.map(({ revision, deleted, previous }, i) => ({
    revision,
    deleted,
    entry: deleted ? converted[i]!.at(revision) : converted[i]!,
    previous: previous && converted[events.length + i]!,
  }));
}
