import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { writeIdentity, type ApiserverProcess } from '../processes/apiserver-process.ts';

const probeProgram = fileURLToPath(new URL('./ready-probe.ts', import.meta.url));
const probeMs = 10;

/** A separate process that requests /readyz at a fixed interval. */
export class ReadyProbe implements AsyncDisposable {
  readonly #process: ChildProcess;
  readonly #folder: string;
  readonly #samples: { readonly sentMs: number; readonly tookMs: number }[] = [];

  private constructor(process: ChildProcess, folder: string) {
    this.#process = process;
    this.#folder = folder;
    createInterface({ input: process.stdout! }).on('line', (line) => {
      const [sentMs, tookMs] = line.split(' ').map(Number) as [number, number];
      this.#samples.push({ sentMs, tookMs });
    });
  }

  static async start(apiserver: ApiserverProcess): Promise<ReadyProbe> {
    const folder = await mkdtemp('/tmp/wherry-bench-');
    const file = join(folder, 'identity.json');
    await writeIdentity(apiserver.identity, file);
    const child = spawn(process.execPath, [probeProgram, file, `${probeMs}`], { stdio: ['pipe', 'pipe', 'inherit'] });
    const probe = new ReadyProbe(child, folder);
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
    while ((this.#samples.at(-1)?.sentMs ?? 0) <= timeMs) await sleep(probeMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = once(this.#process, 'exit');
    this.#process.stdin!.end();
    await ended;
    await rm(this.#folder, { recursive: true });
  }
}
