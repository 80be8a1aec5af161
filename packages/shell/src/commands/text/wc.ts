import { chunks } from '../../kernel/reading.ts';
import type { OpenFile, Task } from '../../kernel/task.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';

type Counts = { lines: number; words: number; bytes: number };

const allColumns = [
  { flag: 'l', unit: 'lines' },
  { flag: 'w', unit: 'words' },
  { flag: 'c', unit: 'bytes' },
] as const;
/** White space, and then another character. */
const wordStart = /[\t-\r ][^\t-\r ]/g;

/** `wc [-lwc] [FILE...]` counts lines, words and bytes. */
export async function wc(task: Task): Promise<void> {
  const options = new Options(task, 'l w c');
  const { operands } = options;
  const chosen = allColumns.filter(({ flag }) => options.has(flag));
  const columns = chosen.length > 0 ? chosen : allColumns;
  // A single number is not padded.
  const width = columns.length > 1 || operands.length > 1 ? 9 : 0;
  const printRow = (counts: Counts, name: string) => {
    const cells = columns.map(({ unit }) => String(counts[unit]).padStart(width));
    if (operands.length > 0) cells.push(name);
    return task.print(`${cells.join(' ')}\n`);
  };

  const total: Counts = { lines: 0, words: 0, bytes: 0 };
  for await (const { file, name } of inputs(task, operands)) {
    const counts = await count(task, file);
    for (const { unit } of allColumns) total[unit] += counts[unit];
    await printRow(counts, name);
  }
  if (operands.length > 1) await printRow(total, 'total');
}

async function count(task: Task, file: OpenFile): Promise<Counts> {
  const counts: Counts = { lines: 0, words: 0, bytes: 0 };
  // The last byte of a chunk decides whether the next chunk starts with a new word.
  let previous = ' ';
  for await (const bytes of chunks(task, file)) {
    counts.lines += bytes.split('\n').length - 1;
    counts.words += (previous + bytes).match(wordStart)?.length ?? 0;
    counts.bytes += bytes.length;
    previous = bytes.at(-1) ?? previous;
  }
  return counts;
}
