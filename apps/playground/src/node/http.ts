import type { OutgoingHttpHeaders, RequestListener } from 'node:http';
import { PassThrough, type Writable } from 'node:stream';
import { readStream } from '@wherry/basics';
import { ConnectionError, type Transport, type TransportRequest } from '@wherry/client';
import { createIncoming, MemoryServer } from '@wherry/client/memory-server';
import { parseHeader, serveHttp, socketPair, type HttpRequest, type HttpResponse, type Socket } from '@wherry/shell';
import { openRequest } from '@wherry/standalone/memory-network';
import { findServer, isLocal, Server, toNodeSocket } from './net.ts';

interface RequestOptions {
  readonly host?: string;
  readonly hostname?: string;
  readonly port: number | string;
  readonly method?: string;
  readonly path: string;
  readonly headers?: OutgoingHttpHeaders;
}

const maxResponseBytes = 4 << 20;
const timeoutMs = 60_000;

export const STATUS_CODES = {};

export class Agent {
  destroy(): void {}
}

/** A server on the worker's loopback interface. It has no TLS, and receives most requests as objects. */
export class HttpServer extends Server {
  readonly memory: MemoryServer = new MemoryServer();

  constructor(handler: RequestListener) {
    super();
    this.memory.listen(handler);
    // An apiserver without a port emits its requests itself.
    this.on('request', handler);
  }

  /** Answers a program of the terminal, such as curl. */
  override accept(socket: Socket): void {
    const signal = AbortSignal.timeout(timeoutMs);
    serveHttp(socket, (sent) => this.#answer(sent, signal), signal).catch(() => socket.close());
  }

  closeAllConnections(): void {
    this.memory.close();
  }

  async #answer(sent: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    const connection = await this.memory.connect();
    try {
      const content = { headers: toHeaders(sent.headers), body: Buffer.from(sent.body, 'latin1') };
      const { status, headers, body } = await connection.request({ ...sent, ...content, signal });
      const bytes = await readStream(body, maxResponseBytes, 'the response is too large');
      return { status, headers: Object.entries(headers as Record<string, string>), body: bytes.toString('latin1') };
    } finally {
      connection.close();
    }
  }
}

export function createServer(...args: unknown[]): HttpServer {
  return new HttpServer(args.at(-1) as RequestListener);
}

/** Connects a RestClient. */
export async function connect({ hostname, port }: URL): Promise<Transport> {
  return serverAt({ hostname, port }).memory.connect();
}

export function request(first: URL | RequestOptions, second?: object): Writable {
  const options: RequestOptions =
    first instanceof URL
      ? { host: first.hostname, port: first.port, path: first.pathname + first.search, ...second }
      : first;
  const all = { method: 'GET', ...options, headers: toHeaders(Object.entries(options.headers ?? {})) };
  if (all.headers['upgrade'] === undefined) return openRequest({ connect: () => serverAt(all).memory.connect() }, all);
  const sent = new PassThrough({ autoDestroy: false });
  return sent.once('finish', () => void upgrade(sent, all).catch((error: Error) => sent.destroy(error)));
}

/** Gives the server a socket, and parses the response that it writes there. */
async function upgrade(sent: Writable, options: RequestOptions & TransportRequest): Promise<void> {
  const { method, path, headers } = options;
  const [client, server] = socketPair();
  const incoming = createIncoming({ method, path, headers }, toNodeSocket(server));
  sent.once('close', () => client.close());
  serverAt(options).emit('upgrade', incoming, incoming.socket, Buffer.alloc(0));
  // All servers write the head in one piece.
  const received = (await client.read(AbortSignal.timeout(timeoutMs))) ?? '';
  const end = received.indexOf('\r\n\r\n');
  if (end < 0) throw new Error('socket hang up');
  const [status = '', ...lines] = received.slice(0, end).split('\r\n');
  const response = { statusCode: Number(status.split(' ')[1]), headers: toHeaders(lines.map(parseHeader)) };
  const socket = Object.assign(toNodeSocket(client), { allowHalfOpen: false });
  socket.unshift(Buffer.from(received.slice(end + 4), 'latin1'));
  if (response.statusCode === 101) sent.emit('upgrade', response, socket, Buffer.alloc(0));
  else sent.emit('response', Object.assign(socket, response));
}

function serverAt({ host = '', hostname = host, port }: Omit<RequestOptions, 'path'>): HttpServer {
  const isReachable = isLocal(hostname);
  const server = isReachable ? findServer(hostname, Number(port)) : undefined;
  if (server instanceof HttpServer) return server;
  const reason = isReachable ? 'connection refused' : 'a cluster in a browser connects to no other server';
  throw new ConnectionError(hostname, `${hostname}:${port}: ${reason}`, { sent: false });
}

/** Returns headers as Node has them. Accept-Encoding is left out, because the worker has no gzip. */
function toHeaders(pairs: readonly (readonly [string, unknown])[]): Record<string, string | string[]> {
  const kept = pairs.filter(([name, value]) => value !== undefined && name.toLowerCase() !== 'accept-encoding');
  return Object.fromEntries(
    kept.map(([name, value]) => [name.toLowerCase(), Array.isArray(value) ? value : String(value)]),
  );
}
