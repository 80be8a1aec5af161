// The commands that print without reading.
import { splitOnce } from '../../kernel/bytes.ts';
import { chunkBytes } from '../../kernel/limits.ts';
import { clearScreen } from '../../kernel/line-editor.ts';
import type { Task } from '../../kernel/task.ts';
import { decodeEchoEscapes } from '../../values/escapes.ts';
import { invalidNumber } from '../../values/numbers.ts';
import { Options } from '../options.ts';

const maxNumberLength = 40;

/** `echo [-ne] WORD...` prints its arguments. -n leaves out the newline, and -e decodes escapes. */
export async function echo(task: Task, args = task.args): Promise<number> {
  // An unknown option is printed, so Options does not fit.
  let first = 0;
  while (/^-[neE]+$/.test(args[first] ?? '')) first++;
  const flags = args.slice(0, first).join('');
  let text = args.slice(first).join(' ');
  if (!flags.includes('n')) text += '\n';
  if (flags.includes('e')) text = decodeEchoEscapes(text);
  await task.print(text);
  return 0;
}

/** `yes [WORD...]` prints a line again and again. */
export async function yes(task: Task): Promise<void> {
  const line = `${task.args.length > 0 ? task.args.join(' ') : 'y'}\n`;
  const linesPerWrite = Math.max(1, Math.floor(chunkBytes / line.length));
  for (;;) await task.print(line.repeat(linesPerWrite));
}

/** `clear` empties the screen. */
export async function clear(task: Task): Promise<void> {
  await task.print(clearScreen);
}

/** `seq [-w] [-s SEPARATOR] [FIRST [STEP]] LAST` prints numbers. -w pads them with zeros to the same width. */
export async function seq(task: Task): Promise<void> {
  const options = new Options(task, '+ w s=');
  const texts = options.expect(1, 3);
  for (const text of texts) {
    if (text === '' || text.length > maxNumberLength || Number.isNaN(Number(text))) throw invalidNumber(text);
  }
  const last = Number(texts.at(-1));
  const [first = 1, step = 1] = texts.slice(0, -1).map(Number);
  const format = numberFormat(texts, options.has('w'));
  const separator = options.get('s') ?? '\n';
  // Multiplying avoids the rounding errors that repeated adding would collect.
  const valueAt = (index: number) => first + index * step;
  const isInRange = (value: number) => (step < 0 ? value >= last : value <= last);
  for (let index = 0; isInRange(valueAt(index)); index++) {
    const ending = isInRange(valueAt(index + 1)) ? separator : '\n';
    await task.print(format(valueAt(index)) + ending);
  }
}

/** FIRST and STEP decide the number of decimal places. All operands decide the width. */
function numberFormat(operands: string[], isPadded: boolean): (value: number) => string {
  const parts = operands.map((text) => splitOnce(text, '.'));
  const places = Math.max(0, ...parts.slice(0, -1).map(([, fraction = '']) => fraction.length));
  if (!isPadded) return (value) => value.toFixed(places);
  const digits = Math.max(...parts.map(([whole]) => whole.length));
  const width = places > 0 ? digits + 1 + places : digits;
  return (value) => value.toFixed(places).padStart(width, '0');
}
