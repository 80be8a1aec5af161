import type { Invocation } from '@wherry/command-line';
import { diagnose, findingsAbout, formatRef, type Finding, type ObjectRef } from '@wherry/diagnosis';
import { formatFindings } from './format-findings.ts';
import { lineWidthOf } from './format-step.ts';
import { readCluster } from './read-cluster.ts';

type Context = Pick<Invocation, 'session' | 'io' | 'out'>;

const intervalMs = 5_000;

/** Prints the state of a traced object that has problems, with their causes. */
export class CausePrinter {
  readonly #context: Context;
  readonly #ref: ObjectRef;
  #findings: readonly Finding[] = [];
  #checkedAtMs = performance.now();

  constructor(context: Context, ref: ObjectRef) {
    this.#context = context;
    this.#ref = ref;
  }

  /** Examines the object now and then while it is traced, and prints new causes. */
  async update(): Promise<void> {
    if (performance.now() - this.#checkedAtMs < intervalMs) return;
    const known = new Set(this.#findings.map(({ reason }) => reason));
    await this.#examine();
    if (this.#findings.some(({ reason }) => !known.has(reason))) this.#print('\n');
  }

  /** Ends the trace. After an interrupt, it repeats the last known causes. */
  async end(isSettled: boolean): Promise<void> {
    const { io, out } = this.#context;
    if (!io.signal.aborted) await this.#examine();
    if (this.#findings.length > 0) this.#print('');
    else if (!isSettled && !io.signal.aborted)
      out(`\n${formatRef(this.#ref)} is not ready yet. Run "wherry why" to see what it waits for.\n`);
  }

  async #examine(): Promise<void> {
    const snapshot = await readCluster(this.#context, { namespace: this.#ref.namespace });
    this.#findings = findingsAbout(diagnose(snapshot), this.#ref);
    this.#checkedAtMs = performance.now();
  }

  #print(end: string): void {
    const causes = formatFindings(this.#findings, this.#ref.namespace, lineWidthOf(this.#context.io.stdout));
    this.#context.out(`\n${formatRef(this.#ref)} does not work.\n${causes}${end}`);
  }
}
