import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { daemonEnvironment } from '../../apps/wherry/src/host/processes/processes.ts';
import { checkoutRoot, mainFileOf } from './programs.ts';

/**
 * Returns one of Wherry's daemons. It has the environment of this version's hosts.
 * @param installation another checkout, or a bundle with Node beside its launcher
 */
export function wherryDaemon(
  logFile: string,
  [app, ...flags]: readonly [string, ...string[]],
  installation?: string,
  env: NodeJS.ProcessEnv = {},
): Daemon {
  const hostEnvironment = daemonEnvironment([...programIn(checkoutRoot, app), ...flags]);
  return new Daemon(logFile, [...programIn(installation, app), ...flags], { ...hostEnvironment, ...env });
}

function programIn(installation: string | undefined, app: string): string[] {
  if (installation === undefined) return [process.execPath, mainFileOf(app)];
  const bundled = join(installation, `lib/${app}.mjs`);
  if (existsSync(bundled)) return [join(installation, 'bin/node'), bundled];
  return [process.execPath, join(installation, `apps/${app}/src/main.ts`)];
}

/** A program that tests can kill and start again. It ends with the process of the tests. */
export class Daemon {
  readonly logFile: string;
  readonly #command: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;

  /** @param env variables in addition to those of this process, and to those that a host gives to a daemon */
  constructor(logFile: string, command: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.logFile = logFile;
    this.#command = command;
    const own = command.includes(process.execPath) ? command.slice(command.indexOf(process.execPath)) : command;
    this.#env = { ...daemonEnvironment(own), ...env };
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }

  get pid(): number {
    return this.#child!.pid!;
  }

  /** Undefined while the program runs, and if a signal has ended it. */
  get exitCode(): number | undefined {
    return this.#child?.exitCode ?? undefined;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Starts the program unless it runs, and does not wait for it. @param more arguments for this start only */
  start(...more: string[]): this {
    if (this.isRunning) return this;
    const log = openSync(this.logFile, 'a');
    this.#child = spawn('setpriv', ['--pdeathsig=KILL', ...this.#command, ...more], {
      stdio: ['ignore', log, log],
      env: { ...process.env, ...this.#env },
    });
    closeSync(log);
    return this;
  }

  /** Kills the program like kill -9, or with another signal. Resolves when it has ended. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (this.#child?.kill(signal)) await once(this.#child, 'exit');
  }

  async restart(): Promise<void> {
    await this.kill();
    this.start();
  }

  /** Returns the output of all starts. */
  log(): string {
    return existsSync(this.logFile) ? readFileSync(this.logFile, 'utf8') : '';
  }
}
