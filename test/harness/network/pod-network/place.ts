import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { Order } from './agent.ts';

/** A network namespace with an agent: a machine or a pod. */
export class Place implements AsyncDisposable {
  readonly #agent: ChildProcess;
  readonly #waiting = new Map<number, PromiseWithResolvers<string>>();
  #lastId = 0;

  /** @param enter prefix of the command, such as nsenter with its arguments */
  private constructor(enter: readonly string[]) {
    const file = fileURLToPath(new URL('agent.ts', import.meta.url));
    const [program, ...args] = [...enter, process.execPath, file];
    this.#agent = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    createInterface({ input: this.#agent.stdout as NodeJS.ReadableStream }).on('line', (line) => this.#settle(line));
    this.#agent.once('exit', () => {
      for (const { reject } of this.#waiting.values()) reject(new Error('the agent is gone'));
    });
  }

  /** Starts the agent. Resolves when its servers answer. */
  static async open(enter: readonly string[]): Promise<Place> {
    const place = new Place(enter);
    await place.#wait(0);
    return place;
  }

  get pid(): number {
    return this.#agent.pid ?? 0;
  }

  /** Sends `size` bytes to port 80. Returns "<own address as the server sees it> <number of received bytes>". */
  tcp(host: string, more: Partial<Order> = {}): Promise<string> {
    return this.#order({ op: 'tcp', host, ...more });
  }

  /** Sends a datagram to port 80. Returns "<own address as the server sees it> <number of returned bytes>". */
  udp(host: string, more: Partial<Order> = {}): Promise<string> {
    return this.#order({ op: 'udp', host, ...more });
  }

  /** Returns the throughput of one connection in bytes per second. */
  async flood(host: string, durationMs: number): Promise<number> {
    return Number(await this.#order({ op: 'flood', host, size: durationMs }));
  }

  /** Returns the sorted round-trip times of small datagrams in microseconds. */
  async pingPong(host: string, rounds: number): Promise<number[]> {
    return JSON.parse(await this.#order({ op: 'pingPong', host, size: rounds, timeoutMs: 60_000 })) as number[];
  }

  /** Returns the CPU time of the agent so far. */
  async cpuMs(): Promise<number> {
    return Number(await this.#order({ op: 'cpu' }));
  }

  async fragments(): Promise<number> {
    return Number(await this.#order({ op: 'fragments' }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#agent.exitCode !== null || this.#agent.signalCode !== null) return;
    const gone = once(this.#agent, 'exit');
    this.#agent.kill('SIGKILL');
    await gone;
  }

  #order(order: Partial<Order>): Promise<string> {
    const id = ++this.#lastId;
    const whole = { host: '', port: 80, size: 10, timeoutMs: 5_000, source: '', ...order, id };
    this.#agent.stdin?.write(`${JSON.stringify(whole)}\n`);
    return this.#wait(id);
  }

  #wait(id: number): Promise<string> {
    const waiting = Promise.withResolvers<string>();
    this.#waiting.set(id, waiting);
    return waiting.promise;
  }

  #settle(line: string): void {
    const { id, reply, error } = JSON.parse(line) as { id: number; reply?: string; error?: string };
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (reply === undefined) waiting?.reject(new Error(error));
    else waiting?.resolve(reply);
  }
}
