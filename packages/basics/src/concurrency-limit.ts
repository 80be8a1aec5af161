/** Runs only a limited number of tasks at the same time. The others wait in the order of their arrival. */
export class ConcurrencyLimit {
  readonly #max: number;
  readonly #patienceMs: number | undefined;
  readonly #waiting = new Set<() => void>();
  #running = 0;

  /** @param patienceMs time after which a task no longer counts, so that tasks that hang do not block the others */
  constructor(max: number, patienceMs?: number) {
    this.#max = max;
    this.#patienceMs = patienceMs;
  }

  /** @param signal drops the task unless it has begun. The call then rejects with the reason of the signal. */
  async run<T>(task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    if (this.#running < this.#max) this.#running++;
    else await this.#waitForTurn(signal);
    const ended = Promise.withResolvers<void>();
    void ended.promise.then(() => this.#startNext());
    const timer = this.#patienceMs === undefined ? undefined : setTimeout(ended.resolve, this.#patienceMs);
    try {
      return await task();
    } finally {
      clearTimeout(timer);
      ended.resolve();
    }
  }

  #waitForTurn(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiting.delete(leave);
        signal?.removeEventListener('abort', leave);
        if (signal?.aborted) reject(signal.reason);
        else resolve();
      };
      this.#waiting.add(leave);
      signal?.addEventListener('abort', leave);
    });
  }

  #startNext(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#running--;
    else next();
  }
}
