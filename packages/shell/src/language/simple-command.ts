import type { Assignment, Command, Function as FunctionNode } from 'unbash';
import { Options } from '../commands/arguments.ts';
import { compact } from '../kernel/bytes.ts';
import { CommandError, FatalError } from '../kernel/errors.ts';
import type { Task } from '../kernel/task.ts';
import { builtinPrograms, builtins, call } from './builtins.ts';
import { expandText } from './expansion.ts';
import { expandFields } from './fields.ts';
import { withRedirections } from './redirections.ts';
import { Jump, type Shell, type Variable } from './shell.ts';
import { quote, unknownSyntax } from './syntax.ts';

const signalMessages = new Map(Object.entries({ TERM: 'Terminated', KILL: 'Killed', HUP: 'Hangup', QUIT: 'Quit' }));

/** Runs a command with its assignments and redirections. The last program of a shell replaces that shell. */
export async function runSimpleCommand(shell: Shell, node: Command, isLast: boolean): Promise<number> {
  shell.substitutionStatus = 0;
  const expanded: string[][] = [];
  for (const word of node.name ? [node.name, ...node.args] : [])
    expanded.push(
      word.type === 'Word' ? await expandFields(shell, word) : [`${word.name}=${await valueOf(shell, word)}`],
    );
  const words = expanded.flat();
  const traceFile = shell.task.file(2);
  const run = async () => {
    const saved = new Map<string, Variable | undefined>();
    const assigned: [string, string][] = [];
    try {
      for (const assignment of node.prefix.filter((item) => item.type === 'Assignment')) {
        if (words.length === 0 && (await assignArray(shell, assignment))) continue;
        const value = await valueOf(shell, assignment);
        if (words.length > 0) shell.save(saved, assignment.name);
        shell.set(assignment.name, value, words.length > 0 ? { isExported: true } : {});
        assigned.push([assignment.name, value]);
      }
      if (shell.flags.has('x')) {
        const trace = [...assigned.map(([name, value]) => `${name}=${forTrace(value)}`), ...words.map(forTrace)];
        await shell.task.write(traceFile, `${shell.get('PS4') ?? '+ '}${trace.join(' ')}\n`);
      }
      return words.length > 0 ? await dispatch(shell, words, isLast) : shell.substitutionStatus;
    } finally {
      shell.restore(saved);
    }
  };
  return withRedirections(shell, node.redirects, run, words[0] === 'exec');
}

/** Waits for a foreground process, and reports its end by a signal as ash does. */
export async function waitFor(shell: Shell, child: Task): Promise<number> {
  const code = await child.exited;
  const message = signalMessages.get(child.killedBy ?? '');
  if (message) await shell.task.printError(`${message}\n`);
  return code;
}

/** Handles `name=(a b)` and `name+=(c)` of bash. Returns false for other assignments. */
async function assignArray(shell: Shell, { name, value, index, append }: Assignment): Promise<boolean> {
  if (!shell.context.isBash || index || value.type !== 'ArrayValue') return false;
  if (value.elements.some(({ text }) => text.startsWith('['))) return false;
  const lists = [append ? shell.itemsOf(name) : []];
  for (const word of value.elements) lists.push(await expandFields(shell, word));
  const [first, ...rest] = lists.flat();
  shell.set(name, first ?? '', { rest: rest.map(compact) });
  if (first === undefined) shell.store(name, undefined);
  return true;
}

async function valueOf(shell: Shell, { name, value, index, append, text }: Assignment): Promise<string> {
  if (index || value.type !== 'Word' || (append && !shell.context.isBash)) throw unknownSyntax(text);
  return ((append && shell.get(name)) || '') + (await expandText(shell, value));
}

async function dispatch(shell: Shell, words: string[], isLast: boolean): Promise<number> {
  const skipsFunctions = words[0] === 'command' && /^[^-]/.test(words[1] ?? '');
  const [name = '', ...args] = skipsFunctions ? words.slice(1) : words;
  const defined = !skipsFunctions && shell.functions.get(name);
  if (defined) return callFunction(shell, defined.body, defined.source, args);
  const program = builtinPrograms.get(name);
  const builtin = builtins.get(name);
  try {
    if (program) return (await program(shell.task, args)) ?? 0;
    if (builtin) return (await builtin(shell, args, name)) ?? 0;
    if (name !== 'exec') return await runProgram(shell, [name, ...args], isLast && shell.traps.size === 0);
    const { operands } = new Options({ name, args }, '+');
    return operands.length > 0 ? await runProgram(shell, operands, true) : 0;
  } catch (error) {
    const prefix = program ? shell.task.name : shell.prefix(builtin || name === 'exec' ? name : undefined);
    const code = await shell.task.report(error, prefix);
    if (error instanceof FatalError || name === 'exec') throw new Jump('interrupt', code);
    return code;
  }
}

async function callFunction(shell: Shell, body: FunctionNode['body'], source: string, args: string[]): Promise<number> {
  const outer = shell.locals;
  const locals = (shell.locals = new Map());
  try {
    return await call(shell, args, () => shell.with({ source, loops: 0 }, () => shell.interpreter.run(shell, body)));
  } finally {
    shell.locals = outer;
    shell.restore(locals);
  }
}

function runProgram(shell: Shell, command: string[], replacesShell: boolean): Promise<number> {
  const { task } = shell;
  task.env = shell.environment();
  const found = task.kernel.find(command[0]!, task);
  if (found === 'missing') throw new CommandError(`${command[0]}: not found`, 127);
  if (found === 'denied') throw new CommandError(`${command[0]}: Permission denied`, 126);
  const start = (process: Task) => process.exec(command);
  return replacesShell ? start(task) : waitFor(shell, task.fork(start));
}

const forTrace = (word: string) => (/^[\w%+,./:@\]-]*$/.test(word) ? word : quote(word));
