import { fromBytes, toBytes } from '../kernel/bytes.ts';
import { CommandError, NotSimulated } from '../kernel/errors.ts';
import { checkSize, itemBytes, maxValueBytes } from '../kernel/limits.ts';
import { chunks, findEntry, isFolder, lines, listFolder, readLine } from '../kernel/open-files.ts';
import { joinPath } from '../kernel/paths.ts';
import { type OpenFile, sizeOf, type Task } from '../kernel/task.ts';
import { inputLines, inputs, Options } from './arguments.ts';
import { compileRegex, expandSet, quotePattern, type Search } from './patterns.ts';
import { decodeEscapes } from './printf.ts';

export async function grep(task: Task): Promise<number> {
  const options = new Options(task, 'E F i v c n o q s l h H w x r|R e= m= A= B= C=');
  const patterns = (options.has('e') ? options.all('e') : options.expect(1).splice(0, 1)).join('\n');
  const isExtended = options.has('E') || options.has('F') || task.name === 'egrep';
  const [or, group] = isExtended ? ['|', '^($&)$'] : ['\\|', '^\\($&\\)$'];
  const alternatives = (options.has('F') ? quotePattern(patterns) : patterns).replaceAll('\n', or);
  const pattern = options.has('x') ? alternatives.replace(/.*/s, group) : alternatives;
  const search = await compileRegex(task, pattern, { isExtended, ignoresCase: options.has('i') });
  let isFound = false;
  const searchAll = async (names: string[], isNamed: boolean) => {
    for (const name of names) {
      await task.work();
      if (isFound && options.has('q')) return;
      if (name !== '-' && isFolder(task, name)) {
        const children = options.has('r') ? listFolder(task, name).map((child) => joinPath(name, child)) : [];
        await searchAll(children, true);
      } else if (name !== '-' && options.has('s') && !findEntry(task, name)) task.status = 1;
      else {
        const label = isNamed && !options.has('h') ? [name === '-' ? '(standard input)' : name] : [];
        for await (const [file] of inputs(task, [name]))
          if ((await grepFile(task, options, search, file, label)) > 0) isFound = true;
      }
    }
  };
  const { operands } = options;
  await searchAll(operands.length > 0 ? operands : ['-'], operands.length > 1 || options.has('H') || options.has('l'));
  return task.status !== 0 && !(isFound && options.has('q')) ? 2 : Number(!isFound);
}

export async function wc(task: Task): Promise<void> {
  const options = new Options(task, 'l w c');
  const all = ['l', 'w', 'c'] as const;
  const columns = all.filter((flag) => options.has(flag) || !all.some((other) => options.has(other)));
  const total = { l: 0, w: 0, c: 0 };
  const show = (counts: typeof total, name: string) => {
    const width = columns.length > 1 || options.operands.length > 1 ? 9 : 0;
    const numbers = columns.map((column) => String(counts[column]).padStart(width)).join(' ');
    return task.print(options.operands.length > 0 ? `${numbers} ${name}\n` : `${numbers}\n`);
  };
  for await (const [file, name] of inputs(task, options.operands)) {
    const counts = { l: 0, w: 0, c: 0 };
    let previous = ' ';
    for await (const bytes of chunks(task, file)) {
      counts.l += bytes.split('\n').length - 1;
      counts.w += (previous + bytes).match(/[\t-\r ][^\t-\r ]/g)?.length ?? 0;
      counts.c += bytes.length;
      previous = bytes.at(-1) ?? previous;
    }
    for (const column of all) total[column] += counts[column];
    await show(counts, name);
  }
  if (options.operands.length > 1) await show(total, 'total');
}

export async function cut(task: Task): Promise<void> {
  const options = new Options(task, 'd= f= c|b= s');
  const list = options.get('f') ?? options.get('c');
  if (list === undefined) throw new CommandError('expected a list of bytes, characters, or fields');
  const ranges = list.split(',').map((range, index) => {
    if (!/^\d*(-\d*)?$/.test(range) || index >= 100) throw new CommandError(`invalid number '${range}'`);
    const [from, to = from] = range.split('-');
    return { from: Number(from), to: Number(to || Infinity) };
  });
  const isChosen = (_: string, index: number) => ranges.some(({ from, to }) => index + 1 >= from && index < to);
  const delimiter = options.has('f') ? (options.get('d')?.[0] ?? '\t') : '';
  for await (const line of inputLines(task, options.operands)) {
    if (line.includes(delimiter)) await task.print(`${line.split(delimiter).filter(isChosen).join(delimiter)}\n`);
    else if (!options.has('s')) await task.print(`${line}\n`);
  }
}

export async function tr(task: Task): Promise<void> {
  const options = new Options(task, '+ c|C d s');
  const sets = options.expect(options.has('d') || options.has('s') ? 1 : 2, 2);
  const [first = '', to] = sets.map((set) => expandSet(decodeEscapes(set).replace(/\\(?!-)/g, '\\\\')));
  if (to === '' && !options.has('d')) throw new CommandError('STRING2 cannot be empty');
  const complement = () => expandSet('\0-\xff').replace(/./gs, (byte) => (first.includes(byte) ? '' : byte));
  const from = (options.has('c') ? complement() : first).split('');
  const table = new Map(from.map((byte, index) => [byte, options.has('d') ? '' : (to?.[index] ?? to?.at(-1))]));
  const squeezed = new Set(options.has('s') ? (to ?? from) : []);
  let previous = '';
  const translate = (byte: string) => {
    const result = table.get(byte) ?? byte;
    return result === '' || (result === previous && squeezed.has(result)) ? '' : (previous = result);
  };
  for await (const bytes of chunks(task, task.file(0))) await task.print(bytes.replace(/./gs, translate));
}

