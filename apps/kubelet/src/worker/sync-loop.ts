import { timerDelayMs } from '../timers.ts';

/** Number of syncs that can follow each other without a pause. The start of an ordinary pod needs about ten. */
export const syncBurst = 100;
/** Time between syncs after the burst is used up. The burst is refilled at the same rate. */
export const syncIntervalMs = 250;
const firstRetryMs = 1_000;
const maxRetryMs = 10_000;

/**
 * Runs the syncs of one pod. Whatever a sync does and however often syncs are requested:
 *
 * - Only one sync runs at a time, and one begins after each request.
 * - Each sync begins in a turn of its own of the event loop, so timers and connections are served in between.
 * - After `syncBurst` syncs, at most one begins in `syncIntervalMs`.
 * - A sync that throws is repeated, after a delay that doubles with each failure.
 */
export class SyncLoop {
  readonly #sync: () => Promise<void>;
  readonly #onError: (error: unknown) => void;
  #isRequested = false;
  /** Whether a sync runs or is scheduled. */
  #isBusy = false;
  #isStopped = false;
  /** Time at which the whole burst is available again. */
  #refilledAtMs = 0;
  #retryMs = firstRetryMs;
  #alarm: { readonly timer: NodeJS.Timeout; readonly atMs: number } | undefined;

  constructor(sync: () => Promise<void>, onError: (error: unknown) => void) {
    this.#sync = sync;
    this.#onError = onError;
  }

  request(): void {
    this.#isRequested = true;
    if (this.#isBusy || this.#isStopped) return;
    this.#isBusy = true;
    const nowMs = performance.now();
    this.#refilledAtMs = Math.max(this.#refilledAtMs, nowMs) + syncIntervalMs;
    const pauseMs = this.#refilledAtMs - syncBurst * syncIntervalMs - nowMs;
    const run = (): void => void this.#run();
    if (pauseMs > 0) setTimeout(run, Math.ceil(pauseMs));
    else setImmediate(run);
  }

  /** Requests a sync after a delay. If there are several such requests, only the earliest one is kept. */
  requestIn(delayMs: number): void {
    const atMs = performance.now() + timerDelayMs(delayMs);
    if (this.#isStopped || (this.#alarm !== undefined && this.#alarm.atMs <= atMs)) return;
    clearTimeout(this.#alarm?.timer);
    const timer = setTimeout(() => {
      this.#alarm = undefined;
      this.request();
    }, timerDelayMs(delayMs));
    this.#alarm = { timer, atMs };
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#alarm?.timer);
  }

  async #run(): Promise<void> {
    if (this.#isStopped) return;
    this.#isRequested = false;
    try {
      await this.#sync();
      this.#retryMs = firstRetryMs;
    } catch (error) {
      this.#onError(error);
      this.requestIn(this.#retryMs);
      this.#retryMs = Math.min(this.#retryMs * 2, maxRetryMs);
    }
    this.#isBusy = false;
    if (this.#isRequested) this.request();
  }
}
