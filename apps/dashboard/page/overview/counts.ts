import type { TableColumn, TableRow } from '../client/table.ts';
import type { ReasonOf } from '../diagnosis/reasons.ts';
import { toneOfCount, toneOfStatus } from '../ui/tone.ts';

export interface Counts {
  readonly all: number;
  /** Number of objects that a finding affects. */
  readonly broken: number;
  /** Number of other objects that are not ready, for example because they are still starting. */
  readonly waiting: number;
}

interface Rows {
  readonly items: readonly TableRow[];
  readonly columns: readonly TableColumn[];
}

export function countObjects({ items, columns }: Rows, reasonOf: ReasonOf): Counts {
  const others = items.filter(({ object }) => reasonOf(object) === undefined);
  const indexes = ['Status', 'Ready', 'Desired'].map((title) => columns.findIndex(({ name }) => name === title));
  const waiting = others.filter(({ cells }) => {
    const [status, ready = '', desired] = indexes.map((index) => cells[index]?.toString());
    if (status !== undefined) return ['warning', 'bad'].includes(toneOfStatus(status, ready));
    // Workloads have no status column. DaemonSets have their two numbers in two columns.
    return toneOfCount(desired === undefined ? ready : `${ready}/${desired}`) === 'warning';
  });
  return { all: items.length, broken: items.length - others.length, waiting: waiting.length };
}
