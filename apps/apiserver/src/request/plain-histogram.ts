/**
 * A histogram that the apiserver formats itself, with pauses. prom-client would block the event loop for about 100 ms
 * to format 1,000 histograms.
 */
export class PlainHistogram {
  /** The upper limits of the buckets, in ascending order. */
  readonly buckets: readonly number[];
  /** The number of values in each bucket, not cumulative. The last element counts the values above all limits. */
  readonly counts: number[];
  sum = 0;

  constructor(buckets: readonly number[]) {
    this.buckets = buckets;
    this.counts = Array.from({ length: buckets.length + 1 }, () => 0);
  }

  observe(value: number): void {
    const { buckets } = this;
    let bucket = 0;
    while (bucket < buckets.length && value > buckets[bucket]!) bucket++;
    this.counts[bucket]!++;
    this.sum += value;
  }
}
