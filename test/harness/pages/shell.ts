import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { poll } from '@wherry/basics';
import { Terminal } from './terminal.ts';

export interface Outcome {
  code: number;
  printed: string;
}

/** The user who types the commands. */
export interface Reader {
  /** The working directory of the commands. */
  cwd: string;
  environment: NodeJS.ProcessEnv;
  /** Prefix for commands, which makes them run on the host of the user. */
  enter: readonly string[];
  /** Changes the text of a page before it is typed. */
  type?: (text: string) => string;
}

/**
 * A shell that runs the blocks of a page. Variables and the working directory stay from block to block. A block ends at
 * the first command that fails. Commands in other terminals end with the shell.
 */
export class PageShell {
  readonly #dir: string;
  readonly #shell: ChildProcess;
  readonly #reader: Reader;
  readonly #others: Terminal[] = [];
  #count = 0;
  #exited: number | undefined;

  /** @param dir folder for the blocks and their output */
  constructor(dir: string, reader: Reader) {
    mkdirSync(dir, { recursive: true });
    this.#dir = dir;
    this.#reader = reader;
    const [program, ...args] = [...reader.enter, 'bash', '--noprofile', '--norc'];
    this.#shell = spawn(program, args, {
      cwd: reader.cwd,
      env: reader.environment,
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    this.#shell.once('exit', (code) => (this.#exited = code ?? 128));
  }

  /** @param mayFail runs the block in a subshell, so that a failure does not end the page */
  async run(text: string, mayFail: boolean, timeoutMs: number): Promise<Outcome> {
    const { block, out, done } = this.#files(text);
    const source = `source ${block} > ${out} 2>&1 < /dev/null`;
    const line = mayFail ? `( set -e; ${source} ); echo $? > ${done}` : `set -e; ${source}; set +e; echo 0 > ${done}`;
    this.#shell.stdin?.write(`${line}\n`);
    const exitCode = (): number | undefined => {
      const written = readIfPresent(done).trim();
      return written === '' ? this.#exited : Number(written);
    };
    const code = await poll(exitCode, { timeoutMs, intervalMs: 50 });
    if (code !== undefined) return { code, printed: readIfPresent(out) };
    this.end();
    return { code: 124, printed: `${readIfPresent(out)}\n(ended after ${timeoutMs / 1000} s)` };
  }

  /** Starts a block in a separate terminal. */
  start(text: string): Terminal {
    const { block, out } = this.#files(text);
    const { cwd, environment: env, enter } = this.#reader;
    const source = `set -e; source ${block} > ${out} 2>&1 < /dev/null`;
    const terminal = new Terminal([...enter, 'bash', '--noprofile', '--norc', '-c', source], out, { cwd, env });
    this.#others.push(terminal);
    return terminal;
  }

  /** Returns the output of each of the other terminals so far. */
  printedElsewhere(): string[] {
    return this.#others.map(({ printed }) => printed);
  }

  end(): void {
    for (const terminal of this.#others) terminal.close();
    const { pid, exitCode, signalCode } = this.#shell;
    if (pid !== undefined && exitCode === null && signalCode === null) process.kill(-pid, 'SIGKILL');
  }

  #files(text: string): { block: string; out: string; done: string } {
    this.#count++;
    const of = (kind: string): string => join(this.#dir, `${this.#count}.${kind}`);
    writeFileSync(of('sh'), `${this.#reader.type?.(text) ?? text}\n`);
    return { block: of('sh'), out: of('out'), done: of('done') };
  }
}

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}
