import { type Nftables, NftablesError, type Table } from '@wherry/nftables';
import { DesiredItems, type ItemGroup } from './desired-items.ts';
import { type Change, commandsFor, type Item, parseTable } from './items.ts';

/**
 * Keeps one table in the kernel equal to groups of items, with one transaction for each call. A table without items is
 * deleted. Calls of `write()` must not overlap.
 */
export class TableWriter {
  readonly #nft: Pick<Nftables, 'apply' | 'listTable'>;
  readonly #table: Table;
  readonly #onReplace: (reason: string) => void;
  readonly #desired = new DesiredItems();
  /** The items in the kernel; undefined at first and after a failure. */
  #installed: Map<string, Item> | undefined;

  /** @param onReplace called if the table could not be corrected and was created anew, which ends session affinity */
  constructor(nft: Pick<Nftables, 'apply' | 'listTable'>, table: Table, onReplace: (reason: string) => void) {
    this.#nft = nft;
    this.#table = table;
    this.#onReplace = onReplace;
  }

  /**
   * Writes the difference to the last call. If `full` is true, it reads the table first, and thus also corrects changes
   * by other programs.
   * @returns the number of items that were added, changed or removed
   */
  async write(groups: readonly ItemGroup[], full: boolean): Promise<number> {
    const touched = this.#desired.update(groups);
    const known = full ? undefined : this.#installed;
    this.#installed = undefined;
    if (known !== undefined) return this.#apply(known, touched);
    const listing = await this.#nft.listTable(this.#table);
    if (listing === undefined) return this.#apply(new Map(), this.#desired.ids());
    const observed = parseTable(listing);
    if (observed === undefined) return this.#replace('the table has unknown parts');
    try {
      return await this.#apply(observed, new Set([...observed.keys(), ...this.#desired.ids()]));
    } catch (error) {
      if (error instanceof NftablesError && error.code === 'refused') return this.#replace(error.message);
      throw error;
    }
  }

  async #replace(reason: string): Promise<number> {
    const count = await this.#apply(new Map(), this.#desired.ids(), true);
    this.#onReplace(reason);
    return count;
  }

  async #apply(installed: Map<string, Item>, ids: Iterable<string>, replace = false): Promise<number> {
    const table = this.#table;
    const wasEmpty = installed.size === 0;
    const changes: Change[] = [];
    for (const id of ids) {
      const before = installed.get(id);
      const after = this.#desired.get(id);
      if (before?.text !== after?.text) changes.push({ before, after });
      if (after === undefined) installed.delete(id);
      else installed.set(id, after);
    }
    // `add` before `delete` lets the transaction work whether or not the table exists.
    const removal =
      replace || (this.#desired.isEmpty && !wasEmpty) ? [`add table ${table}`, `delete table ${table}`] : [];
    // Without `add table`, a transaction fails if somebody has deleted the table, and a full sync follows.
    const creation = wasEmpty ? [`add table ${table}`] : [];
    await this.#nft.apply(this.#desired.isEmpty ? removal : [...removal, ...creation, ...commandsFor(table, changes)]);
    this.#installed = installed;
    return changes.length;
  }
}
