import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** A program, or a TypeScript file of this repository, in a network namespace. Tests can wait for its output. */
export class Program implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly exited: Promise<number | null>;
  #output = '';
  #onOutput: () => void = () => undefined;

  constructor(netns: string, file: string, ...args: string[]) {
    const path = fileURLToPath(new URL(file, import.meta.url));
    const command = file.endsWith('.ts') ? [process.execPath, path] : [file];
    this.#child = spawn('ip', ['netns', 'exec', netns, ...command, ...args]);
    const gather = (chunk: Buffer): void => {
      this.#output += chunk.toString();
      this.#onOutput();
    };
    this.#child.stdout?.on('data', gather);
    this.#child.stderr?.on('data', gather);
    this.exited = new Promise((resolve) => this.#child.once('close', (code) => resolve(code)));
  }

  get output(): string {
    return this.#output;
  }

  /** Resolves when the output contains the text. Rejects with the output if the program ends before. */
  async waitFor(words: string): Promise<void> {
    const ended = this.exited.then((code) => {
      throw new Error(`ended with ${code} before it printed ${JSON.stringify(words)}:\n${this.#output}`);
    });
    const said = new Promise<void>((resolve) => {
      this.#onOutput = () => {
        if (this.#output.includes(words)) resolve();
      };
      this.#onOutput();
    });
    await Promise.race([said, ended]);
  }

  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.#child.kill(signal);
    return this.exited;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop('SIGKILL');
  }
}
