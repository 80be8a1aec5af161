import { ageSince, type Column } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Entry } from '../../cache/entry.ts';
import { servedObject, type Served } from '../../registry/served.ts';

/** The cached cells of an object. Cells that depend on the current time are calculated for each response. */
interface Row {
  /**
   * The parts of the row in their order: finished JSON, the index of a column to calculate, or AGE for the age of the
   * object.
   */
  readonly parts: readonly (string | number)[];
  readonly created: string | undefined;
}

const age = -1;

/** Creates the cells of table rows. They are cached for each object, except those that depend on the current time. */
export class TableRows {
  readonly #served: Served;
  readonly #columns: readonly Column<KubeObject>[];
  readonly #rows = new WeakMap<Entry, Row>();

  constructor(served: Served) {
    this.#served = served;
    this.#columns = served.resource.columns;
  }

  /** Returns the cells of an object as a JSON list. */
  cells(entry: Entry, now: Date): string {
    let row = this.#rows.get(entry);
    if (row === undefined) this.#rows.set(entry, (row = this.#read(entry, now)));
    let text = '';
    for (const part of row.parts) {
      if (typeof part === 'string') text += part;
      else if (part === age) text += `"${ageSince(row.created, now)}"`;
      else text += textOf(this.#columns[part]!.cell(servedObject(this.#served, entry), now));
    }
    return text;
  }

  #read(entry: Entry, now: Date): Row {
    const object = servedObject(this.#served, entry);
    const created = object.metadata.creationTimestamp;
    const parts: (string | number)[] = [];
    // join() returns one string. With `+`, V8 would keep each piece and each concatenation as an object.
    let texts = ['['];
    this.#columns.forEach((column, i) => {
      if (i > 0) texts.push(',');
      const clock = new WatchedDate(now);
      const cell = column.cell(object, clock);
      if (!clock.read) texts.push(textOf(cell));
      else {
        // The age is calculated without parsing the object again. Nearly all kinds have this column.
        parts.push(texts.join(''), column.name === 'Age' && cell === ageSince(created, now) ? age : i);
        texts = [];
      }
    });
    return { parts: parts.concat([...texts, ']'].join('')), created };
  }
}

function textOf(cell: unknown): string {
  return JSON.stringify(cell) ?? 'null';
}

/** A date that records if its value was read. It shows which cells depend on the current time. */
class WatchedDate extends Date {
  read = false;

  override getTime(): number {
    this.read = true;
    return super.getTime();
  }

  override valueOf(): number {
    this.read = true;
    return super.valueOf();
  }

  override toISOString(): string {
    this.read = true;
    return super.toISOString();
  }
}
