/** Number of plans with creations that a key may execute without a pause. */
const burst = 200;
const intervalMs = 100;
const minSweep = 1_000;

/**
 * Limits how often the plans of one key create objects. Some specs are never satisfied, such as a selector that excludes
 * a label which the controller adds. Each creation then causes the next one, and no step fails.
 */
export class CreationPace {
  /** For each key, the time at which it has its whole burst again. */
  readonly #restedAtMs = new Map<string, number>();
  #sweepAt = minSweep;

  /** Counts a plan and returns 0, or returns the time that the key must wait before it. */
  take(key: string, nowMs: number): number {
    const restedAtMs = Math.max(this.#restedAtMs.get(key) ?? nowMs, nowMs) + intervalMs;
    const waitMs = restedAtMs - nowMs - burst * intervalMs;
    if (waitMs > 0) return waitMs;
    this.#restedAtMs.set(key, restedAtMs);
    if (this.#restedAtMs.size >= this.#sweepAt) this.#sweep(nowMs);
    return 0;
  }

  #sweep(nowMs: number): void {
    for (const [key, atMs] of this.#restedAtMs) if (atMs <= nowMs) this.#restedAtMs.delete(key);
    this.#sweepAt = Math.max(minSweep, 2 * this.#restedAtMs.size);
  }
}
