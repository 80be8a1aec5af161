/** Time in which the successor of a deleted pod can take over its pull, and with it the downloaded layers. */
const lingerMs = 5_000;

/** A pull that several pods wait for. It is cancelled after the last one has stopped waiting. */
export class SharedPull {
  readonly #cancel = new AbortController();
  readonly #done: Promise<void>;
  #waiters = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(pull: (signal: AbortSignal) => Promise<void>) {
    this.#done = pull(this.#cancel.signal).finally(() => clearTimeout(this.#timer));
  }

  get isCancelled(): boolean {
    return this.#cancel.signal.aborted;
  }

  /** Rejects if the pull fails, or if the signal is aborted during the wait. */
  wait(signal: AbortSignal | undefined): Promise<void> {
    this.#waiters++;
    clearTimeout(this.#timer);
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiters--;
        if (this.#waiters === 0) this.#timer = setTimeout(() => this.#cancel.abort(), lingerMs).unref();
        reject(signal?.reason);
      };
      signal?.addEventListener('abort', leave);
      this.#done.finally(() => signal?.removeEventListener('abort', leave)).then(resolve, reject);
    });
  }
}
