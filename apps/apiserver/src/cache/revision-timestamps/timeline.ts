/** The time and revision of a write. Writes within a short time share one moment, which describes the last of them. */
export interface WriteMoment {
  timeMs: number;
  /** The revision of the write. */
  revision: number;
  /** Size of the old object versions that were replaced or deleted since the previous moment, in bytes. */
  supersededBytes: number;
}

/** The times of writes, in ascending order of revisions and times. */
export class WriteTimeline {
  #moments: WriteMoment[] = [];

  get first(): WriteMoment | undefined {
    return this.#moments[0];
  }

  get last(): WriteMoment | undefined {
    return this.#moments.at(-1);
  }

  /**
   * Appends a moment. If the clock was set back, removes earlier moments with a later time, so that the times remain in
   * ascending order.
   */
  add(moment: WriteMoment): void {
    let { supersededBytes } = moment;
    for (let last = this.last; last !== undefined && last.timeMs > moment.timeMs; last = this.last) {
      supersededBytes += last.supersededBytes;
      this.#moments.pop();
    }
    this.#moments.push({ ...moment, supersededBytes });
  }

  /** Returns the last moment at or before a time, or undefined if there is none. */
  at(timeMs: number): WriteMoment | undefined {
    return this.#moments[this.#count((moment) => moment.timeMs <= timeMs) - 1];
  }

  /**
   * Returns the oldest moment after which at most `bytes` bytes of old object versions were superseded. Returns
   * undefined if the whole timeline contains no more than that.
   */
  beforeLast(bytes: number): WriteMoment | undefined {
    let sum = 0;
    for (let i = this.#moments.length - 1; i >= 0; i--) {
      const moment = this.#moments[i]!;
      sum += moment.supersededBytes;
      // `supersededBytes` of a moment belongs to the time before it, so it is not part of the history after the moment.
      if (sum > bytes) return moment;
    }
    return undefined;
  }

  /** Removes the moments before `revision`. */
  dropBefore(revision: number): void {
    this.#moments.splice(
      0,
      this.#count((moment) => moment.revision < revision),
    );
  }

  /** Removes the oldest moments if there are more than `count`. */
  keepLast(count: number): void {
    if (this.#moments.length > count) this.#moments.splice(0, this.#moments.length - count);
  }

  /** Returns the revisions of all moments, in ascending order. */
  revisions(): number[] {
    return this.#moments.map(({ revision }) => revision);
  }

  /**
   * Returns the number of moments for which `holds` is true. They must all be at the beginning, because this is a
   * binary search.
   */
  #count(holds: (moment: WriteMoment) => boolean): number {
    let low = 0;
    let high = this.#moments.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (holds(this.#moments[middle]!)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
