/** The current time of the apiservers. The clock of the browser may differ from it. */
export class ServerClock {
  #aheadMs = 0;

  now(): number {
    return Date.now() + this.#aheadMs;
  }

  /** Follows a clock that was advanced. @param time the time of a message that has arrived */
  catchUp(time: string): void {
    if (Date.parse(time) > this.now() + 2_000) this.set(time);
  }

  /** @param time the current time of an apiserver */
  set(time: string): void {
    this.#aheadMs = Date.parse(time) - Date.now();
  }
}
