import { exitCodeForSignal } from '../kernel/signals.ts';
import { Jump, type Shell } from './shell.ts';

/** Runs the body of a shell or subshell, and then its EXIT trap. Returns the exit code. */
export async function runToExit(shell: Shell, body: () => Promise<number>): Promise<number> {
  const codeOf = (error: unknown) => exitCodeOf(shell, error);
  const code = await body().catch(codeOf);
  shell.context.status = code;
  const trap = shell.traps.get('EXIT');
  if (!trap) return code;
  // The trap changes the code only if it calls `exit` or has a fatal error.
  return shell.interpreter.evaluate(shell, trap).then(() => code, codeOf);
}

/** Returns the exit code for a Jump or an error that has unwound the whole script. An error is also printed. */
export async function exitCodeOf(shell: Shell, error: unknown): Promise<number> {
  if (!(error instanceof Jump)) return shell.task.report(error, shell.prefix());
  return error.isWithinLoop ? 0 : error.value;
}

/** Runs the traps of the signals that arrived during the last command. A trap leaves `$?` unchanged. */
export async function runTraps(shell: Shell): Promise<void> {
  for (const name of shell.pendingSignals) {
    shell.pendingSignals.delete(name);
    const trap = shell.traps.get(name);
    const { status, depth } = shell.context;
    if (trap) {
      await shell.with({ status, depth: depth + 1, isCondition: false }, () => shell.interpreter.evaluate(shell, trap));
    } else if (name === 'INT') {
      throw new Jump('interrupt', exitCodeForSignal('INT'));
    }
  }
}
