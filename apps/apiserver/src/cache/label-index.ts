import { getOwn } from '@wherry/apimachinery';
import type { Entry } from './entry.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';

/** Minimum number of objects for an index. With fewer objects, comparing the labels of all of them is as fast. */
const worthEntries = 1_000;
const maxLabels = 4;
const stepEntries = 64;

type Values = Map<string, Map<string, Entry>>;

interface Index {
  readonly values: Values;
  /**
   * Keys of the objects that have changed since the creation of the index began. Their old entries must not be added to
   * the index. Undefined when the index is complete.
   */
  changed: Set<string> | undefined;
}

/**
 * Indexes of a large cache by label. An index is created in the background when a selector uses its label for the first
 * time, and then kept up to date. If there are too many indexes, the least recently used one is deleted.
 */
export class LabelIndexes {
  /** Indexes by label. The least recently used one is first. */
  readonly #indexes = new Map<string, Index>();

  /**
   * Returns the entries with one of these values of a label, in any order. Returns undefined if there is no complete
   * index.
   * @param all returns all entries of the cache
   * @param size the number of entries in the cache
   */
  find(label: string, values: readonly string[], all: () => readonly Entry[], size: number): Entry[] | undefined {
    if (size < worthEntries) return undefined;
    let index = this.#indexes.get(label);
    if (index === undefined) {
      index = { values: new Map(), changed: new Set() };
      if (this.#indexes.size >= maxLabels) this.#indexes.delete(this.#indexes.keys().next().value!);
      this.#indexes.set(label, index);
      void this.#fill(label, index, all());
    } else {
      this.#indexes.delete(label);
      this.#indexes.set(label, index);
    }
    if (index.changed) return undefined;
    return values.flatMap((value) => [...(index.values.get(value)?.values() ?? [])]);
  }

  changed(key: string, entry: Entry | undefined, previous: Entry | undefined): void {
    for (const [label, { values, changed }] of this.#indexes) {
      changed?.add(key);
      const before = previous && getOwn(previous.labels, label);
      if (before !== undefined) {
        const found = values.get(before);
        found?.delete(key);
        if (found?.size === 0) values.delete(before);
      }
      if (entry) put(values, label, entry);
    }
  }

  reset(): void {
    this.#indexes.clear();
  }

  async #fill(label: string, index: Index, all: readonly Entry[]): Promise<void> {
    // The current request does not wait for the new index.
    await nextTimeSlice();
    for (let i = 0; i < all.length; i++) {
      const entry = all[i]!;
      if (!index.changed?.has(entry.key)) put(index.values, label, entry);
      if (i % stepEntries === 0 && isTimeSliceOver()) await nextTimeSlice();
    }
    index.changed = undefined;
  }
}

function put(values: Values, label: string, entry: Entry): void {
  const value = getOwn(entry.labels, label);
  if (value === undefined) return;
  const found = values.get(value);
  if (found) found.set(entry.key, entry);
  else values.set(value, new Map([[entry.key, entry]]));
}
