import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { HealthResponse } from './health-response.ts';
import type { Health } from './health.ts';
import { keepAliveMs, secureTls } from './server-settings.ts';

// A static import of node:http also loads Node's WebSocket client, which takes 13 MB and 28 ms in each daemon.
const { createServer: createHttpServer } = process.getBuiltinModule('node:http');

export interface ServeHealthOptions {
  readonly host: string;
  /** Port to listen on. 0 selects a free port. */
  readonly port: number;
  readonly health: Health;
  /**
   * Registry to serve at /metrics, with the results of the health checks at /metrics/slis. Without it both return 404.
   */
  readonly metrics?: { metrics(): Promise<string>; readonly contentType: string } | undefined;
  /** Certificates for HTTPS. Without them the server uses plain HTTP. */
  readonly tls?: ServingTls | undefined;
  /** Handler for further paths. It returns false for paths that it does not serve. */
  readonly handle?: ((request: IncomingMessage, response: ServerResponse) => Promise<boolean>) | undefined;
}

/** The certificate and key of an HTTPS server (PEM), and how it authorizes requests. */
export interface ServingTls {
  readonly cert: string;
  readonly key: string;
  /** CA bundle for verifying client certificates. Without it the server does not request client certificates. */
  readonly clientCa?: string | undefined;
  /** Authorizes all requests except health checks. @returns the error response, or undefined for an allowed request */
  authorize(request: IncomingMessage): Promise<HealthResponse | undefined>;
}

export interface HealthServer extends AsyncDisposable {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Serves /healthz, /livez and /readyz. With `metrics`, also serves /metrics, /metrics/slis, /statusz and /flagz.
 * @throws {Error} if the port is in use
 */
export async function serveHealth(options: ServeHealthOptions): Promise<HealthServer> {
  const listener = (request: IncomingMessage, response: ServerResponse): void => {
    answer(options, request, response).catch((error: unknown) => {
      if (!response.headersSent)
        send(response, 500, 'text/plain', `internal server error: ${(error as Error).message}\n`);
      else response.destroy();
    });
  };
  const server = createHttpOrHttpsServer(options, listener);
  server.requestTimeout = 30_000;
  server.keepAliveTimeout = keepAliveMs;
  server.maxConnections = 1_000;
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.port, options.host, () => {
      server.removeListener('error', reject);
      resolve();
    });
  });
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  return { port: (server.address() as AddressInfo).port, close, [Symbol.asyncDispose]: close };
}

function createHttpOrHttpsServer(
  options: ServeHealthOptions,
  listener: (q: IncomingMessage, s: ServerResponse) => void,
): Server {
  if (options.tls === undefined) return createHttpServer(listener);
  const { cert, key, clientCa: ca } = options.tls;
  const clientCertificateOptions = ca === undefined ? {} : { ca, requestCert: true, rejectUnauthorized: false };
  return createServer({ cert, key, ...secureTls, ...clientCertificateOptions }, listener);
}

async function answer(options: ServeHealthOptions, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const denied = isProbe(request.url) ? undefined : await options.tls?.authorize(request);
  if (denied !== undefined) return send(response, denied.status, denied.contentType, denied.body);
  if (options.handle !== undefined && (await options.handle(request, response))) return;
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return send(response, 405, 'text/plain', 'method not allowed\n');
  const url = request.url ?? '/';
  const path = url.split('?', 1)[0] ?? '';
  if (options.metrics !== undefined && path === '/metrics') {
    return send(response, 200, options.metrics.contentType, await options.metrics.metrics());
  }
  const isSlis = options.metrics !== undefined && path === '/metrics/slis';
  const found = isSlis
    ? await options.health.metrics()
    : ((await options.health.answer(url)) ?? (await answerZPage(options, request, path)));
  if (found === undefined) return send(response, 404, 'text/plain', '404 page not found\n');
  send(response, found.status, found.contentType, found.body);
}

/** Plain HTTP has no authorization, so only clients on the same host or in the same pod get these pages. */
async function answerZPage(
  { health, metrics, tls }: ServeHealthOptions,
  request: IncomingMessage,
  path: string,
): Promise<HealthResponse | undefined> {
  const isLocal = /^(?:::1$|(?:::ffff:)?127\.)/.test(request.socket.remoteAddress ?? '');
  if (metrics === undefined || (tls === undefined && !isLocal)) return undefined;
  return health.zPages?.answer({
    path,
    accept: request.headers.accept,
    paths: ['/healthz', '/livez', '/metrics', '/readyz'],
  });
}

/** Whether the path needs no authorization: upstream's default for --authorization-always-allow-paths. */
function isProbe(url: string | undefined): boolean {
  return /^\/(healthz|livez|readyz)(?:[/?]|$)/.test(url ?? '');
}

function send(response: ServerResponse, status: number, contentType: string, body: string): void {
  response.writeHead(status, {
    'content-type': contentType,
    'x-content-type-options': 'nosniff',
    'cache-control': 'no-store',
  });
  response.end(body);
}
