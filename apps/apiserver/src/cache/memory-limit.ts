/** An object that can release a part of its memory and restore the content later. */
export interface ReleasableObject {
  /** True if the object was used since the last check. The object must set this at each use. */
  used: boolean;
  readonly size: number;
  release(): void;
}

/**
 * Limits the total memory of many objects. Above the limit, the oldest objects release their memory. An object that was
 * used since the last check moves to the end of the queue instead (the CLOCK algorithm).
 */
export class MemoryLimit {
  readonly #maxBytes: number;
  #queue: (ReleasableObject | undefined)[] = [];
  #first = 0;
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Adds an object that has just allocated its memory. */
  add(holder: ReleasableObject): void {
    this.#queue.push(holder);
    this.#bytes += holder.size;
    // Each step removes an object or clears its `used` flag, so the loop ends.
    while (this.#bytes > this.#maxBytes && this.#queue.length - this.#first > 1) this.#step();
    if (this.#first > 1_024 && this.#first * 2 > this.#queue.length) this.#shortenQueue();
  }

  /** Releases all objects that were not used since the last check, also below the limit. */
  releaseUnused(): void {
    const end = this.#queue.length;
    while (this.#first < end) this.#step();
    this.#shortenQueue();
  }

  #shortenQueue(): void {
    this.#queue = this.#queue.slice(this.#first);
    this.#first = 0;
  }

  #step(): void {
    const holder = this.#queue[this.#first]!;
    this.#queue[this.#first++] = undefined;
    if (holder.used) {
      holder.used = false;
      this.#queue.push(holder);
    } else {
      this.#bytes -= holder.size;
      holder.release();
    }
  }
}
