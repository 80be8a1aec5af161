import { setTimeout as sleep } from 'node:timers/promises';
import {
  isAlreadyExists,
  isNamespaceTerminating,
  isNotFound,
  missingResourceOf,
  StatusError,
  type KubeObject,
} from '@wherry/apimachinery';
import type { Event, ObjectReference } from '@wherry/api';
import { tracing } from '@wherry/basics';
import { EventCorrelator, type EventMoment, type EventWrite } from './event-correlator.ts';
import { objectReference } from '../informer/object-key.ts';
import { customResource } from '../rest/custom-resource.ts';
import type { ResourceClient } from '../rest/resource-client.ts';
import type { RestClient } from '../rest/rest-client.ts';

export interface EventRecorderOptions {
  readonly host?: string | undefined;
  /** Returns the current time in milliseconds since the epoch. */
  readonly now?: (() => number) | undefined;
  /**
   * Called for each Event that could not be written, and once when Events are dropped because too many wait. The
   * default prints a warning.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** This description has no schema, because the schemas of all kinds take several MB. */
const events = customResource<Event>({ group: '', version: 'v1', kind: 'Event', plural: 'events' });
const maxQueued = 2_000;
const writeQueueCount = 8;
const maxAttempts = 5;
const maxMessageLength = 1_024;

type Write = Exclude<EventWrite, { action: 'drop' }>;
interface WriteQueue {
  readonly queue: Write[];
  draining: Promise<void> | undefined;
}

/**
 * Writes Events in the background and never throws. The Events of one object are written in order. When the apiserver
 * is too slow, the newest Events are dropped.
 */
export class EventRecorder {
  readonly #events: ResourceClient<Event>;
  readonly #source: { component: string; host?: string };
  readonly #now: () => number;
  readonly #onError: (error: unknown) => void;
  readonly #correlator = new EventCorrelator();
  readonly #writeQueues: readonly WriteQueue[] = Array.from({ length: writeQueueCount }, () => ({
    queue: [],
    draining: undefined,
  }));
  #queuedCount = 0;
  /** Whether Events have been dropped since the queue was last empty. This is reported only once. */
  #isOverflowing = false;

  constructor(client: RestClient, component: string, options: EventRecorderOptions = {}) {
    this.#events = client.resource(events);
    this.#source = options.host === undefined ? { component } : { component, host: options.host };
    this.#now = options.now ?? (() => performance.timeOrigin + performance.now());
    this.#onError = options.onError ?? ((error) => process.emitWarning(`event not written: ${String(error)}`));
  }

  event(
    object: KubeObject | ObjectReference,
    type: 'Normal' | 'Warning',
    reason: string,
    message: string,
    moment?: EventMoment,
  ): void {
    const reference = 'metadata' in object ? objectReference(object) : object;
    const text = message.length > maxMessageLength ? `${message.slice(0, maxMessageLength - 4)} ...` : message;
    const reported = { object: reference, type, reason, message: text, source: this.#source, moment };
    if (this.#queuedCount >= maxQueued) {
      if (!this.#isOverflowing) this.#onError(new Error(`${maxQueued} Events are waiting, so new ones are dropped`));
      this.#isOverflowing = true;
      return;
    }
    const write = this.#correlator.correlate(reported, this.#now());
    if (write.action === 'drop') return;
    const writeQueue = this.#writeQueueOf(reference);
    writeQueue.queue.push(write);
    this.#queuedCount++;
    // A queue has the Events of many objects, so its writes do not belong to the trace of the first one.
    writeQueue.draining ??= tracing.tracer?.detach(() => this.#drain(writeQueue)) ?? this.#drain(writeQueue);
  }

  /** Waits until all events so far are written or have failed, or until `timeoutMs` has passed. */
  async flush(timeoutMs = 2_000): Promise<void> {
    const timedOut = new AbortController();
    // The timer rejects only if it is aborted below, when all events are written.
    const timeout = sleep(timeoutMs, undefined, { signal: timedOut.signal }).catch(() => undefined);
    const drained = (async () => {
      while (this.#queuedCount > 0 && !timedOut.signal.aborted)
        await Promise.all(this.#writeQueues.flatMap((writeQueue) => writeQueue.draining ?? []));
    })();
    await Promise.race([drained, timeout]);
    timedOut.abort();
  }

  #writeQueueOf({ namespace = '', name = '', uid = '' }: ObjectReference): WriteQueue {
    let hash = 0;
    for (const letter of namespace + name + uid) hash = (hash * 31 + letter.charCodeAt(0)) % 65_521;
    return this.#writeQueues[hash % writeQueueCount] as WriteQueue;
  }

  async #drain(writeQueue: WriteQueue): Promise<void> {
    for (let next = writeQueue.queue.shift(); next !== undefined; next = writeQueue.queue.shift()) {
      await this.#writeWithRetries(next);
      this.#queuedCount--;
      if (this.#queuedCount === 0) this.#isOverflowing = false;
    }
    // `draining` is cleared here and not when the promise settles, because an event that is recorded in between must
    // start a new drain.
    writeQueue.draining = undefined;
  }

  async #writeWithRetries(next: Write): Promise<void> {
    for (let attempts = 1; ; attempts++) {
      try {
        await this.#write(next);
        return;
      } catch (error) {
        // The previous attempt has written the Event, but its response was lost.
        if (attempts > 1 && isAlreadyExists(error)) return;
        // The objects of a deleted namespace still cause Events while they end.
        if (isNamespaceTerminating(error) || missingResourceOf(error) === 'namespaces') return;
        const final = error instanceof StatusError && error.code < 500 && error.code !== 429;
        if (final || attempts >= maxAttempts) {
          this.#onError(error);
          return;
        }
        await sleep(100 * 4 ** (attempts - 1), undefined, { ref: false });
      }
    }
  }

  async #write(write: Write): Promise<void> {
    const { event } = write;
    const { name, namespace } = event.metadata;
    if (write.action === 'patch') {
      try {
        await this.#events.patch(name, write.patch, { type: 'strategic', namespace });
        return;
      } catch (error) {
        // The Event may have expired on the apiserver while the correlator still knows it.
        if (!isNotFound(error)) throw error;
      }
    }
    await this.#events.create(event);
  }
}
