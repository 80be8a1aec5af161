import { createReadStream } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join, resolve, sep } from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { joinHostPort, readStream } from '@wherry/basics';
import type { RestClient, StreamResponse } from '@wherry/client';
import { CliError, statusOf } from '@wherry/command-line';
import { type ProxyFilterFlags, createProxyFilter } from './proxy-filter.ts';

export interface ProxyOptions {
  /** Filter for requests, or undefined if all requests are accepted. */
  readonly filterFlags: ProxyFilterFlags | undefined;
  readonly listen: { readonly path: string } | { readonly host: string; readonly port: number };
  /** Prefix of the API's paths, which starts and ends with a slash. */
  readonly apiPrefix: string;
  readonly files: { readonly directory: string; readonly prefix: string } | undefined;
  readonly keepAliveMs: number;
  readonly cwd: string;
  readonly signal: AbortSignal;
  onListening(address: string): void;
}

/** Headers that are not forwarded, because they apply to a single connection or the HTTP client sets them itself. */
const connectionHeaders = new Set(
  'connection keep-alive proxy-connection transfer-encoding te trailer upgrade host content-length accept-encoding authorization expect'.split(
    ' ',
  ),
);
/** Slightly more than 3 MiB, the request limit of the apiserver. */
const maxBodyBytes = 4 << 20;

/** Forwards local requests to the apiserver until the signal is aborted. */
export async function serveProxy(client: RestClient, options: ProxyOptions): Promise<void> {
  const filter = options.filterFlags ? createProxyFilter(options.filterFlags) : () => true;
  const serves = (request: IncomingMessage): boolean =>
    filter({
      method: request.method ?? '',
      path: new URL(request.url ?? '/', 'http://proxy').pathname,
      host: request.headers.host ?? '',
    });
  const server = createServer((request, response) => {
    const answer = serves(request) ? route(client, options, request, response) : sendForbidden(response);
    answer.catch((error: unknown) => sendError(response, error));
  });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    const path = apiPath(options, request);
    if (path === undefined || !serves(request)) return void socket.end(plainResponse(403, 'Forbidden'));
    forwardUpgrade(client, request, path, socket, head).catch((error: unknown) => {
      const status = statusOf(error);
      socket.end(plainResponse(status?.code ?? 502, (error as Error).message));
    });
  });
  if (options.keepAliveMs > 0) server.on('connection', (socket) => socket.setKeepAlive(true, options.keepAliveMs));
  await new Promise<void>((done, reject) => {
    server.once('error', (error) => reject(new CliError(error.message)));
    server.listen(options.listen, done);
  });
  const at = server.address() as AddressInfo | string;
  options.onListening(typeof at === 'string' ? at : formatAddress(at));
  await new Promise<void>((done) => {
    const stop = (): void => {
      server.close(() => done());
      server.closeAllConnections();
    };
    if (options.signal.aborted) stop();
    else options.signal.addEventListener('abort', stop, { once: true });
  });
}

async function sendForbidden(response: ServerResponse): Promise<void> {
  response.writeHead(403, { 'content-type': 'text/plain; charset=utf-8' }).end('Forbidden');
}

function sendError(response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy();
  response.writeHead(502, { 'content-type': 'text/plain; charset=utf-8' }).end(`${(error as Error).message}\n`);
}

function plainResponse(code: number, text: string): string {
  return `HTTP/1.1 ${code} ${STATUS_CODES[code] ?? ''}\r\ncontent-type: text/plain; charset=utf-8\r\ncontent-length: ${Buffer.byteLength(text)}\r\nconnection: close\r\n\r\n${text}`;
}

async function route(
  client: RestClient,
  options: ProxyOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { files } = options;
  const { pathname } = new URL(request.url ?? '/', 'http://proxy');
  if (files && pathname.startsWith(files.prefix)) {
    return await sendFile(resolve(options.cwd, files.directory), pathname.slice(files.prefix.length), response);
  }
  const path = apiPath(options, request);
  if (path === undefined) return void response.writeHead(404).end('404 page not found\n');
  await forwardRequest(client, request, path, response);
}

/** Returns the path and query for the apiserver, or undefined if the URL does not start with the prefix. */
function apiPath({ apiPrefix }: ProxyOptions, { url = '/' }: IncomingMessage): string | undefined {
  if (!url.startsWith(apiPrefix)) return undefined;
  return `/${url.slice(apiPrefix.length)}`;
}

async function forwardRequest(
  client: RestClient,
  request: IncomingMessage,
  path: string,
  response: ServerResponse,
): Promise<void> {
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());
  const bytes = await readStream(request, maxBodyBytes, 'the request is too large');
  const body = bytes.length === 0 ? undefined : bytes;
  const answer = await client.forward({
    method: request.method ?? 'GET',
    path,
    headers: requestHeaders(request),
    body,
    signal: disconnected.signal,
  });
  response.writeHead(answer.status, responseHeaders(answer));
  await pipeline(answer.body, response).catch((error: unknown) => {
    if (!disconnected.signal.aborted) throw error;
  });
}

function requestHeaders({ headers }: IncomingMessage): Record<string, string | string[]> {
  const passed: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(headers))
    if (value !== undefined && !connectionHeaders.has(name)) passed[name] = value;
  return passed;
}

function responseHeaders({ headers }: StreamResponse): Record<string, string | string[]> {
  const passed: Record<string, string | string[]> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && !name.startsWith(':') && (!connectionHeaders.has(name) || name === 'content-length'))
      passed[name] = value;
  }
  return passed;
}

async function forwardUpgrade(
  client: RestClient,
  request: IncomingMessage,
  path: string,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  const { socket: upstream, headers } = await client.upgrade(path, request.headers.upgrade ?? '', {
    method: request.method ?? 'GET',
    headers: requestHeaders(request),
  });
  upstream.on('error', () => socket.destroy());
  upstream.once('close', () => socket.destroy());
  socket.once('close', () => upstream.destroy());
  const lines = Object.entries(headers).flatMap(([name, value]) =>
    ([] as string[]).concat(value ?? []).map((one) => `${name}: ${one}\r\n`),
  );
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`);
  if (head.length > 0) upstream.write(head);
  socket.pipe(upstream).pipe(socket);
}

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.txt': 'text/plain; charset=utf-8',
};

/** Sends a file from the folder. Names and links that lead out of the folder get the status 404. */
async function sendFile(directory: string, name: string, response: ServerResponse): Promise<void> {
  const root = await realpath(directory);
  const requestedPath = join(root, decodeName(name));
  const file = await findFile(root, requestedPath);
  if (file === undefined) return void response.writeHead(404).end('404 page not found\n');
  response.writeHead(200, { 'content-type': contentTypes[extname(file)] ?? 'application/octet-stream' });
  await pipeline(createReadStream(file), response);
}

function decodeName(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

async function findFile(root: string, requestedPath: string): Promise<string | undefined> {
  if (requestedPath.includes('\0')) return undefined;
  const real = await realpath(requestedPath).catch(() => undefined);
  if (real === undefined || (real !== root && !real.startsWith(root + sep))) return undefined;
  const found = await stat(real);
  if (found.isFile()) return real;
  return found.isDirectory() ? await indexOf(real) : undefined;
}

async function indexOf(directory: string): Promise<string | undefined> {
  const index = join(directory, 'index.html');
  const found = await stat(index).catch(() => undefined);
  return found?.isFile() && (await realpath(index)).startsWith(directory + sep) ? index : undefined;
}

function formatAddress({ address, port }: AddressInfo): string {
  return joinHostPort(address, port);
}
