import { EventEmitter } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { Readable, Writable } from 'node:stream';
import {
  ConnectionError,
  incompleteResponse,
  type Transport,
  type TransportRequest,
  type TransportResponse,
} from './transport.ts';

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

const origin = 'the server in memory';

/**
 * An HTTP server without sockets, for clients in the same process. Its connections have no certificates and no upgrades.
 *
 * @example
 * const server = new MemoryServer();
 * server.listen((request, response) => response.end('ok'));
 * const client = new RestClient({ servers: ['https://memory.invalid'], connect: () => server.connect() });
 */
export class MemoryServer {
  readonly #connections = new Set<MemoryConnection>();
  #handler: Handler | undefined;

  listen(handler: Handler): void {
    this.#handler = handler;
  }

  /** @throws {ConnectionError} unless the server listens */
  async connect(): Promise<Transport> {
    if (this.#handler === undefined)
      throw new ConnectionError(origin, `${origin} is not running`, { code: 'ECONNREFUSED', sent: false });
    const connection = new MemoryConnection(this.#handler);
    this.#connections.add(connection);
    connection.once('close', () => this.#connections.delete(connection));
    return connection;
  }

  /** Stops listening, and breaks all connections. */
  close(): void {
    this.#handler = undefined;
    for (const connection of this.#connections) connection.close();
  }
}

/** The client's transport, which is also the socket of its requests in the server. */
class MemoryConnection extends EventEmitter implements Transport {
  readonly remoteAddress = '127.0.0.1';
  readonly #handler: Handler;
  readonly #responses = new Set<MemoryResponse>();
  usable = true;
  ended = false;

  constructor(handler: Handler) {
    super();
    this.#handler = handler;
  }

  async request(request: TransportRequest): Promise<TransportResponse> {
    const { signal } = request;
    signal?.throwIfAborted();
    if (!this.usable) throw new ConnectionError(origin, 'the connection accepts no more requests', { sent: false });
    const response = new MemoryResponse(createIncoming(request, this));
    const abort = (): void => void response.destroy(signal?.reason);
    signal?.addEventListener('abort', abort, { once: true });
    this.#responses.add(response);
    response.once('close', () => {
      signal?.removeEventListener('abort', abort);
      this.#responses.delete(response);
      if (!this.usable) this.retire();
    });
    // Without a turn of the event loop, a client that repeats its request would keep all timers from running.
    setImmediate(() => {
      if (!response.destroyed) this.#handler(response.req, response as unknown as ServerResponse);
    });
    const head = await response.head;
    signal?.throwIfAborted();
    if (head === undefined) throw incompleteResponse();
    return head;
  }

  retire(): void {
    this.usable = false;
    if (this.#responses.size === 0) this.close();
  }

  close(): void {
    if (this.ended) return;
    this.usable = false;
    this.ended = true;
    for (const response of this.#responses) response.destroy();
    this.emit('close');
  }

  destroy(): void {
    this.close();
  }

  getPeerCertificate(): object {
    return {};
  }
}

/** Passes the server's writes to the client's body, no faster than the client reads. Closing one closes the other. */
class MemoryResponse extends Writable {
  readonly req: IncomingMessage;
  statusCode = 200;
  headersSent = false;
  readonly #head = Promise.withResolvers<TransportResponse | undefined>();
  /** Resolves when the headers are written, or with undefined if the response ends before. */
  readonly head: Promise<TransportResponse | undefined> = this.#head.promise;
  readonly #body = new Readable({ read: () => this.#waitingWrites.pop()?.() });
  readonly #waitingWrites: (() => void)[] = [];
  #isComplete = false;

  constructor(request: IncomingMessage) {
    super();
    this.req = request;
    this.#body.once('close', () => {
      if (!this.#isComplete) this.destroy();
    });
    // A reader that comes after an error finds it in the stream. Without a listener, the error would end the process.
    this.#body.on('error', () => undefined);
  }

  writeHead(status: number, headers: OutgoingHttpHeaders = {}): this {
    this.statusCode = status;
    this.headersSent = true;
    this.#head.resolve({ status, headers: joinHeaders(headers), body: this.#body, complete: () => this.#isComplete });
    return this;
  }

  flushHeaders(): void {
    if (!this.headersSent) this.writeHead(this.statusCode);
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.flushHeaders();
    if (this.req.method === 'HEAD' || this.#body.push(chunk)) done();
    else this.#waitingWrites.push(done);
  }

  override _final(done: () => void): void {
    this.flushHeaders();
    this.#isComplete = true;
    this.#body.push(null);
    done();
  }

  /** As over a network, the client learns only that the response is incomplete, and not the reason. */
  override _destroy(_error: Error | null, done: () => void): void {
    this.#head.resolve(undefined);
    this.req.destroy();
    if (!this.#isComplete) this.#body.destroy(incompleteResponse());
    done();
  }
}

/** Returns a request as a server of Node receives it. */
export function createIncoming(
  { method, path, headers: given, body }: TransportRequest,
  socket: object,
): IncomingMessage {
  const headers = body === undefined ? given : { ...given, 'content-length': String(body.length) };
  const rawHeaders = Object.entries(headers).flatMap(([name, values]) => [values].flat().flatMap((one) => [name, one]));
  const stream = new Readable();
  if (body !== undefined) stream.push(body);
  stream.push(null);
  const fields = { method, url: path, headers: joinHeaders(headers), rawHeaders, socket };
  return Object.assign(stream, fields) as IncomingMessage;
}

/** Returns headers as Node receives them: with names in lower case, and with one text for repeated headers. */
function joinHeaders(headers: OutgoingHttpHeaders): IncomingHttpHeaders {
  const joined: IncomingHttpHeaders = {};
  for (const [name, value] of Object.entries(headers))
    if (value !== undefined) joined[name.toLowerCase()] = Array.isArray(value) ? value.join(', ') : String(value);
  return joined;
}
