import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect, type TLSSocket } from 'node:tls';
import { apiServices, getCondition, services, type APIService } from '@wherry/api';
import { createCa, issue, type KeyPair } from '@wherry/pki';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { RawClient } from '../testing/raw-client.ts';

interface Seen {
  method: string;
  url: string;
  headers: IncomingMessage['headers'];
  body: string;
  /** The name in the client certificate, if the CA of the front proxy has signed it. */
  proxy: string | undefined;
}
type Answer = (incoming: IncomingMessage, response: ServerResponse) => void;

const group = 'shop.example.com';
const base = `/apis/${group}/v1`;
const widgets = {
  kind: 'APIResourceList',
  groupVersion: `${group}/v1`,
  resources: [
    { name: 'widgets', singularName: 'widget', namespaced: true, kind: 'Widget', verbs: ['get', 'list', 'watch'] },
    { name: 'widgets/status', singularName: '', namespaced: true, kind: 'Widget', verbs: ['get'] },
  ],
};

const schema = { properties: { spec: { type: 'object', description: 'Of a widget.' } } };
const documents: Record<string, object> = {
  [`/apis/${group}/v7`]: { ...widgets, groupVersion: `${group}/v7` },
  '/openapi/v2': {
    paths: {
      [`${base}/widgets`]: { get: { responses: { 200: { schema: { $ref: '#/definitions/Widget' } } } } },
      '/api/v1/pods': { get: { responses: {} } },
    },
    definitions: { Widget: schema },
  },
  '/openapi/v3': { paths: { [base.slice(1)]: { serverRelativeURL: `/openapi/v3${base}?hash=1` } } },
  [`/openapi/v3${base}`]: { openapi: '3.0.0', components: { schemas: { Widget: schema } } },
};

let cluster: TestApiserver;
let admin: RawClient;
let backend: Server;
let authority: KeyPair;
let servingCert: string;
let seen: Seen[] = [];
let answer: Answer;

const json = (response: ServerResponse, value: object) =>
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(value));

beforeAll(async () => {
  const [proxyCa, ca] = await Promise.all([createCa('front-proxy-ca'), createCa('shop-ca')]);
  authority = ca;
  const [proxyClient, serving] = await Promise.all([
    issue(proxyCa, { commonName: 'front-proxy-client', usages: ['client'] }),
    issue(ca, { commonName: 'shop', dnsNames: ['shop.default.svc'], usages: ['server'] }),
  ]);
  servingCert = serving.cert;
  backend = createServer({ ...serving, ca: proxyCa.cert, requestCert: true, rejectUnauthorized: false });
  backend.on('request', (incoming, response) => void serve(incoming, response));
  backend.on('upgrade', (incoming: IncomingMessage, socket: TLSSocket) => {
    const refuses = incoming.url?.endsWith('/refuse');
    socket.write(refuses ? 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n' : switched);
    if (refuses) socket.on('data', (data) => seen.push({ ...seenOf(incoming), body: data.toString() }));
    else socket.pipe(socket);
    seen.push(seenOf(incoming));
  });
  backend.listen(0, '127.0.0.1');
  await once(backend, 'listening');
  cluster = await startTestApiserver({ proxyClient });
  admin = new RawClient(cluster.config);
  const spec = { type: 'ExternalName', externalName: '127.0.0.1' };
  await cluster.client.resource(services).create({ metadata: { name: 'shop', namespace: 'default' }, spec });
  await cluster.client.resource(apiServices).create(apiService('v1'));
  await available('v1', 'True');
});
beforeEach(() => {
  seen = [];
  answer = (_, response) => void response.writeHead(404).end();
});
afterAll(async () => {
  admin?.close();
  await cluster?.close();
  backend?.closeAllConnections();
  backend?.close();
});

const switched = 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n';

function seenOf({ method = '', url = '', headers, socket }: IncomingMessage): Seen {
  const { authorized } = socket as TLSSocket;
  const proxy = authorized ? (socket as TLSSocket).getPeerCertificate().subject.CN : undefined;
  return { method, url, headers, body: '', proxy: proxy as string | undefined };
}

async function serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  if (incoming.url === base) return void json(response, widgets);
  if (incoming.headers['x-remote-user'] === 'system:kube-aggregator') {
    const [path] = incoming.url!.split('?');
    return void (path! in documents ? json(response, documents[path!]!) : response.writeHead(404).end());
  }
  seen.push({ ...seenOf(incoming), body: await text(incoming) });
  answer(incoming, response);
}

