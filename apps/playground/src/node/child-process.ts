import { EventEmitter } from 'node:events';

type Environment = Readonly<Record<string, string>>;

/**
 * The terminal sets this function.
 * It runs a command in its shell, with output on its screen, and returns the exit code.
 */
export const childProcesses: { run?: (command: string[], env: Environment) => Promise<number> } = {};

export function spawn(name: string, args: readonly string[], { env }: { env: Environment }): EventEmitter {
  if (!childProcesses.run) throw new Error('the terminal has not started');
  const child = Object.assign(new EventEmitter(), { stdout: new EventEmitter(), stderr: new EventEmitter() });
  childProcesses.run([name, ...args], env).then(
    (code) => child.emit('close', code),
    (error: unknown) => child.emit('error', error),
  );
  return child;
}
