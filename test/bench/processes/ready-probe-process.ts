import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { poll } from '@wherry/basics';
import type { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';

const probeProgram = fileURLToPath(new URL('./ready-probe.ts', import.meta.url));
const probeMs = 10;
const timeoutMs = 60_000;

/** A separate process that requests /readyz at a fixed interval. */
export class ReadyProbe implements AsyncDisposable {
  readonly #process: ChildProcess;
  readonly #samples: { readonly sentMs: number; readonly tookMs: number }[] = [];

  private constructor(process: ChildProcess) {
    this.#process = process;
    createInterface({ input: process.stdout! }).on('line', (line) => {
      const [sentMs, tookMs] = line.split(' ').map(Number) as [number, number];
      this.#samples.push({ sentMs, tookMs });
    });
  }

  static async start(apiserver: ApiserverProcess): Promise<ReadyProbe> {
    const file = await apiserver.writeIdentity();
    const child = spawn(process.execPath, [probeProgram, file, `${probeMs}`], { stdio: ['pipe', 'pipe', 'inherit'] });
    const probe = new ReadyProbe(child);
    await probe.#reach(Date.now());
    return probe;
  }

  /** Runs `work` and returns the latencies of the requests that were sent meanwhile, in ms. */
  async beside<T>(work: () => Promise<T>): Promise<{ result: T; ready: number[] }> {
    const from = Date.now();
    const result = await work();
    const to = Date.now();
    await this.#reach(to);
    const asked = this.#samples.filter(({ sentMs }) => sentMs >= from && sentMs <= to);
    return { result, ready: asked.map(({ tookMs }) => tookMs) };
  }

  async #reach(timeMs: number): Promise<void> {
    const isReached = (): boolean => (this.#samples.at(-1)?.sentMs ?? 0) > timeMs;
    if (!(await poll(isReached, { timeoutMs, intervalMs: probeMs }))) throw new Error('/readyz does not answer');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = once(this.#process, 'exit');
    this.#process.stdin!.end();
    await ended;
  }
}
