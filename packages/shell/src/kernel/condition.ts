/** Wakes all waiters, which then check their condition again. */
export class Condition {
  readonly #waiters = new Set<() => void>();

  /** Resolves at the next `notify`, and rejects if the signal aborts first. */
  wait(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const wake = () => {
        this.#waiters.delete(wake);
        signal.removeEventListener('abort', wake);
        if (signal.aborted) reject(signal.reason);
        else resolve();
      };
      this.#waiters.add(wake);
      signal.addEventListener('abort', wake);
    });
  }

  notify(): void {
    for (const wake of this.#waiters) wake();
  }
}

/** Never resolves, because nobody can notify the condition. Rejects when the signal aborts. */
export function untilAborted(signal: AbortSignal): Promise<never> {
  return new Condition().wait(signal) as Promise<never>;
}
