import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { poll } from '@wherry/basics';
import { readFileIfExists } from '../../../apps/wherry/src/host/processes/proc.ts';

/** A command may handle Ctrl+C as a normal end, report it as shells do, or be ended by the signal. */
const cleanEnds: readonly (number | string)[] = [0, 130, 'SIGINT'];
/** An error message, a stack trace, or an error in the log of a daemon or of kubectl. */
const errorLine = /^(?:error\b|\w*Error\b|\s+at .+:\d+:\d+\)?$|E\d{4} |.*"level":[56]0,).*/m;

/** A separate terminal, which runs one block in its own process group. */
export class Terminal {
  readonly #shell: ChildProcess;
  readonly #outputFile: string;

  /** @param command the shell that runs the block, and writes its output to the file */
  constructor([program, ...args]: readonly string[], outputFile: string, options: Pick<SpawnOptions, 'cwd' | 'env'>) {
    this.#shell = spawn(program!, args, { ...options, stdio: 'ignore', detached: true });
    this.#outputFile = outputFile;
  }

  get printed(): string {
    return readFileIfExists(this.#outputFile) ?? '';
  }

  /** The exit code or the signal of the block, or undefined while it runs. */
  get end(): number | string | undefined {
    return this.#shell.exitCode ?? this.#shell.signalCode ?? undefined;
  }

  /** Presses Ctrl+C. Returns the problem, unless the block was still running, has stopped, and printed no error. */
  async interrupt(timeoutMs: number): Promise<string | undefined> {
    if (this.end !== undefined) return `ended with ${this.end} before Ctrl+C`;
    this.#signal('SIGINT');
    const end = await poll(() => (this.#hasProcesses() ? undefined : this.end), { timeoutMs, intervalMs: 50 });
    if (end === undefined) return `still runs ${timeoutMs / 1_000} s after Ctrl+C`;
    if (!cleanEnds.includes(end)) return `ended with ${end} after Ctrl+C`;
    const error = errorLine.exec(this.printed)?.[0];
    return error === undefined ? undefined : `printed an error: ${error}`;
  }

  close(): void {
    if (this.#hasProcesses()) this.#signal('SIGKILL');
  }

  #signal(signal: NodeJS.Signals): void {
    try {
      process.kill(-this.#shell.pid!, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }

  /** Signal 0 would also find zombies, which process 1 of a container may never collect. */
  #hasProcesses(): boolean {
    const inGroup = new RegExp(`\\) [^Z] \\d+ ${this.#shell.pid} `);
    return readdirSync('/proc').some(
      (name) => /^\d+$/.test(name) && inGroup.test(readFileIfExists(`/proc/${name}/stat`) ?? ''),
    );
  }
}
