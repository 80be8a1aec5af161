import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { joinHostPort } from '@wherry/basics/ip';
import { ConnectionError, type RestClient } from '@wherry/client';
import { fastify, type FastifyError, type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import { Apiservers } from '../cluster/apiservers.ts';
import { forwardRequest, maxBodyBytes } from '../cluster/forward-request.ts';
import { forwardUpgrade, rejectUpgrade } from '../cluster/forward-upgrade.ts';
import { Rehearsals } from '../cluster/rehearsals.ts';
import { type Credentials, readSessionKey } from '../credential-headers.ts';
import type { Page } from '../page/page.ts';
import { readSource } from '../page/source-text.ts';
import type { Access } from './access.ts';
import type { AddressToken } from './address-token.ts';
import { findForeignOrigin, isActiveContent, isLoopbackHost } from './check-request.ts';
import { sendDocument, sendLocked, sendLogin } from './document.ts';
import type { LoginSessions } from './login-sessions.ts';

export interface DashboardServerOptions {
  readonly host: string;
  /** Port to listen on. 0 selects a free port. */
  readonly port: number;
  readonly access: AddressToken | LoginSessions;
  readonly client: RestClient;
  readonly page: Page;
  /** The namespace of the user's context. */
  readonly namespace?: string | undefined;
  readonly clusterName?: string | undefined;
}

export interface DashboardServer extends AsyncDisposable {
  /** URL of the server, such as http://127.0.0.1:8265. */
  readonly url: string;
}

interface Rejection {
  readonly code: number;
  readonly message: string;
}

const clusterPrefix = '/cluster/';
/** Path prefix for Wherry's source files. The page links to them, so that users can read what a component does. */
const sourcePrefix = '/sources/';
const filePrefixes = ['/page/', '/libraries/', '/packages/'];
const securityHeaders = {
  'x-content-type-options': 'nosniff',
  // With `no-referrer`, browsers send the login form without its origin.
  'referrer-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

/** Serves the page, its files, and the API of the cluster under /cluster/. @throws {Error} if the port is in use */
export async function serveDashboard(options: DashboardServerOptions): Promise<DashboardServer> {
  const { access, page } = options;
  const apiservers = new Apiservers(options.client);
  const app = fastify({ bodyLimit: maxBodyBytes, forceCloseConnections: true });
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
  app.addHook('onRequest', async (request, reply) => {
    reply.headers(securityHeaders);
    const rejection = findRejection(options, request.raw);
    return rejection && sendRejection(reply, rejection);
  });
  app.all(`${clusterPrefix}*`, (request, reply) => {
    const admitted = admitToCluster(access, request.raw);
    if ('code' in admitted) return sendRejection(reply, admitted);
    if (admitted.path === '/apiservers') return reply.send({ count: apiservers.count });
    return forwardRequest(options.client, request, reply, admitted);
  });
  addRehearsal(app, options);
  // The files are the same in every installation of this version, so they need no cookie.
  for (const prefix of filePrefixes) app.get(`${prefix}*`, (request, reply) => sendFile(page, request, reply));
  app.get(`${sourcePrefix}*`, async (request, reply) => {
    const text = await readSource(pathOf(request.raw).slice(sourcePrefix.length));
    return reply
      .code(text === undefined ? 404 : 200)
      .type('text/plain; charset=utf-8')
      .send(text ?? '404 page not found\n');
  });
  if (access.kind === 'login') addLogin(app, access, options);
  app.get('*', (request, reply) => {
    // The response to a HEAD request has no body for the key, so it must not use up the token.
    const started =
      access.kind === 'address' && request.method === 'GET'
        ? access.exchange(readParameter(request.raw, 'token'))
        : undefined;
    if (started !== undefined || access.hasCookie(request.headers.cookie)) return sendDocument(options, reply, started);
    return access.kind === 'login' ? sendLogin(page, reply) : sendLocked(page, reply);
  });
  app.setErrorHandler(sendError);
  const closeUpgraded = handleUpgrades(app, options, apiservers);
  await app.listen({ host: options.host, port: options.port });
  const { address, port } = app.server.address() as AddressInfo;
  return {
    url: `http://${joinHostPort(address, port)}`,
    async [Symbol.asyncDispose]() {
      closeUpgraded();
      await app.close();
      apiservers[Symbol.dispose]();
    },
  };
}

/**
 * Forwards WebSockets to the apiserver.
 * @returns a function that closes them, because the server cannot stop while they are open
 */
function handleUpgrades(app: FastifyInstance, options: DashboardServerOptions, apiservers: Apiservers): () => void {
  const sockets = new Set<Duplex>();
  app.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    const admitted = findRejection(options, request) ?? admitToCluster(options.access, request);
    if ('code' in admitted) return rejectUpgrade(socket, admitted.code, admitted.message);
    const target = apiservers.find(admitted.path);
    if (target === undefined) return rejectUpgrade(socket, 404, 'There is no such apiserver');
    void forwardUpgrade(target.client, request, { path: target.path, credentials: admitted.credentials, socket, head });
  });
  return () => {
    for (const socket of sockets) socket.destroy();
  };
}

