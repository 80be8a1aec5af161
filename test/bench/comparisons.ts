import { lineOf } from './document.ts';
import { medianAndRange, type Row, type Table } from './report.ts';

/** Matches the rows of the table of comparisons, in docs/benchmarks.md and in the README. */
const comparisonRows = /(?<=^\| comparison \| median \(range\) \| runs \|.*\n.*\n)(?:\|.*\n)+/m;

/**
 * Adds the ratios of a run to the comparisons of docs/benchmarks.md, and computes their medians and ranges again.
 * Earlier runs stay, so that a lucky run cannot replace them. Rows are recognised by their first cell.
 */
export function withRun(page: string, { header, rows }: Table): string {
  const ratioColumn = header.indexOf('ratio');
  return mapComparisons(page, ([name = '', , , recorded = '']) => {
    const ratios = recorded.split(', ');
    const measured = rows.find((row) => row[0] === name)?.[ratioColumn];
    // The cell is empty if the reference did not run.
    if (measured) ratios.push(measured);
    return [name, medianAndRange('ratio', ratios.map(Number)), String(ratios.length), ratios.join(', ')];
  });
}

/** Copies the median, the range and the number of runs from docs/benchmarks.md to each comparison of the README. */
export function withHeadlines(readme: string, page: string): string {
  const comparisons = comparisonsOf(page);
  return mapComparisons(readme, ([name = '', , , reference = '']) => {
    const comparison = comparisons.find((row) => row[0] === name);
    if (comparison === undefined) throw new Error(`docs/benchmarks.md has no runs of "${name}"`);
    const [, summary = '', runs = ''] = comparison;
    return [name, summary, runs, reference];
  });
}

function mapComparisons(document: string, change: (row: Row) => Row): string {
  const lines = comparisonsOf(document).map(change).map(lineOf);
  return document.replace(comparisonRows, () => lines.join(''));
}

function comparisonsOf(document: string): Row[] {
  const [rows] = comparisonRows.exec(document) ?? [];
  if (rows === undefined) throw new Error('the document has no table of comparisons');
  const lines = rows.trimEnd().split('\n');
  return lines.map((line) => line.slice('| '.length, -' |'.length).split(' | '));
}
