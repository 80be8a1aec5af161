import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { internalError, StatusError } from '@wherry/apimachinery';
import { type Health, keepAliveMs, type Logger, secureTls } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';
import type { KeyPair } from '@wherry/pki';
import type { MetricsApi } from '../core/metrics-api.ts';
import { openApiV2, openApiV3 } from '../core/openapi.ts';
import { metricsGroup, metricsVersions } from '../core/metrics-objects.ts';
import { accessAttributes } from '../core/request-info.ts';
import type { RequestAuthenticator } from './request-authenticator.ts';

export interface ApiServerOptions {
  readonly host: string;
  readonly port: number;
  readonly identity: KeyPair;
  readonly api: MetricsApi;
  readonly authenticator: RequestAuthenticator;
  readonly health: Health;
  readonly metrics: Registry;
  readonly version: object;
  readonly log: Logger;
}

export interface ApiServer extends AsyncDisposable {
  readonly port: number;
  /** Sets the CA bundles (PEM) for verifying the client certificates of new connections. */
  useClientCa(bundles: readonly string[]): void;
}

interface Response {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly etag?: string;
}

const maxConnections = 1_000;
/** The apiserver sends a header for each group of a user. Node's defaults end at a few hundred groups. */
const maxHeaderSize = 128 * 1024;
const maxHeaders = 16_384;

/** Serves metrics.k8s.io, discovery, OpenAPI, health checks and the server's own metrics over HTTPS. */
export async function serveApi(options: ApiServerOptions): Promise<ApiServer> {
  const { identity, log } = options;
  const tls = { ...identity, ...secureTls };
  // Certificates are checked after the handshake, so that the client receives an error message.
  const settings = { ...tls, requestCert: true, rejectUnauthorized: false, maxHeaderSize };
  const server = createServer(settings, (request, response) => {
    void respond(options, request, response).catch((error: unknown) => {
      log.warn({ err: error, url: request.url }, 'response not sent');
      response.destroy();
    });
  });
  server.requestTimeout = 30_000;
  server.keepAliveTimeout = keepAliveMs;
  server.maxHeadersCount = maxHeaders;
  server.maxConnections = maxConnections;
  await once(server.listen(options.port, options.host), 'listening');
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  return {
    port: (server.address() as AddressInfo).port,
    useClientCa: (bundles) => server.setSecureContext({ ...tls, ca: [...bundles] }),
    [Symbol.asyncDispose]: close,
  };
}

async function respond(options: ApiServerOptions, request: IncomingMessage, response: ServerResponse): Promise<void> {
  // The body of a request is never needed.
  request.resume();
  const { status, contentType, body, etag } = await answer(options, request).catch((error: unknown) => {
    if (!(error instanceof StatusError)) options.log.warn({ err: error, url: request.url }, 'request failed');
    const found = error instanceof StatusError ? error : internalError((error as Error).message);
    return json(found.status, found.code);
  });
  const isCurrent = etag !== undefined && request.headers['if-none-match'] === etag;
  response.writeHead(isCurrent ? 304 : status, {
    'content-type': contentType,
    'cache-control': 'no-cache, private',
    ...(etag === undefined ? {} : { etag }),
  });
  response.end(isCurrent || request.method === 'HEAD' ? undefined : body);
}

async function answer(options: ApiServerOptions, request: IncomingMessage): Promise<Response> {
  const { method = 'GET', headers } = request;
  const url = new URL(request.url ?? '/', 'https://metrics-server');
  const health = /^\/(healthz|livez|readyz)/.test(url.pathname) ? await options.health.answer(url.href) : undefined;
  if (health !== undefined) return health;
  await options.authenticator.authorize(request, accessAttributes(method, url));
  const paths = ['/healthz', '/livez', '/metrics', '/readyz', '/version'];
  const page = await options.health.zPages?.answer({ path: url.pathname, accept: headers.accept, paths });
  if (page !== undefined) return page;
  const described = metricsVersions.find((version) => url.pathname === openApiPath(version));
  if (described !== undefined) return json(openApiV3(described));
  switch (url.pathname) {
    case '/metrics':
      return { status: 200, contentType: options.metrics.contentType, body: await options.metrics.metrics() };
    case '/version':
      return json(options.version);
    case '/openapi/v2':
      return withEtag(json(openApiV2()));
    case '/openapi/v3':
      return json(openApiIndex());
    default:
      return json(options.api.answer(method, url, headers.accept));
  }
}

function openApiPath(version: string): string {
  return `/openapi/v3/apis/${metricsGroup}/${version}`;
}

function openApiIndex(): object {
  const paths: Record<string, object> = {};
  for (const version of metricsVersions) {
    const hash = hashOf(JSON.stringify(openApiV3(version)));
    paths[`apis/${metricsGroup}/${version}`] = { serverRelativeURL: `${openApiPath(version)}?hash=${hash}` };
  }
  return { paths };
}

function withEtag(response: Response): Response {
  return { ...response, etag: `"${hashOf(response.body)}"` };
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').toUpperCase();
}

function json(value: object, status = 200): Response {
  return { status, contentType: 'application/json', body: `${JSON.stringify(value)}\n` };
}
