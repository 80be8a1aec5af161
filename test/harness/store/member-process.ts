import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { daemonEnvironment } from '../../../apps/wherry/src/host/processes/processes.ts';

const stopMs = 30_000;
const lineCharacters = 400;

/** A member in a separate process, which can be killed, paused and started again. */
export class MemberProcess {
  readonly #command: readonly string[];
  readonly #logFile: string;
  #child: ChildProcess | undefined;

  constructor(command: readonly string[], logFile: string) {
    this.#command = command;
    this.#logFile = logFile;
  }

  get running(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** The exit code. Undefined while the process runs, and if a signal has ended it. */
  get exitCode(): number | undefined {
    return this.#child?.exitCode ?? undefined;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  start(): void {
    if (this.running) return;
    const log = openSync(this.#logFile, 'a');
    const [program, ...args] = this.#command as [string, ...string[]];
    this.#child = spawn(program, args, {
      stdio: ['ignore', log, log],
      cwd: '/',
      env: environmentOf(this.#command),
    });
    closeSync(log);
  }

  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  async stop(): Promise<void> {
    this.resume();
    await this.#end('SIGTERM');
  }

  pause(): void {
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  async exited(): Promise<void> {
    const child = this.#child;
    if (child !== undefined && this.running) await new Promise((resolve) => child.once('exit', resolve));
  }

  /** The length of the log in characters; 0 before the first start. */
  get logSize(): number {
    return existsSync(this.#logFile) ? readFileSync(this.#logFile, 'utf8').length : 0;
  }

  logSince(size: number): string {
    return readFileSync(this.#logFile, 'utf8').slice(size);
  }

  /** Returns the last lines of the log, each shortened. */
  log(lines = 30): string {
    const last = readFileSync(this.#logFile, 'utf8').trimEnd().split('\n').slice(-lines);
    return last.map((line) => line.slice(0, lineCharacters)).join('\n');
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === undefined || !this.running) return;
    const exited = this.exited();
    child.kill(signal);
    const timer = setTimeout(() => child.kill('SIGKILL'), stopMs);
    await exited;
    clearTimeout(timer);
  }
}

/** The same environment as with `wherry up`, with one compile cache for all members. */
function environmentOf(command: readonly string[]): NodeJS.ProcessEnv {
  const nodeCompileCache = join(tmpdir(), 'wherry-ha-compile-cache');
  return {
    ...process.env,
    ...daemonEnvironment(command.slice(command.indexOf(process.execPath))),
    NODE_COMPILE_CACHE: nodeCompileCache,
  };
}
