const maxRunning = 2;

/**
 * The reports about pods that fit no node. Each costs the apiserver two writes, a condition and an Event. Only a few run
 * at once, so they are quick on an idle apiserver, and leave a busy one to its other clients.
 *
 * At most one report waits for each pod in the scheduling queue.
 */
export class FailureReports {
  readonly #waiting = new Map<string, () => Promise<void>>();
  readonly #running = new Map<string, Promise<void>>();
  /** The last write of `writeNow` for each pod. These do not count for the limit. */
  readonly #urgent = new Map<string, Promise<void>>();

  /** Adds the report about a pod, or replaces the one that waits. `write` must not reject. */
  set(key: string, write: () => Promise<void>): void {
    this.#waiting.set(key, write);
  }

  /** Drops the waiting report about a pod. */
  delete(key: string): void {
    this.#waiting.delete(key);
  }

  /** Drops the waiting report about a pod, and waits for the running one, which must not overwrite a newer status. */
  async supersede(key: string): Promise<void> {
    this.delete(key);
    await (this.#urgent.get(key) ?? this.#running.get(key));
  }

  /** Writes a report that waits only for earlier ones about the same pod. `write` must not reject. */
  async writeNow(key: string, write: () => Promise<void>): Promise<void> {
    const writing = this.supersede(key).then(write);
    this.#urgent.set(key, writing);
    await writing;
    if (this.#urgent.get(key) === writing) this.#urgent.delete(key);
  }

  /** Starts the oldest reports, up to the limit, and returns them. Call it again when one has ended. */
  start(): Promise<void>[] {
    const started: Promise<void>[] = [];
    for (const [key, write] of this.#waiting) {
      if (this.#running.size >= maxRunning) break;
      if (this.#running.has(key) || this.#urgent.has(key)) continue;
      this.#waiting.delete(key);
      const running = write().finally(() => this.#running.delete(key));
      this.#running.set(key, running);
      started.push(running);
    }
    return started;
  }
}
