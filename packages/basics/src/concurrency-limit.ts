/** Runs only a limited number of tasks at the same time. The others wait in the order of their arrival. */
export class ConcurrencyLimit {
  readonly #max: number;
  readonly #patienceMs: number | undefined;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  /** @param patienceMs time after which a task no longer counts, so that tasks that hang do not block the others */
  constructor(max: number, patienceMs?: number) {
    this.#max = max;
    this.#patienceMs = patienceMs;
  }

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#running < this.#max) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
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

  #startNext(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#running--;
    else next();
  }
}
