// The commands that pass their input on.
import { splitOnce } from '../../kernel/bytes.ts';
import { cannotOpen, NotSimulated, withErrorPrefix } from '../../kernel/errors.ts';
import { open } from '../../kernel/open-files.ts';
import { chunks, lines, putBack, readLine } from '../../kernel/reading.ts';
import type { OpenFile, Task } from '../../kernel/task.ts';
import { invalidNumber, parseCount } from '../../values/numbers.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';

export type Unit = 'bytes' | 'lines';

/** `cat [-n] [FILE...]` prints files. -n numbers the lines. */
export async function cat(task: Task): Promise<void> {
  const options = new Options(task, 'n');
  let lineNumber = 0;
  const printPlain = async (file: OpenFile) => {
    for await (const bytes of chunks(task, file)) await task.print(bytes);
  };
  const printNumbered = async (file: OpenFile) => {
    for await (const line of lines(task, file)) {
      lineNumber++;
      await task.print(`${String(lineNumber).padStart(6)}\t${line}\n`);
    }
  };
  const print = options.has('n') ? printNumbered : printPlain;
  for await (const { file } of inputs(task, options.operands, cannotOpen)) await task.attempt('', () => print(file));
}

/** `tee [-a] [FILE...]` copies its input to its output and to files. -a appends to the files. */
export async function tee(task: Task): Promise<void> {
  const options = new Options(task, 'a');
  const mode = options.has('a') ? 'append' : 'write';
  const files = [task.file(1)];
  for (const name of options.operands) {
    const file = await task.attempt(name, () => open(task, name, mode));
    if (file) files.push(file);
  }
  for await (const bytes of chunks(task, task.file(0))) {
    for (const file of files) await task.write(file, bytes);
  }
}

/** `dd [if=FILE] [of=FILE] [bs=BYTES] [count=BLOCKS] [status=none]` copies blocks, and reports their number. */
export async function dd(task: Task): Promise<void> {
  const unknown = task.args.find((arg) => !/^(if=|of=|bs=|count=|status=none$)/.test(arg));
  if (unknown !== undefined) throw new NotSimulated(`the option ${unknown} of dd`);
  const settings = Object.fromEntries(task.args.map((arg) => splitOnce(arg, '=')));
  const { if: from, of: to, bs: blockSize = '512', count, status } = settings;
  const blockBytes = parseCount(blockSize);
  if (blockBytes === 0) throw invalidNumber(blockSize);
  const source = from ? withErrorPrefix(cannotOpen(from), () => open(task, from)) : task.file(0);
  const target = to ? withErrorPrefix(cannotOpen(to), () => open(task, to, 'write')) : task.file(1);
  const maxBytes = count ? parseCount(count) * blockBytes : Infinity;
  const copiedBytes = await copyUpTo(task, source, target, maxBytes, 'bytes');
  if (status === 'none') return;
  const fullBlocks = Math.floor(copiedBytes / blockBytes);
  const partialBlocks = copiedBytes % blockBytes > 0 ? 1 : 0;
  const records = `${fullBlocks}+${partialBlocks} records`;
  await task.printError(`${records} in\n${records} out\n`);
}

/** Copies a number of bytes or lines, and leaves the rest to the next reader. Returns the number of bytes. */
export function copyUpTo(task: Task, from: OpenFile, to: OpenFile, count: number, unit: Unit): Promise<number> {
  return unit === 'lines' ? copyLines(task, from, to, count) : copyBytes(task, from, to, count);
}

async function copyLines(task: Task, from: OpenFile, to: OpenFile, count: number): Promise<number> {
  let copiedBytes = 0;
  for (let index = 0; index < count; index++) {
    const line = await readLine(task, from);
    if (line === undefined) break;
    await task.write(to, line);
    copiedBytes += line.length;
  }
  return copiedBytes;
}

async function copyBytes(task: Task, from: OpenFile, to: OpenFile, count: number): Promise<number> {
  let copiedBytes = 0;
  while (copiedBytes < count) {
    const bytes = await task.read(from);
    if (bytes === undefined) break;
    const wanted = bytes.slice(0, count - copiedBytes);
    putBack(from, bytes.slice(wanted.length));
    await task.write(to, wanted);
    copiedBytes += wanted.length;
  }
  return copiedBytes;
}
