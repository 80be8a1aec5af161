/** A count that also knows its maximum in the last full second. It needs no timer. */
export class PeakCount {
  #value = 0;
  #second = 0;
  #peak = 0;
  #lastPeak = 0;

  get value(): number {
    return this.#value;
  }

  add(amount: number, nowMs: number): void {
    this.#advance(nowMs);
    this.#value += amount;
    this.#peak = Math.max(this.#peak, this.#value);
  }

  lastPeak(nowMs: number): number {
    this.#advance(nowMs);
    return this.#lastPeak;
  }

  #advance(nowMs: number): void {
    const second = Math.floor(nowMs / 1_000);
    if (second === this.#second) return;
    this.#lastPeak = second === this.#second + 1 ? this.#peak : this.#value;
    this.#peak = this.#value;
    this.#second = second;
  }
}
