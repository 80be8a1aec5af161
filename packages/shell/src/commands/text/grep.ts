import { checkSize, sizeOf } from '../../kernel/limits.ts';
import { findEntry, isFolder, listFolder } from '../../kernel/open-files.ts';
import { joinPath } from '../../kernel/paths.ts';
import { lines } from '../../kernel/reading.ts';
import type { OpenFile, Task } from '../../kernel/task.ts';
import { quotePattern } from '../../values/patterns.ts';
import { compileRegex, type Match, offsetAfter, type Search } from '../../values/regex.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';

/**
 * `grep [OPTION...] (PATTERN | -e PATTERN...) [FILE...]` prints the lines that match.
 * The exit code is 0 if a line was selected, 1 if none was, and 2 if a file could not be read.
 *
 *     pattern   -E extended, -F fixed text, -i any case, -w whole words, -x whole lines
 *     lines     -v those that do not match, -m at most so many, -A -B -C context after, before or around
 *     output    -q none, -l file names, -c counts, -o matches, -n with numbers, -H -h with or without names
 *     files     -r also in folders, -s no message for missing ones
 */
export async function grep(task: Task): Promise<number> {
  const options = new Options(task, 'E F i v c n o q s l h H w x r|R e= m= A= B= C=');
  const search = await compilePatterns(task, options);
  let isFound = false;
  const searchOne = async (name: string, showsName: boolean) => {
    const displayName = name === '-' ? '(standard input)' : name;
    const label = showsName && !options.has('h') ? displayName : undefined;
    for await (const { file } of inputs(task, [name])) {
      const count = await new FileSearch(task, options, search, label).run(file);
      if (count > 0) isFound = true;
    }
  };
  const searchAll = async (names: string[], showsNames: boolean) => {
    for (const name of names) {
      await task.work();
      if (isFound && options.has('q')) return;
      if (name !== '-' && isFolder(task, name)) {
        if (!options.has('r')) continue;
        const children = listFolder(task, name).map((child) => joinPath(name, child));
        await searchAll(children, true);
      } else if (name !== '-' && options.has('s') && !findEntry(task, name)) {
        task.status = 1;
      } else {
        await searchOne(name, showsNames);
      }
    }
  };

  const names = options.operands.length > 0 ? options.operands : ['-'];
  await searchAll(names, names.length > 1 || options.has('H') || options.has('l'));
  if (isFound && options.has('q')) return 0;
  if (task.status !== 0) return 2;
  return isFound ? 0 : 1;
}

/** Joins all patterns, and all lines of each pattern, into one expression with alternatives. */
function compilePatterns(task: Task, options: Options): Promise<Search> {
  const isExtended = options.has('E') || options.has('F') || task.name === 'egrep';
  let pattern = options.has('e') ? options.all('e').join('\n') : options.takeOperand();
  if (options.has('F')) pattern = quotePattern(pattern);
  pattern = pattern.replaceAll('\n', isExtended ? '|' : '\\|');
  if (options.has('x')) pattern = isExtended ? `^(${pattern})$` : `^\\(${pattern}\\)$`;
  return compileRegex(task, pattern, { isExtended, ignoresCase: options.has('i') });
}

/** The search in one file. */
class FileSearch {
  readonly #task: Task;
  readonly #options: Options;
  readonly #search: Search;
  /** The name of the file, if the output shows it. */
  readonly #label: string | undefined;
  readonly #linesBefore: number;
  readonly #linesAfter: number;
  /** Whether it only matters that some line is selected. */
  readonly #stopsAtFirst: boolean;
  #lastPrinted = 0;

  constructor(task: Task, options: Options, search: Search, label: string | undefined) {
    this.#task = task;
    this.#options = options;
    this.#search = search;
    this.#label = label;
    const linesAround = options.count('C', 0);
    this.#linesBefore = options.count('B', linesAround);
    this.#linesAfter = options.count('A', linesAround);
    this.#stopsAtFirst = options.has('q') || options.has('l');
  }

  /** Returns the number of selected lines. */
  async run(file: OpenFile): Promise<number> {
    const options = this.#options;
    const maxCount = this.#stopsAtFirst ? 1 : options.count('m', Infinity);
    let contextBefore: string[] = [];
    let contextEnd = 0;
    let count = 0;
    let number = 0;
    for await (const line of lines(this.#task, file)) {
      number++;
      const isMatch = await this.#match(line, number);
      const isSelected = options.has('v') ? !isMatch : isMatch;
      if (isSelected && count < maxCount) {
        const contextStart = number - contextBefore.length;
        for (const [index, text] of contextBefore.entries()) await this.#printLine(text, contextStart + index, '-');
        if (!options.has('o')) await this.#printLine(line, number, ':');
        count++;
        contextBefore = [];
        contextEnd = number + this.#linesAfter;
      } else if (number <= contextEnd) {
        await this.#printLine(line, number, '-');
      } else {
        contextBefore.push(line);
        if (contextBefore.length > this.#linesBefore) contextBefore.shift();
        checkSize(sizeOf(contextBefore));
      }
      if (count >= maxCount && number >= contextEnd) break;
    }
    const summary = this.#summary(count);
    if (summary !== undefined) await this.#task.print(summary);
    return count;
  }

  /** Returns whether a line matches. With -o, also prints each match. */
  async #match(line: string, number: number): Promise<boolean> {
    const options = this.#options;
    let isMatch = false;
    let from = 0;
    for (;;) {
      const match = await this.#search(line, from);
      if (!match) return isMatch;
      from = offsetAfter(match);
      if (options.has('w') && !isWholeWord(line, match)) continue;
      if (!options.has('o')) return true;
      isMatch = true;
      const [text] = match.groups;
      if (text && !options.has('v')) await this.#printLine(text, number, ':');
    }
  }

  /** The separator is ':' for a selected line, and '-' for its context. */
  async #printLine(text: string, number: number, separator: ':' | '-'): Promise<void> {
    if (this.#stopsAtFirst || this.#options.has('c')) return;
    const hasContext = this.#linesBefore + this.#linesAfter > 0;
    const followsGap = this.#lastPrinted > 0 && number > this.#lastPrinted + 1;
    if (hasContext && followsGap) await this.#task.print('--\n');
    this.#lastPrinted = number;
    const numbered = this.#options.has('n') ? `${number}${separator}${text}` : text;
    await this.#task.print(this.#withLabel(numbered, separator));
  }

  /** Returns the line that -l or -c prints for the whole file. */
  #summary(count: number): string | undefined {
    if (this.#options.has('q')) return undefined;
    if (this.#options.has('l')) return count > 0 ? `${this.#label ?? ''}\n` : '';
    if (this.#options.has('c')) return this.#withLabel(String(count), ':');
    return undefined;
  }

  #withLabel(text: string, separator: string): string {
    return this.#label === undefined ? `${text}\n` : `${this.#label}${separator}${text}\n`;
  }
}

function isWholeWord(line: string, { start, end }: Match): boolean {
  const neighbors = line.charAt(start - 1) + line.charAt(end);
  return !/\w/.test(neighbors);
}
