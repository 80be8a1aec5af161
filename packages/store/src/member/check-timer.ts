import type { Clock } from '@wherry/raft';

/** Calls `check` once, at the earliest time that was requested. */
export class CheckTimer {
  readonly #clock: Clock;
  readonly #check: () => void;
  #timer: { cancel(): void } | undefined;
  #dueAtMs = Infinity;
  #closed = false;

  constructor(clock: Clock, check: () => void) {
    this.#clock = clock;
    this.#check = check;
  }

  checkWithin(delayMs: number): void {
    const dueAtMs = this.#clock.nowMs() + delayMs;
    if (this.#closed || dueAtMs >= this.#dueAtMs) return;
    this.#timer?.cancel();
    this.#dueAtMs = dueAtMs;
    this.#timer = this.#clock.after(delayMs, () => {
      this.#dueAtMs = Infinity;
      this.#check();
    });
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }
}