function apiService(version: string, spec: Partial<APIService['spec']> = {}): APIService {
  const { port } = backend.address() as AddressInfo;
  return {
    metadata: { name: `${version}.${group}` },
    spec: {
      group,
      version,
      groupPriorityMinimum: 1_500,
      versionPriority: 10,
      caBundle: Buffer.from(authority.cert).toString('base64'),
      service: { name: 'shop', namespace: 'default', port },
      ...spec,
    },
  };
}

const available = (version: string, status: string) =>
  eventually(async () => {
    const object = await cluster.client.resource(apiServices).get(`${version}.${group}`);
    const condition = getCondition(object.status?.conditions, 'Available');
    expect(condition?.status).toBe(status);
    return condition!;
  });

test('a request reaches the aggregated server with the name of the user, and without the user’s credentials', async () => {
  answer = (_, response) => void response.writeHead(201, { 'x-own': 'yes' }).end('made');
  const client = new RawClient(await cluster.configFor('jürgen', ['system:masters', 'b,c']));
  const reply = await client.send('POST', `${base}/namespaces/a/widgets?x=%20`, {
    body: 'words',
    headers: { 'x-remote-user': 'root', 'x-remote-extra-a': 'b', 'content-type': 'text/plain', 'audit-id': 'mine' },
  });
  client.close();
  expect([reply.status, reply.headers['x-own'], reply.body.toString()]).toEqual([201, 'yes', 'made']);
  const [{ headers, ...request }, ...more] = seen as [Seen, ...Seen[]];
  expect(more).toEqual([]);
  expect(request).toEqual({
    method: 'POST',
    url: `${base}/namespaces/a/widgets?x=%20`,
    body: 'words',
    proxy: 'front-proxy-client',
  });
  expect(Buffer.from(headers['x-remote-user'] as string, 'latin1').toString()).toBe('jürgen');
  expect(headers['x-remote-group']).toBe('system:masters, b,c, system:authenticated');
  expect(headers).toMatchObject({ 'content-type': 'text/plain', 'audit-id': 'mine' });
  expect(headers).not.toHaveProperty('x-remote-extra-a');
  expect(headers).not.toHaveProperty('authorization');
});

test('a request without permission is rejected and does not reach the aggregated server', async () => {
  const client = new RawClient(await cluster.configFor('alice'));
  const { status, body } = await client.send('GET', `${base}/widgets`);
  client.close();
  expect([status, (JSON.parse(body.toString()) as { message: string }).message]).toEqual([
    403,
    `widgets.${group} is forbidden: User "alice" cannot list resource "widgets" in API group "${group}" at the cluster scope`,
  ]);
  expect(seen).toEqual([]);
});

test('a watch is forwarded event by event, and ends at the aggregated server when the client disconnects', async () => {
  const { promise: ended, resolve: end } = Promise.withResolvers<void>();
  let write!: (event: string) => void;
  answer = (_, response) => {
    response.once('close', end);
    write = (event) => void response.write(`${event}\n`);
    write('first');
  };
  const stream = await cluster.client.stream({ method: 'GET', path: `${base}/widgets?watch=true` });
  const events = stream.body[Symbol.asyncIterator]();
  expect(String((await events.next()).value)).toBe('first\n');
  write('second');
  expect(String((await events.next()).value)).toBe('second\n');
  await events.return?.();
  await ended;
});

test('a redirect is neither followed nor forwarded', async () => {
  answer = (_, response) => void response.writeHead(302, { location: 'https://127.0.0.1:1/' }).end();
  const { status, headers, body } = await admin.send('GET', `${base}/widgets/x`);
  expect([status, body.toString()]).toEqual([
    502,
    'the backend attempted to redirect this request, which is not permitted',
  ]);
  expect(headers).not.toHaveProperty('location');
  expect(seen).toHaveLength(1);
});

/**
 * Sends an upgrade, immediately followed by the text "smuggled". Returns the received text when it ends with `until`,
 * or when the connection is closed.
 */
async function upgrade(path: string, until: string): Promise<string> {
  const { ca, cert, key } = cluster.config;
  const socket = connect({ host: '127.0.0.1', port: cluster.server.port, ca: ca!, cert: cert!, key: key! });
  socket.write(`GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nsmuggled`);
  let said = '';
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    said += chunk.toString();
    if (said.endsWith(until)) break;
  }
  return said;
}

test('bytes are forwarded in both directions after a successful upgrade, and not after a failed one', async () => {
  expect(await upgrade(`${base}/namespaces/a/widgets/x/echo`, 'smuggled')).toMatch(
    /^HTTP\/1.1 101 .*\r\n\r\nsmuggled$/s,
  );
  expect(seen[0]).toMatchObject({ proxy: 'front-proxy-client', headers: { 'x-remote-user': 'kubernetes-admin' } });
  seen = [];
  const refused = await upgrade(`${base}/namespaces/a/widgets/x/refuse`, 'nothing');
  expect(refused).toMatch(/^HTTP\/1.1 503 .*invalid upgrade response: status code 200/s);
  expect(seen.map(({ body }) => body)).toEqual(['']);
});

