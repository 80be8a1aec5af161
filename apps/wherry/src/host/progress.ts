import type { Io } from '@wherry/command-line';
import { describeSystemErrors } from '@wherry/command-line/system-errors';

const updateEveryMs = 10_000;

/** Prints one line for each step of a command, with its duration. */
export class Progress {
  readonly #out: Io['stdout'];
  #title = '';
  #printedAtMs = 0;

  constructor(out: Io['stdout'] = process.stderr) {
    this.#out = out;
  }

  /** Runs a step. If `work` returns a text, it is printed after the title. */
  async step(title: string, work: () => Promise<string | void>): Promise<void> {
    const started = performance.now();
    this.#title = title;
    this.#printedAtMs = started;
    if (this.#out.isTTY) this.#out.write(`  ...  ${title}`);
    let prefix = 'FAIL ';
    let detail: string | void = undefined;
    try {
      detail = await work();
      prefix = 'ok   ';
    } finally {
      const seconds = ((performance.now() - started) / 1000).toFixed(1);
      const line = `  ${prefix}${title}${detail ? `: ${detail}` : ''} (${seconds}s)`;
      this.#out.write(this.#out.isTTY ? `\r\x1b[2K${line}\n` : `${line}\n`);
    }
  }

  /** Shows how far the running step is. Without a terminal, it prints a line every ten seconds. */
  update(detail: string): void {
    const line = `  ...  ${this.#title}: ${detail}`;
    if (this.#out.isTTY) this.#out.write(`\r\x1b[2K${line.slice(0, (this.#out.columns ?? 80) - 1)}`);
    else if (performance.now() - this.#printedAtMs >= updateEveryMs) {
      this.#printedAtMs = performance.now();
      this.#out.write(`${line}\n`);
    }
  }

  /** Prints a fact between two steps. */
  note(message: string): void {
    this.#out.write(`  note ${message}\n`);
  }

  /** Prints a problem that does not stop the command. */
  warn(message: string): void {
    // On a terminal, the line may hold the title of a running step.
    if (this.#out.isTTY) this.#out.write('\r\x1b[2K');
    this.#out.write(`  warn ${describeSystemErrors(message)}\n`);
  }
}

/** Lets a promise run in the background. Its error is thrown when the returned function is called. */
export function runInBackground<T>(promise: Promise<T>): () => Promise<T> {
  const outcome = Promise.allSettled([promise]);
  return async () => {
    const [result] = await outcome;
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  };
}

/** Like Promise.all, but no work is still running when the first error is thrown. */
export async function allOf(promises: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(promises)) if (result.status === 'rejected') throw result.reason;
}
