import { pipeline, Transform, type Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionError, type Transport, type TransportRequest, type TransportResponse } from '@wherry/client';
import { Random } from '../../world/random.ts';
import { hashOf } from '../../world/trace.ts';
import type { Delivery, History } from './history.ts';

export interface LinkOptions {
  readonly seed: number;
  readonly typicalDelayMs: number;
  readonly history: History;
  readonly connect: () => Promise<Transport>;
}

/** Decides the fate of a write in the network. `send` delivers it to the apiserver. */
export type Interceptor = (
  request: TransportRequest,
  send: () => Promise<TransportResponse>,
) => Promise<TransportResponse>;

/** The network between one process and the apiserver. It delays every message, and can be cut. */
export class Link {
  intercept: Interceptor = (_request, send) => send();
  readonly #name: string;
  readonly #options: LinkOptions;
  /** Each resource has its own delays, so that they hardly change when the shrinking removes a step. */
  readonly #randoms = new Map<string, Random>();
  #connection: Transport | undefined;
  #cutUntilMs = 0;

  constructor(name: string, options: LinkOptions) {
    this.#name = name;
    this.#options = options;
  }

  /** Breaks the connection, and refuses new ones for a time. Requests that are on their way are lost. */
  cut(durationMs: number): void {
    this.#cutUntilMs = Math.max(this.#cutUntilMs, performance.now() + durationMs);
    this.#connection?.close();
  }

  async connect(): Promise<Transport> {
    await sleep(1);
    if (performance.now() < this.#cutUntilMs) throw new ConnectionError('', 'the network is cut', { sent: false });
    const connection = await this.#options.connect();
    this.#connection = connection;
    const request = connection.request.bind(connection);
    return Object.assign(connection, { request: (given: TransportRequest) => this.#exchange(given, request) });
  }

  async #exchange(request: TransportRequest, deliver: Transport['request']): Promise<TransportResponse> {
    const { history, seed, typicalDelayMs } = this.#options;
    const { method, path, body } = request;
    const channel = `${this.#name} ${method} ${resourceOf(request)}`;
    const random = this.#randoms.get(channel) ?? new Random(seed, hashOf(channel));
    this.#randoms.set(channel, random);
    const delayMs = (): number => 1 + random.tail(typicalDelayMs);
    const delivery: Delivery = { sender: this.#name, atMs: -1 };
    const send = async (): Promise<TransportResponse> => {
      delivery.atMs = performance.now();
      history.request = delivery;
      const response = await deliver(request);
      history.mix(`${this.#name} ${method} ${path} ${response.status}`, body);
      return response;
    };
    await sleep(delayMs());
    const responding = method === 'GET' ? send() : this.intercept(request, send);
    const response = await responding.catch((error: unknown) => {
      delivery.fate = delivery.atMs < 0 ? 'late' : 'lost';
      throw error;
    });
    if (response.status >= 500) delivery.fate = 'lost';
    await sleep(delayMs());
    return path.includes('watch=true') ? { ...response, body: delayChunks(response.body, delayMs) } : response;
  }
}

/** Returns the resource in the path of a request, such as `pods`. */
export function resourceOf({ path }: TransportRequest): string {
  return /\/v\d\w*\/(?:namespaces\/[^/]+\/(?!status|finalize))?(\w+)/.exec(path)?.[1] ?? '';
}

/** Delays the events of a watch, and keeps their order. */
function delayChunks(body: Readable, delayMs: () => number): Readable {
  const delayed = new Transform({
    transform: (chunk, _encoding, done) => void setTimeout(done, delayMs(), null, chunk),
  });
  // The reader receives an error from the returned stream.
  return pipeline(body, delayed, () => undefined);
}
