const maxKeysPerLeaf = 512;

interface Keyed {
  readonly key: string;
}

/**
 * An index of items by their keys, with a hash map for lookups and a sorted list for ranges. The list is divided into
 * leaves of limited size, so that an insert moves at most the pointers of one leaf. Keys are ordered by UTF-16 code
 * unit, which is byte order for byte strings.
 */
export class KeyIndex<Item extends Keyed = KeyHistory> {
  readonly #byKey = new Map<string, Item>();
  /** The keys in order, in leaves that are never empty. */
  #leaves: Item[][] = [];
  #loading = false;

  get size(): number {
    return this.#byKey.size;
  }

  get(key: string): Item | undefined {
    return this.#byKey.get(key);
  }

  /** Adds a key that does not exist yet. */
  insert(item: Item): void {
    this.#byKey.set(item.key, item);
    if (this.#loading) return;
    if (this.#leaves.length === 0) {
      this.#leaves.push([item]);
      return;
    }
    const at = this.#leafOf(item.key);
    const leaf = this.#leaves[at] as Item[];
    leaf.splice(positionInLeaf(leaf, item.key), 0, item);
    if (leaf.length > maxKeysPerLeaf) {
      // Keys often arrive in ascending order. Then the left leaf gets no more keys and should be nearly full.
      const cut = at === this.#leaves.length - 1 ? maxKeysPerLeaf - 32 : maxKeysPerLeaf >> 1;
      this.#leaves.splice(at + 1, 0, leaf.splice(cut));
    }
  }

  /** Replaces the item of a key that exists. Not allowed during a bulk load. */
  replace(item: Item): void {
    this.#byKey.set(item.key, item);
    const leaf = this.#leaves[this.#leafOf(item.key)] as Item[];
    leaf[positionInLeaf(leaf, item.key)] = item;
  }

  remove(key: string): void {
    if (!this.#byKey.delete(key)) return;
    const at = this.#leafOf(key);
    const leaf = this.#leaves[at] as Item[];
    leaf.splice(positionInLeaf(leaf, key), 1);
    if (leaf.length === 0) this.#leaves.splice(at, 1);
  }

  /**
   * Starts a bulk load. Until endLoad() the keys can be looked up but not scanned, which is cheaper than sorting each
   * insert.
   */
  beginLoad(): void {
    this.#loading = true;
  }

  endLoad(): void {
    this.#loading = false;
    const all = [...this.#byKey.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
    const fill = maxKeysPerLeaf - 128;
    for (let i = 0; i < all.length; i += fill) this.#leaves.push(all.slice(i, i + fill));
  }

  all(): Iterable<Item> {
    return this.#byKey.values();
  }

  /**
   * Visits the keys from `start` (inclusive) in order, until `visit` returns false. `visit` must not change the index.
   */
  scan(start: string, visit: (item: Item) => boolean): void {
    if (this.#leaves.length === 0) return;
    let at = this.#leafOf(start);
    let place = positionInLeaf(this.#leaves[at] as Item[], start);
    for (; at < this.#leaves.length; at++, place = 0) {
      const leaf = this.#leaves[at] as Item[];
      for (; place < leaf.length; place++) {
        if (!visit(leaf[place] as Item)) return;
      }
    }
  }

  /**
   * Returns the first `limit` items from `start` (inclusive) to `end` (exclusive), and the number of all items in that
   * range. It compares keys only at both ends, so a small limit is fast in a large range.
   * @param end undefined for a range without an end
   */
  range(start: string, end: string | undefined, limit: number): { items: Item[]; count: number } {
    const items: Item[] = [];
    let count = 0;
    if (this.#leaves.length === 0 || (end !== undefined && end <= start)) return { items, count };
    const first = this.#leafOf(start);
    const last = end === undefined ? this.#leaves.length - 1 : this.#leafOf(end);
    for (let at = first; at <= last; at++) {
      const leaf = this.#leaves[at] as Item[];
      const from = at === first ? positionInLeaf(leaf, start) : 0;
      const to = at === last && end !== undefined ? positionInLeaf(leaf, end) : leaf.length;
      count += to - from;
      for (let place = from; place < to && items.length < limit; place++) items.push(leaf[place] as Item);
    }
    return { items, count };
  }

  /** Returns the last leaf whose first key is at most `key`, or the first leaf. */
  #leafOf(key: string): number {
    let low = 0;
    let high = this.#leaves.length;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (((this.#leaves[middle] as Item[])[0] as Item).key <= key) low = middle;
      else high = middle;
    }
    return low;
  }
}

/** Returns the position of the key in the leaf, or the position to insert it at. */
function positionInLeaf<Item extends Keyed>(leaf: Item[], key: string): number {
  let low = 0;
  let high = leaf.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((leaf[middle] as Item).key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** One version of a key: a put, or a tombstone. Its value is on disk, in the change record of `mod` and `sub`. */
export interface KeyVersion {
  mod: number;
  /** The position of this change among the changes of revision `mod`. */
  sub: number;
  create: number;
  /** The number of writes since the key was created, starting at 1. 0 marks a tombstone. */
  version: number;
  lease: number;
  /** The size of the change record on disk. 0 until the record is written. */
  bytes: number;
  /**
   * The checksum of the change record. 0 until the record is written. It is a signed number, so that V8 stores it as a
   * small integer.
   */
  checksum: number;
}

/** A key with its newest version, and a link to the older ones. */
export interface KeyHistory {
  key: string;
  newest: KeyVersion;
  /** The position of the key's last version in SupersededVersions. That version may have been removed since. */
  lastSuperseded: number;
}

/** Returns the newest version of the key, or undefined if the key is deleted. */
export function newestLiveVersion(history: KeyHistory | undefined): KeyVersion | undefined {
  const last = history?.newest;
  return last === undefined || last.version === 0 ? undefined : last;
}
