import { ascending } from '@wherry/basics/compare';
import type { TraceEvent, TraceRequest } from '@wherry/client/trace';

/**
 * Time for which messages are held back before they are sorted. An apiserver reports a request only after the response,
 * so events that the request caused can be reported earlier.
 */
const holdMs = 250;
const maxWaiting = 20_000;

interface Waiting<T> {
  readonly message: TraceRequest | TraceEvent;
  readonly receivedAt: number;
  readonly source: T;
}

/** Sorts the messages of several apiservers by time. */
export class MessageOrder<T> {
  #waiting: Waiting<T>[] = [];

  add(message: TraceRequest | TraceEvent, receivedAt: number, source: T): void {
    if (this.#waiting.length < maxWaiting) this.#waiting.push({ message, receivedAt, source });
  }

  /** Returns the messages that were held back long enough, sorted by time. */
  take(now: number): Waiting<T>[] {
    const ready = this.#waiting.filter(({ receivedAt }) => now - receivedAt >= holdMs);
    if (ready.length === 0) return ready;
    this.#waiting = this.#waiting.filter(({ receivedAt }) => now - receivedAt < holdMs);
    // Times have the same length, so their order is that of their texts.
    return ready.sort((a, b) => ascending(a.message.time, b.message.time));
  }
}
