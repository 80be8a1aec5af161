import type { EndpointSlice } from '@wherry/api';

const triggerAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time';

/**
 * Returns the time of the change that caused this version of the EndpointSlice, in milliseconds since 1970. Returns
 * undefined if the controller did not record it.
 */
export function triggerTimeMs(slice: EndpointSlice): number | undefined {
  const time = Date.parse(slice.metadata.annotations?.[triggerAnnotation] ?? '');
  return Number.isNaN(time) ? undefined : time;
}

/**
 * Collects the times of endpoint changes, to measure how long it takes until the kernel is updated. As in
 * upstream, changes before the start of kube-proxy are ignored. At most `limit` changes are measured at a time.
 */
export class ProgrammingLatency {
  readonly #startedAtMs: number;
  readonly #limit: number;
  #waiting: number[] = [];

  constructor(startedAtMs: number, limit = 10_000) {
    this.#startedAtMs = startedAtMs;
    this.#limit = limit;
  }

  record(slice: EndpointSlice | undefined): void {
    const timeMs = slice === undefined ? undefined : triggerTimeMs(slice);
    if (timeMs !== undefined && timeMs >= this.#startedAtMs && this.#waiting.length < this.#limit)
      this.#waiting.push(timeMs);
  }

  /** Returns and removes the recorded times. Call this before a sync, and `giveBack` if the sync fails. */
  take(): readonly number[] {
    const taken = this.#waiting;
    this.#waiting = [];
    return taken;
  }

  /** Records the times again, because the sync failed and their changes are still pending. */
  giveBack(taken: readonly number[]): void {
    this.#waiting = [...taken, ...this.#waiting].slice(0, this.#limit);
  }
}

export function secondsSince(triggers: readonly number[], nowMs: number): number[] {
  return triggers.map((triggerMs) => Math.max(0, nowMs - triggerMs) / 1000);
}
