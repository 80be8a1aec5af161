// The built-in commands for the shell's own process: its folder, its signals and its children.
import { Options } from '../../commands/options.ts';
import { compact } from '../../kernel/bytes.ts';
import { CommandError, exitCodes, FileError, NotSimulated } from '../../kernel/errors.ts';
import { parseSignal, type SignalName } from '../../kernel/signals.ts';
import type { Shell } from '../shell.ts';
import { parseNumber, quote } from '../syntax.ts';

/** `cd [FOLDER]` changes the working folder. The default is $HOME, and `-` is the previous folder. */
export async function cd(shell: Shell, args: string[]): Promise<void> {
  const { task } = shell;
  const [wanted = shell.get('HOME')] = new Options({ name: 'cd', args }, 'L P').operands;
  const target = wanted === '-' ? shell.get('OLDPWD') : wanted;
  const name = target || '.';
  try {
    task.files.requireFolder(task.path(name));
  } catch (error) {
    if (error instanceof FileError) throw new CommandError(`can't cd to ${name}: ${error.message}`, 2);
    throw error;
  }
  shell.set('OLDPWD', task.cwd, { isExported: true });
  task.cwd = task.path(name);
  shell.set('PWD', task.cwd, { isExported: true });
  if (wanted === '-') await task.print(`${task.cwd}\n`);
}

/**
 * `trap ACTION SIGNAL...` sets the script that runs when a signal arrives. `trap` alone lists the traps.
 * An empty action ignores the signal. The action `-`, or none, restores the default.
 */
export async function trap(shell: Shell, args: string[]): Promise<void> {
  const { operands } = new Options({ name: 'trap', args }, '+');
  const [action, ...names] = operands.length === 1 ? ['-', ...operands] : operands;
  if (action === undefined) {
    for (const [name, action] of shell.traps) await shell.task.print(`trap -- ${quote(action)} ${name}\n`);
    return;
  }
  for (const name of new Set(names.map(parseSignal))) setTrap(shell, name, action);
}

/** `wait [PID...]` waits for background jobs, by default for all. The status is that of the last PID. */
export function wait(shell: Shell, args: string[]): Promise<number> {
  if (args.some((arg) => arg.startsWith('%'))) throw new NotSimulated('job control');
  const pids = new Options({ name: 'wait', args }).operands.map(parseNumber);
  const { jobs, jobEnded } = shell;
  return shell.interruptibly(async (signal) => {
    const awaited = pids.length > 0 ? pids : jobs.keys();
    for (const pid of awaited) {
      while (jobs.get(pid) === 'running') await jobEnded.wait(signal);
    }
    const lastPid = pids.at(-1);
    if (lastPid === undefined) return 0;
    const code = jobs.get(lastPid);
    return typeof code === 'number' ? code : exitCodes.notFound;
  });
}

function setTrap(shell: Shell, name: SignalName | 'EXIT', action: string): void {
  shell.reserve(`trap ${name}`, action.length);
  if (action === '-') shell.traps.delete(name);
  else shell.traps.set(name, compact(action));
  if (name === 'EXIT') return;
  // An interactive shell survives a signal even without a trap.
  if (action === '') shell.task.handlers.set(name, 'ignore');
  else if (action === '-' && !shell.flags.has('i')) shell.task.handlers.delete(name);
  else shell.catchSignal(name);
}
