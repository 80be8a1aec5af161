import type { Row, Table } from './report.ts';

export interface Measurement {
  readonly part: string;
  readonly table: Table;
  readonly date: string;
  readonly machine: string;
}

const machineLines = /(?:^- Machine [A-Z]: .*\n)+/m;

/** Formats a table. Its title gets the given notes in parentheses. */
export function markdownOf({ header: [title, ...columns], rows }: Table, notes: readonly string[]): string {
  const header = [`${title} (${notes.join(', ')})`, ...columns];
  return [lineOf(header), `${'|---'.repeat(header.length)}|\n`, ...rows.map(lineOf)].join('');
}

/**
 * Replaces the table of a part in docs/benchmarks.md. The title of a table names its part, its date and the letter of
 * its machine. The page lists each machine once, as long as a table refers to it. A page without the table stays as it is.
 */
export function withMeasurement(page: string, { part, table, date, machine }: Measurement): string {
  const oldTable = new RegExp(`^\\| [^|\\n]*\\(\`${part}\`, .*\\n(?:\\|.*\\n)+`, 'm');
  if (!oldTable.test(page)) return page;
  const letters = new Map([...page.matchAll(/^- Machine ([A-Z]): (.*)$/gm)].map((match) => [match[2]!, match[1]!]));
  const used = new Set(letters.values());
  const letter = letters.get(machine) ?? 'ABCDEFGHIJKLMNOPQRSTUVWXYZ'.split('').find((one) => !used.has(one))!;
  letters.set(machine, letter);
  const updated = page.replace(oldTable, () => markdownOf(table, [`\`${part}\``, date, letter]));
  const lines = [...letters]
    .filter(([, one]) => updated.includes(`, ${one}) |`))
    .map(([description, one]) => `- Machine ${one}: ${description}\n`);
  return updated.replace(machineLines, () => lines.join(''));
}

export function lineOf(row: Row): string {
  return `| ${row.join(' | ')} |\n`;
}
