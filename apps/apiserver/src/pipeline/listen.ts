import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { keepAliveMs, secureTls } from '@wherry/daemon';
import type { Response } from '../request/context.ts';
import { errorToStatus } from '../request/error-status.ts';
import { Http2Connection, type Http2Options } from './http2/connection.ts';
import { loadFastify } from './load-fastify.ts';
import { maxBodyBytes } from './read-body.ts';

export interface ListenOptions {
  host: string;
  port: number;
  reusePort?: boolean | undefined;
  /** Certificates and keys are PEM texts. */
  cert: string;
  key: string;
  clientCa: string | string[];
  onRequest(request: IncomingMessage, response: Response): Promise<void>;
  /** Returns whether an upgrade is accepted. For all other requests, the Upgrade header is ignored. */
  takesUpgrade(request: IncomingMessage): boolean;
  onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
}

export interface Listener {
  readonly port: number;
  /** Stops accepting connections, waits up to `graceMs` for open requests, then closes all connections. */
  close(graceMs: number): Promise<void>;
}

/**
 * Maximum length of a path in Fastify. It is longer than any valid path, so that the dispatcher reports invalid paths,
 * and not Fastify.
 */
const maxParamLength = 8_192;
/** Maximum size of the URL and the headers of a request, as in upstream. Selectors make long URLs. */
const maxHeaderBytes = 1024 * 1024;
const maxHeaders = 4_000;
const maxStreams = 1_000;
const streamWindow = 1024 * 1024;
/** Maximum size of the unread request bodies of one HTTP/2 connection. */
const maxUnreadBytes = 256 * 1024 * 1024;
const headersTimeoutMs = 10_000;
const handshakeTimeoutMs = 10_000;
/**
 * Limits for the HTTP/2 streams that a client causes to be reset: resetBurst at once, and after that
 * resetsPerSecond. A client that exceeds them is disconnected.
 */
const resetBurst = 1_000;
const resetsPerSecond = 33;
const requestTimeoutMs = 60_000;
/** How long a rejected client may continue to send. Closing the connection earlier would lose the response. */
const lingerMs = 5_000;

/**
 * Serves HTTP/2 and HTTP/1.1 on one TLS port. Clients select the protocol with ALPN. Fastify serves only HTTP/1.1, with
 * a single route that passes all requests to the dispatcher. Separate routes for /healthz, /version and the like would
 * add 8 ms to each start. With flow control in Fastify's hooks, a request would count until its response is sent.
 */
export async function listen(options: ListenOptions): Promise<Listener> {
  const sockets = new Set<TLSSocket>();
  const connections = new Set<Http2Connection>();
  const app = createApp(options);
  const server = app.server as unknown as Server;
  const http2 = http2Options(options);
  divideByProtocol(server, (socket) => {
    const connection = new Http2Connection(socket, http2);
    connections.add(connection);
    socket.once('close', () => connections.delete(connection));
  });
  server.on('secureConnection', (socket: TLSSocket) => {
    sockets.add(socket);
    socket.setNoDelay(true);
    socket.once('close', () => sockets.delete(socket));
    readInSteps(socket);
  });
  server.on('upgrade', options.onUpgrade);
  // Clients that do not speak TLS, or disconnect during the handshake, are no error.
  server.removeAllListeners('tlsClientError');
  server.on('tlsClientError', (_error, socket: TLSSocket) => socket.destroy());
  await app.ready();
  const { host, reusePort = false } = options;
  // Fastify passes all options to Node's server, but its types do not have this one.
  const at = { host, port: options.port, reusePort };
  await app.listen(at);
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : options.port;
  return {
    port,
    async close(graceMs) {
      const cut = setTimeout(() => {
        for (const socket of sockets) socket.destroy();
      }, graceMs);
      for (const socket of sockets) if (isIdle(socket)) socket.destroySoon();
      for (const connection of connections) connection.close();
      try {
        await app.close();
      } finally {
        clearTimeout(cut);
        for (const socket of sockets) socket.destroy();
      }
    },
  };
}

