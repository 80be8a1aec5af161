import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { badRequest, methodNotAllowed, type StatusError } from '@wherry/apimachinery';
import { keepAliveMs, secureTls } from '@wherry/daemon';
import { fastify, type FastifyInstance } from 'fastify';
import type { Response } from '../request/context.ts';
import { errorAnswer } from '../request/error-status.ts';
import type { App } from './app.ts';
import { closeWhenCertificateBecomesValid } from './early-certificate.ts';
import { headersTimeoutMs, http2Options, maxHeaderBytes, maxHeaders, openSession } from './http2.ts';
import type { RequestState } from './request-state.ts';
import { sendAnswer } from './respond.ts';

// A static import of node:http would also load Node's WebSocket client.
const { METHODS } = process.getBuiltinModule('node:http');

export interface AppOptions {
  /** Certificates and keys are PEM texts. */
  cert: string | undefined;
  key: string | undefined;
  clientCa: string | string[];
  /** Time within which a client must send a whole HTTP/1.1 request. */
  requestTimeoutMs: number;
  /** Returns whether an upgrade is accepted. For all other requests, the Upgrade header is ignored. */
  takesUpgrade(request: IncomingMessage): boolean;
}

export interface Listener {
  readonly port: number;
  /** Stops accepting connections, waits up to `graceMs` for open requests, then closes all connections. */
  close(graceMs: number): Promise<void>;
}

const handshakeTimeoutMs = 10_000;
/** How long a rejected client may continue to send. Closing the connection earlier would lose the response. */
const lingerMs = 5_000;

/** Returns a fastify app without routes, for HTTP/2 and HTTP/1.1 on one TLS port. Clients choose with ALPN. */
export function createApp(options: AppOptions): App {
  const tls = { cert: options.cert, key: options.key, ca: options.clientCa, handshakeTimeout: handshakeTimeoutMs };
  const http1Options = {
    maxHeaderSize: maxHeaderBytes,
    headersTimeout: headersTimeoutMs,
    requestTimeout: Math.ceil(Math.max(options.requestTimeoutMs, headersTimeoutMs)),
    keepAliveTimeout: keepAliveMs,
  };
  const https = { ...tls, ...secureTls, requestCert: true, rejectUnauthorized: false, allowHTTP1: true, http1Options };
  // The handlers use the types of HTTP/1.1 for both protocols (see http2.ts).
  const app = fastify({
    http2: true,
    https: { ...https, ...(http2Options as object) },
    http2SessionTimeout: 0,
    return503OnClosing: false,
    // The query is parsed together with the path, for authorization.
    routerOptions: { querystringParser: () => ({}) },
    clientErrorHandler: refuseMalformed,
    frameworkErrors: (_error, _request, reply) =>
      reject(reply.raw as unknown as Response, badRequest('the request path is malformed')),
  }) as unknown as FastifyInstance;
  app.decorateRequest('state');
  // fastify must not parse bodies: proxies forward them unread, and all others are decoded with the schema of their kind.
  for (const method of ['DELETE', 'OPTIONS', 'PATCH', 'POST', 'PUT', 'QUERY'])
    app.addHttpMethod(method, { hasBody: false, overrideExisting: true });
  const { server } = app;
  server.on('session', openSession);
  // Node ignores these options of an HTTP/2 server.
  Object.assign(server, { shouldUpgradeCallback: options.takesUpgrade, maxHeadersCount: maxHeaders });
  // Clients that do not speak TLS, or disconnect during the handshake, are no error.
  server.removeAllListeners('tlsClientError').on('tlsClientError', (_error, socket: TLSSocket) => socket.destroy());
  // Over HTTP/2, any word can be a method. fastify would answer unknown ones with its own 404.
  server.removeAllListeners('request').on('request', (request: IncomingMessage, response: Response) => {
    if (METHODS.includes(request.method!)) app.routing(request, response);
    else reject(response, methodNotAllowed());
  });
  return app;
}

export async function listen(
  created: App,
  address: { host: string; port: number; reusePort: boolean },
): Promise<Listener> {
  const app = created as FastifyInstance;
  const sockets = new Set<TLSSocket>();
  app.server.on('secureConnection', (socket: TLSSocket) => {
    sockets.add(socket);
    socket.setNoDelay(true);
    socket.once('close', () => sockets.delete(socket));
    readInSteps(socket);
    closeWhenCertificateBecomesValid(socket);
  });
  await app.listen(address);
  const closeAll = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    port: (app.server.address() as AddressInfo).port,
    async close(graceMs) {
      const timer = setTimeout(closeAll, graceMs);
      for (const socket of sockets) if (isIdle(socket)) socket.destroySoon();
      try {
        // HTTP/2 clients receive GOAWAY, and their connections close when their requests are answered.
        await app.close();
      } finally {
        clearTimeout(timer);
        closeAll();
      }
    },
  };
}

/** Answers a request that the router cannot read. */
function reject(response: Response, error: StatusError): void {
  sendAnswer(response, errorAnswer(error), {}, []).catch((failure: Error) => response.destroy(failure));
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

declare module 'fastify' {
  interface FastifyRequest {
    state: RequestState;
  }
}
