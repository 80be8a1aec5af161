import { setTimeout as sleep } from 'node:timers/promises';
import { StatusError } from '@wherry/apimachinery';
import { configMaps } from '@wherry/api';
import { ConnectionError, RestClient, type ClientConfig } from '@wherry/client';
import { type Site, visitSite } from '../network/acme.ts';
import type { Peer } from './peers.ts';

const pauseMs = 25;
/** Time limit for one write with its retries. A working cluster has accepted it by then. */
const giveUpMs = 60_000;
const namespace = 'default';

/** Sends requests until it is stopped. */
export abstract class Load implements AsyncDisposable {
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;
  /** The times of the successful responses. */
  readonly answeredMs: number[] = [];
  /** Errors that a retry cannot fix, or that remain after all retries. Each begins with its time. */
  readonly failures: string[] = [];
  protected readonly pauseMs: number = pauseMs;

  start(): this {
    this.#running = this.#run();
    return this;
  }

  answeredSince(ms: number): number {
    return this.answeredMs.filter((each) => each >= ms).length;
  }

  /** The longest time without a successful response. */
  get longestGapMs(): number {
    return Math.max(0, ...this.answeredMs.slice(1).map((each, index) => each - this.answeredMs[index]!));
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  protected abstract once(turn: number): Promise<void>;

  async #run(): Promise<void> {
    for (let turn = 0; !this.#stop.signal.aborted; turn++) {
      await this.once(turn).then(
        () => this.answeredMs.push(performance.now()),
        (error: unknown) => this.failures.push(describe(error)),
      );
      await sleep(this.pauseMs);
    }
  }
}

/** Writes one object after another, with retries like a controller. */
export class WriteLoad extends Load {
  readonly #client: RestClient;
  readonly #name: string;
  readonly #objectCount: number;
  /** The last acknowledged value of each object. */
  readonly acknowledged = new Map<string, string>();
  retries = 0;

  /** With an `objectCount` of `Infinity`, each write creates an object, so a later write cannot hide its loss. */
  constructor(config: ClientConfig, name: string, { objectCount = 20 } = {}) {
    super();
    this.#client = new RestClient(config);
    this.#name = name;
    this.#objectCount = objectCount;
  }

  /** Returns the objects whose stored value is not the last acknowledged one. */
  async lost(): Promise<string[]> {
    const { items } = await this.#client.resource(configMaps).list({ namespace });
    const there = new Map(items.map(({ metadata, data }) => [metadata.name as string, data?.['value']]));
    return [...this.acknowledged].filter(([name, value]) => there.get(name) !== value).map(([name]) => name);
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await super[Symbol.asyncDispose]();
    this.#client.close();
  }

  protected async once(turn: number): Promise<void> {
    const name = `${this.#name}-${turn % this.#objectCount}`;
    const value = String(turn);
    const deadline = performance.now() + giveUpMs;
    for (;;) {
      try {
        await this.#write(name, value);
        this.acknowledged.set(name, value);
        return;
      } catch (error) {
        if (!isPassing(error) || performance.now() > deadline) throw error;
        this.retries++;
        await sleep(pauseMs);
      }
    }
  }

  async #write(name: string, value: string): Promise<void> {
    const resource = this.#client.resource(configMaps);
    const found = await resource.get(name, { namespace }).catch((error: unknown) => {
      if (error instanceof StatusError && error.code === 404) return undefined;
      throw error;
    });
    if (found === undefined) await resource.create({ metadata: { name, namespace }, data: { value } });
    else if (found.data?.['value'] !== value) await resource.update({ ...found, data: { value } });
  }
}

/** Sends HTTP requests, each over a new connection and without retries. */
export class HttpLoad extends Load {
  readonly #peer: Peer;
  readonly #url: string;
  readonly #timeoutMs: number;

  constructor(peer: Peer, url: string, timeoutMs = 10_000) {
    super();
    this.#peer = peer;
    this.#url = url;
    this.#timeoutMs = timeoutMs;
  }

  protected async once(): Promise<void> {
    const answer = await this.#peer.http(this.#url, this.#timeoutMs);
    if (!answer.startsWith('200 ')) throw new Error(`${this.#url}: ${answer}`);
  }
}

/** Sends HTTPS requests, each over a new connection and without retries. */
export class HttpsLoad extends Load {
  protected override readonly pauseMs = 100;
  readonly #site: Site;
  /** The serial numbers of the certificates that the site has served. */
  readonly serials = new Set<string>();

  constructor(site: Site) {
    super();
    this.#site = site;
  }

  protected async once(): Promise<void> {
    this.serials.add(await visitSite(this.#site));
  }
}

/** Asks one question each second, and expects that some fail. */
export class Probe extends Load {
  protected override readonly pauseMs = 1_000;
  readonly #ask: () => Promise<unknown>;
  #lastFailureMs = 0;

  constructor(ask: () => Promise<unknown>) {
    super();
    this.#ask = ask;
  }

  get answersInRow(): number {
    return this.answeredSince(this.#lastFailureMs);
  }

  describeSince(faultMs: number): string {
    if (this.#lastFailureMs < faultMs) return 'no failure';
    const seconds = (ms: number): string => `${(ms / 1_000).toFixed(0)} s`;
    return `longest gap ${seconds(this.longestGapMs)}, last failure after ${seconds(this.#lastFailureMs - faultMs)}`;
  }

  protected async once(): Promise<void> {
    try {
      await this.#ask();
    } catch (error) {
      this.#lastFailureMs = performance.now();
      throw error;
    }
  }
}

/**
 * Whether a retry may help: after a lost connection, a temporary error of the server, an unknown outcome, or a conflict
 * with an own earlier attempt.
 */
function isPassing(error: unknown): boolean {
  if (error instanceof ConnectionError) return true;
  if (!(error instanceof StatusError)) return false;
  return [409, 429, 503, 504].includes(error.code) || error.status.reason === 'ServerTimeout';
}

function describe(error: unknown): string {
  return `${new Date().toISOString()} ${error instanceof Error ? error.message : String(error)}`;
}
