import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { RestClient, type ClientConfig } from '@wherry/client';
import { streamProtocols } from '@wherry/dashboard/relay-stream';
import { readSource } from '@wherry/rehearsal/read-source';
import type { Source } from '@wherry/rehearsal/request';
import type { PlainResponse } from './messages.ts';

interface OpenSocket {
  readonly closed: AbortController;
  messages?: AsyncIterator<string | Buffer, void>;
  send?(data: Uint8Array): void;
}

/** Answers the dashboard's page as the dashboard's server does. A stream goes on only as fast as the page reads it. */
export class DashboardRelay {
  readonly #client: RestClient;
  readonly #sockets = new Map<number, OpenSocket>();

  constructor(config: ClientConfig) {
    this.#client = new RestClient({ ...config, userAgent: 'wherry-dashboard' });
  }

  async request(method: string, path: string, headers: Record<string, string>, sent?: string): Promise<PlainResponse> {
    if (path === '/apiservers') return { status: 200, contentType: 'application/json', text: '{"count":1}' };
    const body = sent === undefined ? undefined : Buffer.from(sent);
    const response = await this.#client.forward({ method, path, headers, body, signal: AbortSignal.timeout(60_000) });
    return {
      status: response.status,
      contentType: response.headers['content-type'] ?? '',
      text: await text(response.body),
    };
  }

  readSource(nowMs: number): Promise<Source> {
    return readSource((path, accept) => this.#client.request({ method: 'GET', path, accept }), {
      namespace: 'default',
      nowMs,
    });
  }

  async open(id: number, path: string, protocol: string): Promise<void> {
    const socket: OpenSocket = { closed: new AbortController() };
    const { signal } = socket.closed;
    const accept = streamProtocols[protocol];
    this.#sockets.set(id, socket);
    if (accept !== undefined) {
      socket.messages = this.#stream(path, accept, signal);
      return;
    }
    const webSocket = await this.#client.webSocket(path, {}, [protocol], signal);
    const messages = new Readable({ objectMode: true, read: () => webSocket.resume() });
    webSocket.on('message', (data) => {
      const hasRoom = messages.push(data);
      if (!hasRoom) webSocket.pause();
    });
    webSocket.on('close', () => messages.push(null));
    socket.messages = messages.iterator();
    socket.send = (data) => webSocket.send(data);
  }

  async read(id: number): Promise<string | ArrayBuffer | undefined> {
    const next = await this.#sockets.get(id)?.messages?.next();
    const message = next?.value ?? undefined;
    return typeof message === 'object' ? new Uint8Array(message).buffer : message;
  }

  write(id: number, data: Uint8Array): void {
    this.#sockets.get(id)?.send?.(data);
  }

  close(id: number): void {
    this.#sockets.get(id)?.closed.abort();
    this.#sockets.delete(id);
  }

  /** Yields the status of a response as JSON, and then its body. */
  async *#stream(requested: string, accept: string, signal: AbortSignal): AsyncGenerator<string | Buffer, void> {
    const path = requested.replace(/^\/apiservers\/0/, '');
    const { status, body } = await this.#client.forward({
      method: 'GET',
      path,
      headers: { accept },
      body: undefined,
      signal,
    });
    yield JSON.stringify({ status });
    yield* body;
  }
}
