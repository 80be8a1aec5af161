import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { Writable, type Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import type { Response } from '../request/context.ts';

// A static import of node:http would also load Node's WebSocket client.
const { STATUS_CODES } = process.getBuiltinModule('node:http');

/** Whether a request is a watch over a WebSocket, which browsers use. */
export function isWatchOverWebSocket({ headers, url = '' }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket' && /[?&]watch=(?:1|t|true)(?:&|$)/i.test(url);
}

/**
 * Answers a watch over a WebSocket. Each event is a message.
 * @param handle the handler for normal HTTP requests, which processes the watch and writes its events to the response
 */
export function watchOverWebSocket(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  handle: (request: IncomingMessage, response: Response) => void,
): void {
  // Messages are lines of JSON, so protobuf and gzip are not possible.
  if (request.headers.accept?.includes('protobuf')) delete request.headers.accept;
  delete request.headers['accept-encoding'];
  const response = new MessageResponse(request, socket, head);
  handle(request, response as unknown as Response);
}

/**
 * A response that sends each line as a WebSocket message. It has the methods of a ServerResponse that a watch uses.
 * Errors are sent as normal HTTP responses.
 */
class MessageResponse extends Writable {
  readonly req: IncomingMessage;
  statusCode = 200;
  headersSent = false;
  readonly #socket: Duplex;
  readonly #head: Buffer;
  #headers: OutgoingHttpHeaders = {};
  #client: Promise<WebSocket> | undefined;
  /** The beginning of an incomplete line, or the body of an error. */
  #pending = '';

  constructor(request: IncomingMessage, socket: Duplex, head: Buffer) {
    super({ decodeStrings: false });
    this.req = request;
    this.#socket = socket;
    this.#head = head;
    socket.on('error', () => this.destroy());
    socket.once('close', () => this.destroy());
    // The apiserver ends the watch on `close`, which follows every error.
    this.on('error', () => {});
  }

  writeHead(status: number, headers: OutgoingHttpHeaders): this {
    this.statusCode = status;
    this.#headers = headers;
    this.headersSent = true;
    if (status === 200) {
      this.#client = this.#accept();
      this.#client.then((client) => client.once('close', () => this.destroy())).catch(() => this.destroy());
    }
    return this;
  }

  async #accept(): Promise<WebSocket> {
    // Loaded on demand, because few clients need it.
    const { acceptWebSocket } = await import('./accept-web-socket.ts');
    return acceptWebSocket(this.req, this.#socket, this.#head, '');
  }

  flushHeaders(): void {}

  /** fastify sets `Connection: close` while the server stops. Errors have this header anyway. */
  setHeader(): void {}

  override _write(chunk: Buffer | string, _encoding: string, done: (error?: Error | null) => void): void {
    this.#pending += chunk.toString();
    if (this.#client === undefined) return done();
    const lines = this.#pending.split('\n');
    this.#pending = lines.pop() ?? '';
    void settle(
      this.#client.then((client) => sendAll(client, lines)),
      done,
    );
  }

  override _final(done: (error?: Error | null) => void): void {
    if (this.#client !== undefined) {
      void settle(
        this.#client.then((client) => client.close(1000)),
        done,
      );
      return;
    }
    const headers = { ...this.#headers, 'content-length': Buffer.byteLength(this.#pending), connection: 'close' };
    const lines = Object.entries(headers).flatMap(([name, value]) =>
      [value].flat().map((each) => `${name}: ${String(each)}\r\n`),
    );
    this.#socket.end(
      `HTTP/1.1 ${this.statusCode} ${STATUS_CODES[this.statusCode] ?? ''}\r\n${lines.join('')}\r\n${this.#pending}`,
    );
    done();
  }
}

/** Waits for a promise, and passes its error to the callback of a stream. */
async function settle(work: Promise<unknown>, done: (error?: Error | null) => void): Promise<void> {
  let failure: Error | undefined;
  try {
    await work;
  } catch (error) {
    failure = error as Error;
  }
  done(failure);
}

async function sendAll(client: WebSocket, messages: readonly string[]): Promise<void> {
  for (const message of messages)
    await new Promise<void>((resolve, reject) => client.send(message, (error) => (error ? reject(error) : resolve())));
}
