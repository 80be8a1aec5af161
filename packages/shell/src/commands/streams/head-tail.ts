import { untilAborted } from '../../kernel/condition.ts';
import { cannotOpen, CommandError } from '../../kernel/errors.ts';
import { access } from '../../kernel/file-system.ts';
import { checkSize, chunkBytes } from '../../kernel/limits.ts';
import { findEntry } from '../../kernel/open-files.ts';
import { chunks, readAll } from '../../kernel/reading.ts';
import type { OpenFile, Task } from '../../kernel/task.ts';
import { parseCount } from '../../values/numbers.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';
import { copyUpTo, type Unit } from './copy.ts';

/** The arguments of `head` or `tail`. */
interface Excerpt {
  readonly options: Options;
  /** The count, with its sign. */
  readonly amount: string;
  readonly unit: Unit;
  /** Prints `==> NAME <==` if there are several files, and the last output came from another one. */
  printHeading(name: string): Promise<void>;
}

const maxFollowedFiles = 100;
const discarded: OpenFile = { write() {} };

/** `head [-q] [-n LINES | -c BYTES] [FILE...]` prints the start of files. `-n -3` prints all but the last 3 lines. */
export async function head(task: Task): Promise<void> {
  const { options, amount, unit, printHeading } = parseExcerpt(task, 'n= c= q');
  for await (const { file, name } of inputs(task, options.operands)) {
    await printHeading(name);
    if (amount.startsWith('-')) {
      const data = await readAll(task, file);
      const end = startOfLast(data, parseCount(amount.slice(1)), unit);
      await task.print(data.slice(0, end));
    } else {
      await copyUpTo(task, file, task.file(1), parseCount(amount), unit);
    }
  }
}

/**
 * `tail [-qfF] [-n LINES | -c BYTES] [FILE...]` prints the end of files. `-n +3` prints from the third line on.
 * -f then follows the open files as they grow. -F follows the names, also when a file appears or is replaced.
 */
export async function tail(task: Task): Promise<void> {
  const excerpt = parseExcerpt(task, 'n= c= q f F');
  const { options, amount, unit } = excerpt;
  const count = parseCount(amount.replace(/^-/, ''));
  const printEnd = amount.startsWith('+') ? printFrom : printLast;
  const offsets = new Map<string, number>();
  for await (const { file, name } of inputs(task, options.operands, cannotOpen)) {
    await excerpt.printHeading(name);
    const readBytes = await printEnd(task, file, count, unit);
    offsets.set(name, readBytes);
  }
  if (offsets.size === 0 && !options.has('F')) throw new CommandError('no files');
  if (options.has('f') || options.has('F')) await follow(task, excerpt, offsets);
}

function parseExcerpt(task: Task, declaration: string): Excerpt {
  // As the first argument, `-5` is short for `-n5`, and `+5` for `-n+5`.
  const args = task.args.map((arg, index) => (index === 0 ? arg.replace(/^-(?=\d)|^(?=\+\d)/, '-n') : arg));
  const options = new Options({ name: task.name, args }, declaration);
  let current: string | undefined;
  return {
    options,
    amount: options.get('c') ?? options.get('n') ?? '10',
    unit: options.has('c') ? 'bytes' : 'lines',
    async printHeading(name) {
      if (options.operands.length < 2 || options.has('q') || name === current) return;
      const gap = current === undefined ? '' : '\n';
      await task.print(`${gap}==> ${name} <==\n`);
      current = name;
    },
  };
}

/** Prints from a line or a byte on, counted from 1. Returns the number of bytes that were read. */
async function printFrom(task: Task, file: OpenFile, first: number, unit: Unit): Promise<number> {
  const skippedBytes = await copyUpTo(task, file, discarded, first - 1, unit);
  const printedBytes = await copyUpTo(task, file, task.file(1), Infinity, 'bytes');
  return skippedBytes + printedBytes;
}

/** Prints the last lines or bytes, and keeps only those in memory. Returns the number of bytes that were read. */
async function printLast(task: Task, file: OpenFile, count: number, unit: Unit): Promise<number> {
  let readBytes = 0;
  let kept = '';
  for await (const bytes of chunks(task, file)) {
    readBytes += bytes.length;
    kept += bytes;
    const start = startOfLast(kept, count, unit);
    task.hold(bytes.length - start);
    kept = kept.slice(start);
    checkSize(kept.length);
  }
  await task.print(kept);
  return readBytes;
}

/** Returns the offset at which the last `count` lines or bytes begin. */
function startOfLast(data: string, count: number, unit: Unit): number {
  if (unit === 'bytes') return Math.max(0, data.length - count);
  let start = data.length;
  for (let line = 0; line < count; line++) {
    if (start <= 1) return 0;
    // The search skips the newline that ends this line.
    start = data.lastIndexOf('\n', start - 2) + 1;
  }
  return start;
}

/** Prints new data until the process is killed. `offsets` has the files that could be opened. */
async function follow(task: Task, { options, printHeading }: Excerpt, offsets: Map<string, number>): Promise<void> {
  const followsNames = options.has('F');
  // The files take turns, so that the output of each follows its own heading.
  let printing = Promise.resolve();
  const printInTurn = (name: string, bytes: string) => {
    printing = printing.then(() => printHeading(name)).then(() => task.print(bytes));
    return printing;
  };

  const followOne = async (name: string) => {
    const path = task.path(name);
    const { volume } = task.files.locate(path);
    let { inode } = task.files.locate(path);
    let offset = offsets.get(name) ?? 0;
    for (;;) {
      const latest = task.files.locate(path).inode;
      const isNew = latest !== inode || !offsets.has(name);
      if (followsNames && isNew && findEntry(task, name, access.read)) {
        await task.printError(`tail: ${name} has ${inode ? 'been replaced' : 'appeared'}; following end of new file\n`);
        inode = latest;
        offset = 0;
        offsets.set(name, 0);
      }
      const data = offsets.has(name) ? (inode?.entry.data ?? '') : '';
      const wasTruncated = data.length < offset;
      if (wasTruncated) offset = 0;
      const fresh = data.slice(offset, offset + chunkBytes);
      offset += fresh.length;
      if (fresh === '') await volume.changed.wait(task.signal);
      else await printInTurn(name, fresh);
    }
  };

  const names = options.expect(0, maxFollowedFiles).filter((name) => followsNames || offsets.has(name));
  // `tail -f /dev/null` only keeps a container alive, and need not wake up for changes of the volume.
  const growing = names.filter((name) => name !== '/dev/null');
  await Promise.all([untilAborted(task.signal), ...growing.map(followOne)]);
}