/** Sends an error of this server as text. Errors of the apiserver are forwarded unchanged. */
function sendError(error: FastifyError, _request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const code = error instanceof ConnectionError ? 502 : (error.statusCode ?? 500);
  return sendRejection(reply, { code, message: error.message });
}

function sendRejection(reply: FastifyReply, { code, message }: Rejection): FastifyReply {
  return reply.code(code).type('text/plain; charset=utf-8').send(`${message}\n`);
}

/** Adds the path /login, which receives the token from the login form, and the path /logout, which ends the session. */
function addLogin(app: FastifyInstance, access: LoginSessions, { page, clusterName }: DashboardServerOptions): void {
  app.post('/login', async (request, reply) => {
    try {
      const started = await access.logIn(readField(request, 'token'));
      if (started === undefined) return sendLogin(page, reply, 'The cluster does not accept this token.');
      return sendDocument({ page, access, clusterName }, reply, started);
    } catch {
      return sendLogin(page, reply, 'The cluster does not respond. Try again in a moment.');
    }
  });
  app.post('/logout', (request, reply) =>
    reply.header('set-cookie', access.logOut(request.headers.cookie, readField(request, 'key'))).redirect('/', 303),
  );
}

/** Adds the path /cluster/rehearsal, which returns the report on the loss of a node. */
function addRehearsal(app: FastifyInstance, { access, client }: DashboardServerOptions): void {
  const rehearsals = new Rehearsals(client);
  app.get(`${clusterPrefix}rehearsal`, { exposeHeadRoute: false }, async (request, reply) => {
    const admitted = admitToCluster(access, request.raw);
    if ('code' in admitted) return sendRejection(reply, admitted);
    // A copy would exceed the memory limit of the add-on's pod, and so end the sessions of all users.
    if (access.kind === 'login')
      return sendRejection(reply, {
        code: 501,
        message: 'A shared dashboard does not rehearse. Use "wherry rehearse".',
      });
    const node = readParameter(request.raw, 'node');
    if (node === '') return sendRejection(reply, { code: 400, message: 'The parameter "node" is required.' });
    if (rehearsals.isBusy)
      return sendRejection(reply, { code: 429, message: 'Another rehearsal is running. Try again when it has ended.' });
    const namespace = readParameter(request.raw, 'namespace') || 'default';
    const closed = new AbortController();
    reply.raw.once('close', () => closed.abort());
    const report = await rehearsals.run({ node, namespace, credentials: admitted.credentials, signal: closed.signal });
    return reply.header('cache-control', 'no-store').send(report);
  });
}

/** Checks the host and the origin, for requests to all paths. */
function findRejection({ access }: DashboardServerOptions, { headers }: IncomingMessage): Rejection | undefined {
  // Each name has its own cookies, so a login under the name of another web site is useless for that site.
  if (access.kind === 'address' && !isLoopbackHost(headers))
    return { code: 403, message: `Forbidden: the host ${JSON.stringify(headers.host)} is not allowed` };
  const foreign = findForeignOrigin(headers);
  return foreign === undefined ? undefined : { code: 403, message: `Forbidden: ${foreign}` };
}

/**
 * Checks a request for the cluster. Nothing can be forwarded without the result: the path on the apiserver with its
 * query, and the credentials.
 */
function admitToCluster(
  access: Access,
  { url = '', headers }: IncomingMessage,
): { readonly path: string; readonly credentials: Credentials } | Rejection {
  const credentials = access.credentials(headers.cookie, readSessionKey(headers));
  if (credentials === undefined)
    return { code: 401, message: 'The dashboard does not know this browser. Open its address again.' };
  if (isActiveContent(headers))
    return { code: 403, message: 'Forbidden: responses of the cluster cannot be opened as a page' };
  // The router also accepts other spellings of the prefix, such as percent escapes.
  if (!url.startsWith(clusterPrefix)) return { code: 404, message: '404 page not found' };
  return { path: url.slice(clusterPrefix.length - 1), credentials };
}

function pathOf({ url = '/' }: IncomingMessage): string {
  return url.split('?', 1)[0] ?? '';
}

function readParameter({ url = '/' }: IncomingMessage, name: string): string {
  return new URLSearchParams(url.split('?')[1]).get(name) ?? '';
}

/** Returns a field of a form that was sent. */
function readField({ body }: FastifyRequest, name: string): string {
  return new URLSearchParams((body as Buffer | undefined)?.toString()).get(name)?.trim() ?? '';
}

async function sendFile(page: Page, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const file = await page.read(pathOf(request.raw));
  if (file === undefined) return reply.code(404).type('text/plain; charset=utf-8').send('404 page not found\n');
  reply.type(file.contentType).header('etag', file.etag).header('cache-control', 'no-cache');
  if (request.headers['if-none-match'] === file.etag) return reply.code(304).send();
  return reply.send(file.body);
}
