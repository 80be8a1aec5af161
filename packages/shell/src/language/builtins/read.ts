import { Options } from '../../commands/options.ts';
import { trimEnd } from '../../kernel/bytes.ts';
import { CommandError, NotSimulated } from '../../kernel/errors.ts';
import { checkSize, sizeOf } from '../../kernel/limits.ts';
import { readLine } from '../../kernel/reading.ts';
import type { Task } from '../../kernel/task.ts';
import type { Piece } from '../expansion.ts';
import { splitFields } from '../fields.ts';
import type { Shell } from '../shell.ts';
import { isName } from '../syntax.ts';

/** The input so far: as text, and as pieces in which an escaped character is no separator. */
type Line = { text: string; pieces: Piece[] };

/** A token is an escaped character, ordinary text or a newline. With -r, a backslash is ordinary text. */
const token = /\\([^])|[^\\\n]+|\n/g;
const rawToken = /[^\n]+|\n/g;

/**
 * `read [-r] [-p PROMPT] [-t SECONDS] [NAME...]` splits a line of input into variables.
 * The command fails if the input or the time ends before the newline, but still assigns the text that it has read.
 */
export async function read(shell: Shell, args: string[]): Promise<number> {
  const { task } = shell;
  const options = new Options({ name: 'read', args }, 'r p= t=');
  const names = options.operands;
  for (const name of names) {
    if (!isName(name)) throw new CommandError(`'${name}': bad variable name`);
  }
  if (task.file(0).isTerminal) await task.printError(options.get('p') ?? '');
  const timeoutMs = options.durationMs('t') ?? Infinity;
  if (timeoutMs === 0) throw new NotSimulated('the option -t 0 of read');

  const line: Line = { text: '', pieces: [] };
  const fillLine = (signal: AbortSignal) => readInto(task, line, options.has('r'), signal);
  const outcome = await shell.interruptibly((signal) => task.withTimeout(timeoutMs, fillLine, signal));
  if (names.length === 0) shell.set('REPLY', line.text);
  else assignFields(shell, names, line);
  return outcome === 'newline' ? 0 : 1;
}

async function readInto(task: Task, line: Line, isRaw: boolean, signal: AbortSignal): Promise<'newline' | 'end'> {
  for (;;) {
    const input = await readLine(task, task.file(0), signal);
    if (input === undefined) return 'end';
    for (const [whole, escaped] of input.matchAll(isRaw ? rawToken : token)) {
      if (whole === '\n') return 'newline';
      // A backslash before the newline continues the line.
      if (escaped === '\n') continue;
      const text = escaped ?? whole;
      task.hold(sizeOf([whole]));
      line.text += text;
      checkSize(line.text.length);
      line.pieces.push({ text, kind: escaped ? 'quoted' : 'expanded' });
    }
  }
}

/** Assigns one field to each name. If there are more fields than names, the last name gets the rest of the line. */
function assignFields(shell: Shell, names: string[], line: Line): void {
  const fields = [...splitFields(shell, line.pieces).take(names.length + 1)];
  const last = fields[names.length - 1];
  if (last && fields.length > names.length) {
    const spaces = [' ', '\t'].filter((space) => shell.separators.includes(space)).join('');
    last.text = trimEnd(line.text.slice(last.start), spaces);
  }
  for (const [index, name] of names.entries()) shell.set(name, fields[index]?.text ?? '');
}
