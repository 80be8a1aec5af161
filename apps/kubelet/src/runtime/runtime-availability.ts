/**
 * Time without a response after which the runtime counts as down, as in upstream. A shorter interruption does not
 * matter, because containers continue to run.
 */
const downAfterMs = 30_000;

/** Records whether the runtime responds, and since when it does not. */
export class RuntimeAvailability {
  readonly #now: () => number;
  #downSinceMs: number | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  get isUp(): boolean {
    return this.#downSinceMs === undefined;
  }

  /** Whether the runtime has not responded for so long that the node must become NotReady. */
  get isDown(): boolean {
    return this.#downSinceMs !== undefined && this.#now() - this.#downSinceMs >= downAfterMs;
  }

  /** Records that the runtime does not respond. Returns true if it responded before. */
  markDown(): boolean {
    if (this.#downSinceMs !== undefined) return false;
    this.#downSinceMs = this.#now();
    return true;
  }

  /** Records that the runtime responds. Returns true if it did not respond before. */
  markUp(): boolean {
    const wasLost = this.#downSinceMs !== undefined;
    this.#downSinceMs = undefined;
    return wasLost;
  }
}
