/** A cache of values by text. The least recently used value is evicted. */
export class LruCache<T> {
  readonly #limit: number;
  /** The least recently used entry is first. */
  readonly #values = new Map<string, T>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Returns the value for a text, and creates it if necessary. Errors are not cached. */
  get(text: string, make: () => T): T {
    const known = this.#values.get(text);
    const value = known ?? make();
    if (known !== undefined) this.#values.delete(text);
    else if (this.#values.size >= this.#limit) this.#values.delete(this.#values.keys().next().value!);
    this.#values.set(text, value);
    return value;
  }
}