export async function sort(task: Task): Promise<void> {
  const options = new Options(task, 'n r u f t= k=');
  const [, from, to, flags = ''] = /^([1-9]\d*)(?:,(\d+))?([nr]*)$/.exec(options.all('k').join(' ') || '1') ?? [];
  if (!from) throw new NotSimulated(`the key ${options.all('k').join(' ')} of sort`);
  const has = (flag: string) => (flags ? flags.includes(flag) : options.has(flag));
  const rows: { line: string; key: string | number }[] = [];
  let bytes = 0;
  for await (const line of inputLines(task, options.operands)) {
    checkSize((bytes += line.length + itemBytes), 4 * maxValueBytes);
    task.hold(line.length + itemBytes);
    const fields = line.split(options.get('t') ?? /(?<![ \t])(?=[ \t])/);
    const key = fields.slice(Number(from) - 1, Number(to ?? Infinity)).join(options.get('t') ?? '');
    rows.push({ line, key: has('n') ? parseFloat(key) || 0 : has('f') ? key.toUpperCase() : key });
  }
  if (task.status !== 0) return task.end(2);
  const order = <T>(a: T, b: T) => Number(a > b) - Number(a < b);
  rows.sort((a, b) => (order(a.key, b.key) || (options.has('u') ? 0 : order(a.line, b.line))) * (has('r') ? -1 : 1));
  for (const [index, { line, key }] of rows.entries())
    if (!options.has('u') || key !== rows[index - 1]?.key) await task.print(`${line}\n`);
}

export async function uniq(task: Task): Promise<void> {
  const options = new Options(task, 'c d u');
  let previous = '';
  let count = 0;
  const flush = async () => {
    const prefix = options.has('c') ? `${String(count).padStart(7)} ` : '';
    if (count > 0 && !options.has(count > 1 ? 'u' : 'd')) await task.print(`${prefix}${previous}\n`);
  };
  for await (const line of inputLines(task, options.expect(0, 1))) {
    if (line !== previous) await flush();
    [previous, count] = [line, line === previous ? count + 1 : 1];
  }
  await flush();
}

export async function rev(task: Task): Promise<void> {
  const reverse = (line: string) => toBytes(Array.from(fromBytes(line)).reverse().join(''));
  for await (const [file] of inputs(task, new Options(task).operands))
    for (let line; (line = await readLine(task, file)) !== undefined; )
      await task.print(line.replace(/[^\n]+/, reverse));
}

/** Runs only programs such as `/pattern/ {print $1, $NF}`. */
export async function awk(task: Task): Promise<void> {
  const options = new Options(task, '+ F=');
  const [program = '', ...names] = options.expect(1);
  const [, pattern, list] =
    /^(?:\/([^/]+)\/ *)?\{ *print *(\$(?:\d+|NF)(?: *, *\$(?:\d+|NF))*)[ ;]*\}$/.exec(program) ?? [];
  const separator = decodeEscapes(options.get('F') ?? ' ');
  if (!list || separator.length !== 1) throw new NotSimulated('the command awk, except for {print $N}');
  const search = pattern && (await compileRegex(task, pattern, { isExtended: true }));
  for await (const line of inputLines(task, names)) {
    const fields = [line, ...(separator === ' ' ? (line.match(/[^ \t]+/g) ?? []) : line.split(separator))];
    const chosen = list.match(/\w+/g)!.map((field) => fields.at(field === 'NF' ? -1 : Number(field)) ?? '');
    checkSize(sizeOf(chosen));
    if (!search || (await search(line))) await task.print(`${chosen.join(' ')}\n`);
  }
}

/** Returns the number of selected lines. */
async function grepFile(task: Task, options: Options, search: Search, file: OpenFile, label: string[]) {
  const before = options.count('B', options.count('C', 0));
  const after = options.count('A', options.count('C', 0));
  const needsOne = options.has('q') || options.has('l');
  const maxCount = needsOne ? 1 : options.count('m', Infinity);
  const context: string[] = [];
  let count = 0;
  let number = 0;
  let lastShown = 0;
  let showUntil = 0;
  const show = async (text: string, at: number, separator: string) => {
    if (needsOne || options.has('c')) return;
    if (before + after > 0 && lastShown > 0 && at > lastShown + 1) await task.print('--\n');
    lastShown = at;
    await task.print(`${[...label, ...(options.has('n') ? [at] : []), text].join(separator)}\n`);
  };
  for await (const line of lines(task, file)) {
    number++;
    let isMatch = false;
    for (let match, from = 0; (options.has('o') || !isMatch) && (match = await search(line, from)); ) {
      from = Math.max(match.end, match.start + 1);
      if (options.has('w') && /\w/.test(line.charAt(match.start - 1) + line.charAt(match.end))) continue;
      isMatch = true;
      if (options.has('o') && !options.has('v') && match.groups[0]) await show(match.groups[0], number, ':');
    }
    if (isMatch !== options.has('v') && count < maxCount) {
      while (context.length > 0) await show(context.shift()!, number - context.length - 1, '-');
      if (!options.has('o')) await show(line, number, ':');
      [count, showUntil] = [count + 1, number + after];
    } else if (number <= showUntil) await show(line, number, '-');
    else if (context.push(line) > before) context.shift();
    checkSize(sizeOf(context));
    if (count >= maxCount && number >= showUntil) break;
  }
  if (options.has('q')) return count;
  if (options.has('l')) await task.print(count > 0 ? `${label.join()}\n` : '');
  else if (options.has('c')) await task.print(`${[...label, count].join(':')}\n`);
  return count;
}
