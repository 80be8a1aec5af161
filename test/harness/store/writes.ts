/** The start and end times of acknowledged writes, from performance.now(). */
export class Writes {
  /** In the order of the responses. */
  readonly #times: { calledMs: number; answeredMs: number }[] = [];

  get length(): number {
    return this.#times.length;
  }

  async timed<T>(write: () => Promise<T>): Promise<T> {
    const calledMs = performance.now();
    const answer = await write();
    this.#times.push({ calledMs, answeredMs: performance.now() });
    return answer;
  }

  /** Returns the number of writes that started after this time. */
  since(sinceMs: number): number {
    return this.#times.filter(({ calledMs }) => calledMs >= sinceMs).length;
  }

  /**
   * Returns the time from `sinceMs` until the first response to a write that started after it, or infinity if there is
   * none.
   */
  resumedAfterMs(sinceMs: number): number {
    const first = this.#times.find(({ calledMs }) => calledMs >= sinceMs);
    return first === undefined ? Number.POSITIVE_INFINITY : first.answeredMs - sinceMs;
  }
}
