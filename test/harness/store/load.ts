import { setTimeout as sleep } from 'node:timers/promises';
import { registerModel } from './register-model.ts';
import { EtcdClient, EtcdError, type Tls } from './etcd-client.ts';
import { Histories } from './histories.ts';
import { Writes } from './writes.ts';

export interface LoadOptions {
  addresses: readonly string[];
  tls: Tls;
  clients: number;
  /** Number of keys that all clients write, read and swap. */
  keys: number;
  /** Prefix of all keys, so that different loads do not use the same ones. */
  prefix: string;
}

/** Pause between the operations of a client, so that the speed of this machine does not matter. */
const pauseMs = 10;

/**
 * Clients that write, read and swap the same keys. Each uses its own member as long as it answers. Every second
 * operation writes a key that no other client writes. The operations and their results are recorded for the checks.
 */
export class Load {
  readonly #options: LoadOptions;
  /** A failed read has no effect. A failed write has none if it was certainly not sent. */
  readonly #registers = new Histories(
    registerModel,
    (error, { type }) => type !== 'read' && !(error instanceof EtcdError && !error.sent),
  );
  readonly #stop = new AbortController();
  readonly #running: Promise<void>[] = [];
  readonly acknowledged = new Map<string, string>();
  readonly writes: Writes = new Writes();
  errors = 0;

  constructor(options: LoadOptions) {
    this.#options = options;
  }

  start(): void {
    for (let id = 0; id < this.#options.clients; id++) this.#running.push(this.#client(id));
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#running);
  }

  /**
   * Returns undefined if the operations on every key are linearizable, otherwise a description of the first key whose
   * are not.
   */
  firstContradiction(): string | undefined {
    return this.#registers.firstContradiction();
  }

  get operations(): number {
    return this.#registers.size;
  }

  async #client(id: number): Promise<void> {
    const { addresses, tls } = this.#options;
    const clients = addresses.map((address) => new EtcdClient(address, tls));
    let at = id % clients.length;
    for (let n = 0; !this.#stop.signal.aborted; n++) {
      try {
        await (n % 2 === 0 ? this.#own(clients[at]!, id, n) : this.#shared(clients[at]!, id, n));
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        this.errors++;
        at = (at + 1) % clients.length;
      }
      await sleep(pauseMs);
    }
    for (const client of clients) client[Symbol.dispose]();
  }

  async #own(client: EtcdClient, id: number, n: number): Promise<void> {
    const key = `${this.#options.prefix}own/${id}/${n}`;
    await this.writes.timed(() => client.put(key, `${id}-${n}`));
    this.acknowledged.set(key, `${id}-${n}`);
  }

  /** Writes, reads, or swaps a value after reading it. */
  async #shared(client: EtcdClient, id: number, n: number): Promise<void> {
    const key = `${this.#options.prefix}register/${(n + id) % this.#options.keys}`;
    const value = `${id}-${n}`;
    const choice = ((n - 1) / 2 + id) % 3;
    if (choice === 0) {
      await this.#registers.record(key, { type: 'write', value }, async () => {
        await this.writes.timed(() => client.put(key, value));
        return { ok: true };
      });
      return;
    }
    let seen: string | undefined;
    await this.#registers.record(key, { type: 'read' }, async () => {
      seen = await client.get(key);
      return { ok: true, value: seen };
    });
    if (choice === 1) return;
    await this.#registers.record(key, { type: 'swap', from: seen, to: value }, async () => ({
      ok: await client.swap(key, seen, value),
    }));
  }
}
