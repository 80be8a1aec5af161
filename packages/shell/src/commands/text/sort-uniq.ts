import { NotSimulated } from '../../kernel/errors.ts';
import { checkSize, itemBytes, maxValueBytes } from '../../kernel/limits.ts';
import type { Task } from '../../kernel/task.ts';
import { ascending } from '../../values/operators.ts';
import { inputLines } from '../inputs.ts';
import { Options } from '../options.ts';

type Row = { line: string; key: string | number };
type Ordering = { isReversed: boolean; keyOf(line: string): Row['key'] };

const maxSortedBytes = 4 * maxValueBytes;
/** Without -t, each field starts with the blanks before it. */
const beforeBlanks = /(?<![ \t])(?=[ \t])/;

/**
 * `sort [-nrfu] [-t SEPARATOR] [-k KEY] [FILE...]` sorts lines.
 * -n compares numbers, -r reverses the order, -f ignores case, and -u keeps only the first line for each key.
 */
export async function sort(task: Task): Promise<void> {
  const options = new Options(task, 'n r u f t= k=');
  const { keyOf, isReversed } = parseOrdering(options);
  const isUnique = options.has('u');
  const rows: Row[] = [];
  let totalBytes = 0;
  for await (const line of inputLines(task, options.operands)) {
    const rowBytes = line.length + itemBytes;
    totalBytes += rowBytes;
    checkSize(totalBytes, maxSortedBytes);
    task.hold(rowBytes);
    rows.push({ line, key: keyOf(line) });
  }
  // Unlike other commands, sort prints nothing if a file is missing.
  if (task.status !== 0) return task.end(2);

  rows.sort((a, b) => {
    let order = ascending(a.key, b.key);
    if (order === 0 && !isUnique) order = ascending(a.line, b.line);
    return isReversed ? -order : order;
  });
  for (const [index, { line, key }] of rows.entries()) {
    if (isUnique && key === rows[index - 1]?.key) continue;
    await task.print(`${line}\n`);
  }
}

/** `uniq [-cdu] [FILE]` prints each run of equal lines once. -c counts, -d keeps repeated lines, and -u single ones. */
export async function uniq(task: Task): Promise<void> {
  const options = new Options(task, 'c d u');
  let previous = '';
  let count = 0;
  const printRun = async () => {
    const isHidden = count > 1 ? options.has('u') : options.has('d');
    if (count === 0 || isHidden) return;
    const prefix = options.has('c') ? `${String(count).padStart(7)} ` : '';
    await task.print(`${prefix}${previous}\n`);
  };
  for await (const line of inputLines(task, options.expect(0, 1))) {
    if (line !== previous) {
      await printRun();
      previous = line;
      count = 0;
    }
    count++;
  }
  await printRun();
}

/** Parses a single key, `FIRST[,LAST][nr]`, whose fields count from 1. The default is the whole line. */
function parseOrdering(options: Options): Ordering {
  const keys = options.all('k').join(' ');
  const [, first, last, keyFlags] = /^([1-9]\d*)(?:,(\d+))?([nr]*)$/.exec(keys || '1') ?? [];
  if (!first) throw new NotSimulated(`the key ${keys} of sort`);
  // The flags of a key replace those of the command.
  const has = (flag: string) => (keyFlags ? keyFlags.includes(flag) : options.has(flag));
  const separator = options.get('t');
  const start = Number(first) - 1;
  const end = last === undefined ? Infinity : Number(last);
  return {
    isReversed: has('r'),
    keyOf(line) {
      const fields = line.split(separator ?? beforeBlanks);
      const key = fields.slice(start, end).join(separator ?? '');
      if (has('n')) return parseFloat(key) || 0;
      return has('f') ? key.toUpperCase() : key;
    },
  };
}
