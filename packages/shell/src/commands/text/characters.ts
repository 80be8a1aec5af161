// The commands that work on single characters.
import { fromBytes, toBytes } from '../../kernel/bytes.ts';
import { CommandError } from '../../kernel/errors.ts';
import { chunks, readLine } from '../../kernel/reading.ts';
import type { Task } from '../../kernel/task.ts';
import { decodeEscapes } from '../../values/escapes.ts';
import { expandSet } from '../../values/patterns.ts';
import { inputs } from '../inputs.ts';
import { Options } from '../options.ts';

/**
 * `tr [-cds] SET1 [SET2]` replaces each byte of the first set with the byte at its position in the second.
 * -c inverts the first set, -d deletes its bytes, and -s squeezes runs of a byte of the last set into one.
 */
export async function tr(task: Task): Promise<void> {
  const options = new Options(task, '+ c|C d s');
  const minSets = options.has('d') || options.has('s') ? 1 : 2;
  const [firstText, secondText] = options.expect(minSets, 2);
  const first = parseSet(firstText);
  const to = secondText === undefined ? undefined : parseSet(secondText);
  if (to === '' && !options.has('d')) throw new CommandError('STRING2 cannot be empty');
  const from = options.has('c') ? complement(first) : first;

  const replacements = new Map<string, string>();
  for (const [index, byte] of from.split('').entries()) {
    if (options.has('d')) replacements.set(byte, '');
    // The last byte of the second set fills it up to the length of the first.
    else if (to) replacements.set(byte, to[index] ?? to.slice(-1));
  }
  const squeezed = new Set(options.has('s') ? (to ?? from) : []);
  let previous = '';
  const translate = (byte: string) => {
    const result = replacements.get(byte) ?? byte;
    if (result === previous && squeezed.has(result)) return '';
    if (result !== '') previous = result;
    return result;
  };
  for await (const bytes of chunks(task, task.file(0))) await task.print(bytes.replace(/./gs, translate));
}

/** `rev [FILE...]` reverses each line. The bytes of a UTF-8 character keep their order. */
export async function rev(task: Task): Promise<void> {
  for await (const { file } of inputs(task, new Options(task).operands)) {
    for (;;) {
      const line = await readLine(task, file);
      if (line === undefined) break;
      await task.print(line.replace(/[^\n]+/, reverse));
    }
  }
}

function parseSet(text: string): string {
  // After the escapes are decoded, a backslash is an ordinary byte, unless it quotes a dash.
  return expandSet(decodeEscapes(text).replace(/\\(?!-)/g, '\\\\'));
}

function complement(set: string): string {
  const allBytes = expandSet('\0-\xff').split('');
  return allBytes.filter((byte) => !set.includes(byte)).join('');
}

function reverse(bytes: string): string {
  const characters = Array.from(fromBytes(bytes));
  return toBytes(characters.reverse().join(''));
}
