import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok } from '../harness/run.ts';
import { waitMs } from '../harness/wait.ts';
import { files } from './exceptions.ts';
import type { Outcome } from './rules/outcome.ts';

export type AccountName = 'root' | 'user';

/** When a command gets SIGINT. */
export interface Limits {
  readonly totalMs: number;
  readonly afterFirstOutputMs?: number;
}

export const userName = 'wherry-user';
export const homesFolder = '/srv/homes';
/** Neither Node nor the prefix of npm is in the secure_path of sudo, as with nvm. */
export const nodeFolder = '/srv/node/bin';
export const prefix = '/srv/npm-global';

export const homeOf = (account: AccountName): string => `${homesFolder}/${account}`;
const workingFolderOf = (account: AccountName): string => `${homeOf(account)}/work`;

/** Empties both homes except for their caches, and writes the files of the examples. */
export async function resetHomes(): Promise<void> {
  for (const account of ['root', 'user'] as const) {
    const home = homeOf(account);
    mkdirSync(home, { recursive: true });
    for (const name of readdirSync(home)) if (name !== '.cache') rmSync(join(home, name), { recursive: true });
    for (const [name, text] of Object.entries(files)) {
      const path = join(workingFolderOf(account), name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
  }
  await ok('chown', ['-R', `${userName}:`, homeOf('user')]);
  await ok('chmod', ['700', homeOf('root'), homeOf('user')]);
}

/** Starts a line in the shell of an account, in a process group of its own. Its standard input is empty. */
export function startLine(account: AccountName, line: string, env: NodeJS.ProcessEnv = {}): RunningLine {
  const login = account === 'root' ? 'root' : userName;
  const path = `${prefix}/bin:${nodeFolder}:/usr/bin:/bin${account === 'root' ? ':/usr/sbin:/sbin' : ''}`;
  return new RunningLine([`--reuid=${login}`, `--regid=${login}`, '--init-groups', 'bash', '-c', line], {
    cwd: workingFolderOf(account),
    env: { HOME: homeOf(account), USER: login, PATH: path, EDITOR: 'true', ...env },
  });
}

export class RunningLine {
  #output = '';
  #stderr = '';
  #end: Outcome['end'] = 'by itself';
  #wasSilent = false;
  readonly #child;
  readonly #firstOutput = Promise.withResolvers<void>();
  readonly #closed: Promise<unknown>;

  constructor(argsOfSetpriv: readonly string[], options: { cwd: string; env: NodeJS.ProcessEnv }) {
    this.#child = spawn('setpriv', argsOfSetpriv, { ...options, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#closed = once(this.#child, 'close');
    this.#child.stderr.setEncoding('utf8').on('data', (text: string) => (this.#stderr += text));
    for (const stream of [this.#child.stdout.setEncoding('utf8'), this.#child.stderr])
      stream.on('data', (text: string) => {
        this.#output += text;
        this.#firstOutput.resolve();
      });
  }

  get output(): string {
    return this.#output;
  }

  /** Waits for the end. At a limit, the command gets SIGINT as from Ctrl+C, and later SIGKILL. */
  async outcome({ totalMs, afterFirstOutputMs }: Limits): Promise<Outcome> {
    const timers: NodeJS.Timeout[] = [];
    const interrupt = (): void => {
      if (this.#end !== 'by itself') return;
      this.#end = 'interrupted';
      this.#wasSilent = this.#output === '';
      this.#signal('SIGINT');
      timers.push(setTimeout(() => this.#kill(), waitMs / 4));
    };
    timers.push(setTimeout(interrupt, totalMs));
    if (afterFirstOutputMs !== undefined) {
      await Promise.race([this.#firstOutput.promise, this.#closed]);
      timers.push(setTimeout(interrupt, afterFirstOutputMs));
    }
    await this.#closed;
    for (const timer of timers) clearTimeout(timer);
    const code = this.#child.exitCode ?? undefined;
    return { code, output: this.#output, stderr: this.#stderr, end: this.#end, wasSilent: this.#wasSilent };
  }

  #kill(): void {
    this.#end = 'killed';
    this.#signal('SIGKILL');
    // A process of another group may still hold the pipes.
    this.#child.stdout.destroy();
    this.#child.stderr.destroy();
  }

  #signal(signal: NodeJS.Signals): void {
    try {
      process.kill(-this.#child.pid!, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}