function createApp(options: ListenOptions) {
  const app = loadFastify()({
    https: {
      ALPNProtocols: ['h2', 'http/1.1'],
      cert: options.cert,
      key: options.key,
      ca: options.clientCa,
      requestCert: true,
      rejectUnauthorized: false,
      ...secureTls,
      handshakeTimeout: handshakeTimeoutMs,
      maxHeaderSize: maxHeaderBytes,
      headersTimeout: headersTimeoutMs,
      shouldUpgradeCallback: options.takesUpgrade,
    } as object,
    requestTimeout: requestTimeoutMs,
    keepAliveTimeout: keepAliveMs,
    bodyLimit: maxBodyBytes,
    routerOptions: { maxParamLength: maxParamLength, ignoreTrailingSlash: false },
    exposeHeadRoutes: false,
    // Bodies are validated with the schemas of the kinds, so ajv's compilers are never loaded.
    schemaController: { compilersFactory: { buildValidator: noCompiler, buildSerializer: noCompiler } },
    clientErrorHandler: refuseMalformed,
    frameworkErrors: (error, _request, reply) => sendError(reply.raw as unknown as Response, error),
    logger: false,
  });
  // The dispatcher reads the body after authorization.
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', (_request, _payload, done) => done(null));
  const handle = (request: { raw: unknown }, reply: { raw: unknown; hijack(): unknown }) => {
    reply.hijack();
    return options.onRequest(request.raw as IncomingMessage, reply.raw as Response);
  };
  app.all('*', handle);
  app.setNotFoundHandler(handle);
  app.setErrorHandler((error, _request, reply) => sendError(reply.raw as unknown as Response, error));
  return app;
}

/** Passes HTTP/2 connections to `serve`, and all others to Node's HTTP/1.1 server. */
function divideByProtocol(server: Server, serve: (socket: TLSSocket) => void): void {
  const listeners = server.listeners('secureConnection') as ((socket: TLSSocket) => void)[];
  server.removeAllListeners('secureConnection');
  server.on('secureConnection', (socket: TLSSocket) => {
    if (socket.alpnProtocol === 'h2') serve(socket);
    else for (const listener of listeners) listener.call(server, socket);
  });
}

function http2Options({ onRequest }: ListenOptions): Http2Options {
  return {
    maxStreams: maxStreams,
    streamWindow: streamWindow,
    maxUnreadBytes: maxUnreadBytes,
    headers: { maxBytes: maxHeaderBytes, maxFields: maxHeaders },
    resetBurst: resetBurst,
    resetsPerSecond: resetsPerSecond,
    openingMs: headersTimeoutMs,
    onRequest(request, response) {
      const [asked, answer] = [request as unknown as IncomingMessage, response as unknown as Response];
      onRequest(asked, answer).catch((error: unknown) => sendError(answer, error));
    },
  };
}

/** Rejects malformed HTTP with the message of Go's server. Clients that are too slow get no response. */
function refuseMalformed(error: Error & { code?: string }, socket: Duplex): void {
  // Every further chunk of a rejected request causes another error.
  if (socket.writableEnded && error.code?.startsWith('HPE_')) return;
  if (!socket.writable || error.code === 'ECONNRESET' || error.code === 'ERR_HTTP_REQUEST_TIMEOUT') {
    socket.destroy();
    return;
  }
  const status = error.code === 'HPE_HEADER_OVERFLOW' ? '431 Request Header Fields Too Large' : '400 Bad Request';
  socket.end(`HTTP/1.1 ${status}\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n${status}`);
  setTimeout(() => socket.destroy(), lingerMs).unref();
}

function noCompiler(): never {
  throw new Error('no route has a schema');
}

/**
 * Works around a Node defect: a large HTTP/1.1 request that follows a large response on the same TLS connection fails
 * with 400 (HPE_PAUSED). Node pauses its parser until the response is written, but continues to pass it decrypted data
 * directly from the TLS handle. Adding a `data` listener makes Node read through the socket, which respects the pause.
 */
function readInSteps(socket: TLSSocket): void {
  if (socket.alpnProtocol === 'h2') return;
  const listener = (): void => undefined;
  socket.on('data', listener);
  socket.off('data', listener);
}

/** Whether an HTTP/1.1 connection is between two requests. */
function isIdle(socket: TLSSocket): boolean {
  const message = (socket as { _httpMessage?: unknown })._httpMessage;
  return socket.alpnProtocol !== 'h2' && (message === null || message === undefined);
}

function sendError(response: Response, error: unknown): void {
  const status = errorToStatus(error);
  const code = (error as { statusCode?: number }).statusCode;
  const shown =
    code !== undefined && code < 500
      ? { ...status, code, reason: 'BadRequest', message: (error as Error).message }
      : status;
  response.writeHead(shown.code ?? 500, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(shown)}\n`);
}
