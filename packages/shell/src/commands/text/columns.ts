// The commands that choose parts of each line.
import { splitOnce } from '../../kernel/bytes.ts';
import { CommandError, NotSimulated } from '../../kernel/errors.ts';
import { checkSize, sizeOf } from '../../kernel/limits.ts';
import type { Task } from '../../kernel/task.ts';
import { decodeEscapes } from '../../values/escapes.ts';
import { invalidNumber } from '../../values/numbers.ts';
import { compileRegex } from '../../values/regex.ts';
import { inputLines } from '../inputs.ts';
import { Options } from '../options.ts';

/** Both ends are included, and count from 1. */
type Range = { from: number; to: number };

const maxRanges = 100;
/** `[/PATTERN/] { print FIELD, ... }`, where a field is `$NUMBER` or `$NF`. */
const awkProgram = /^(?:\/([^/]+)\/ *)?\{ *print *(\$(?:\d+|NF)(?: *, *\$(?:\d+|NF))*)[ ;]*\}$/;

/**
 * `cut (-c LIST | -f LIST [-d DELIMITER] [-s]) [FILE...]` prints bytes or fields.
 * -s skips lines without a delimiter.
 */
export async function cut(task: Task): Promise<void> {
  const options = new Options(task, 'd= f= c|b= s');
  const list = options.get('f') ?? options.get('c');
  if (list === undefined) throw new CommandError('expected a list of bytes, characters, or fields');
  const ranges = parseRanges(list);
  const isChosen = (position: number) => ranges.some(({ from, to }) => from <= position && position <= to);
  // With an empty delimiter, each byte is a field.
  const delimiter = options.has('f') ? (options.get('d')?.[0] ?? '\t') : '';
  for await (const line of inputLines(task, options.operands)) {
    if (line.includes(delimiter)) {
      const chosen = line.split(delimiter).filter((_, index) => isChosen(index + 1));
      await task.print(`${chosen.join(delimiter)}\n`);
    } else if (!options.has('s')) {
      await task.print(`${line}\n`);
    }
  }
}

/** `awk [-F SEPARATOR] PROGRAM [FILE...]` runs only programs such as `/pattern/ {print $1, $NF}`. */
export async function awk(task: Task): Promise<void> {
  const options = new Options(task, '+ F=');
  const [program, ...names] = options.expect(1);
  const [, pattern, list] = awkProgram.exec(program) ?? [];
  const separator = decodeEscapes(options.get('F') ?? ' ');
  if (!list || separator.length !== 1) throw new NotSimulated('the command awk, except for {print $N}');
  const search = pattern ? await compileRegex(task, pattern, { isExtended: true }) : undefined;
  const indexes = Array.from(list.matchAll(/\w+/g), ([field]) => (field === 'NF' ? -1 : Number(field)));
  for await (const line of inputLines(task, names)) {
    // `$0` is the whole line.
    const fields = [line, ...splitAsAwk(line, separator)];
    const chosen = indexes.map((index) => fields.at(index) ?? '');
    checkSize(sizeOf(chosen));
    if (!search || (await search(line))) await task.print(`${chosen.join(' ')}\n`);
  }
}

/** Parses a list such as `1,3-5,7-`. */
function parseRanges(list: string): Range[] {
  return list.split(',').map((range, index) => {
    if (!/^\d*(-\d*)?$/.test(range) || index >= maxRanges) throw invalidNumber(range);
    const [from, to = from] = splitOnce(range, '-');
    return { from: Number(from), to: to === '' ? Infinity : Number(to) };
  });
}

/** A space as the separator stands for any run of blanks. */
function splitAsAwk(line: string, separator: string): string[] {
  if (separator !== ' ') return line.split(separator);
  return line.match(/[^ \t]+/g) ?? [];
}