test('the OpenAPI documents contain those of the aggregated server', async () => {
  const get = <T>(path: string) => cluster.client.request<T>({ method: 'GET', path });
  const url = await eventually(async () => {
    const { paths } = await get<{ paths: Record<string, { serverRelativeURL: string }> }>('/openapi/v3');
    expect(paths).toHaveProperty([base.slice(1)]);
    return paths[base.slice(1)]!.serverRelativeURL;
  });
  expect(await get(url)).toEqual(documents[`/openapi/v3${base}`]);
  const { paths, definitions } = await get<{ paths: object; definitions: Record<string, object> }>('/openapi/v2');
  expect(Object.keys(paths)).toEqual(expect.arrayContaining([`${base}/widgets`, '/api/v1/pods']));
  expect(definitions['Widget']).toEqual(schema);
  const accept = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';
  expect((await admin.send('GET', '/openapi/v2', { headers: { accept } })).body.includes('Of a widget.')).toBe(true);
});

interface Discovered {
  items: { metadata: { name: string }; versions: { version: string; freshness: string; resources: object[] }[] }[];
}

async function discovered(): Promise<Discovered['items'][number]> {
  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
  const { items } = await cluster.client.request<Discovered>({ method: 'GET', path: '/apis', headers: { accept } });
  return items.find(({ metadata }) => metadata.name === group)!;
}

test('requests to an unavailable server fail immediately with 503, and its last discovery is marked as stale', async () => {
  const fresh = await discovered();
  expect(fresh.versions).toMatchObject([
    {
      version: 'v1',
      freshness: 'Current',
      resources: [{ resource: 'widgets', scope: 'Namespaced', subresources: [{ subresource: 'status' }] }],
    },
  ]);
  const api = cluster.client.resource(apiServices);
  // Another CA has signed the certificate of the server, so the check fails.
  const stranger = Buffer.from(cluster.config.ca!).toString('base64');
  await api.patch(`v1.${group}`, { spec: { caBundle: stranger } }, { type: 'merge' });
  const condition = await available('v1', 'False');
  expect(condition.reason).toBe('FailedDiscoveryCheck');
  expect(condition.message).toMatch(
    /^failing or missing response from https:\/\/127.0.0.1:\d+\/apis\/shop.example.com\/v1: /,
  );
  const { status, body } = await admin.send('GET', `${base}/widgets`);
  expect([status, body.toString()]).toEqual([503, 'service unavailable\n']);
  const [version] = (await discovered()).versions;
  expect(version).toEqual({ ...fresh.versions[0], freshness: 'Stale' });
  await api.patch(`v1.${group}`, { spec: { caBundle: null, insecureSkipTLSVerify: true } }, { type: 'merge' });
  expect(await available('v1', 'True')).toMatchObject({ reason: 'Passed', message: 'all checks passed' });
});

test('priorities order versions and groups, and deleting an APIService removes its version', async () => {
  const api = cluster.client.resource(apiServices);
  const order = async () => {
    const { groups } = await cluster.client.request<{ groups: { name: string; versions: { version: string }[] }[] }>({
      method: 'GET',
      path: '/apis',
    });
    const at = groups.findIndex(({ name }) => name === group);
    return { at, last: groups.length - 1, versions: groups[at]?.versions.map(({ version }) => version) };
  };
  await api.create(apiService('v2', { versionPriority: 20 }));
  await eventually(async () => expect((await order()).versions).toEqual(['v2', 'v1']));
  await api.patch(`v2.${group}`, { spec: { versionPriority: 5, groupPriorityMinimum: 19_000 } }, { type: 'merge' });
  await eventually(async () => expect(await order()).toMatchObject({ at: 1, versions: ['v1', 'v2'] }));
  await api.delete(`v2.${group}`);
  await eventually(async () => {
    const { at, last, versions } = await order();
    expect([at, versions]).toEqual([last, ['v1']]);
  });
  expect((await admin.send('GET', `/apis/${group}/v2/widgets`)).status).toBe(404);
});

test('the caBundle can hold the certificate of the server instead of its issuer', async () => {
  const client = cluster.client.resource(apiServices);
  await client.create(apiService('v7', { caBundle: btoa(servingCert) }));
  expect((await available('v7', 'True')).reason).toBe('Passed');
  await client.delete(`v7.${group}`);
});
