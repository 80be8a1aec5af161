import { once } from 'node:events';
import { createServer, request, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { Duplex, type Writable } from 'node:stream';
import {
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  nodes,
  pods,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { SpdyConnection, type SpdyStream } from '@wherry/streaming';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import * as ws from 'ws';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { AuditLog } from '../testing/audit-log.ts';
import { pod, refusal } from '../testing/objects.ts';
import { patching, WebhookServer } from '../testing/webhook-server.ts';

let cluster: TestApiserver;
let audit: AuditLog;
let kubelet: Server;
let asked: string[] = [];
let answer: { status: number; body: string } = { status: 200, body: '' };
let openStreams = 0;
/** SPDY connections that the kubelet has accepted. They return their input in upper case, and then a status. */
let upgraded: SpdyConnection[] = [];

beforeAll(async () => {
  const resources = ['pods/exec', 'pods/log'];
  audit = await AuditLog.open({ rules: [{ level: 'RequestResponse', resources: [{ resources }] }] });
  cluster = await startTestApiserver({ auditor: audit.auditor });
  kubelet = createServer({ ...cluster.serving, ca: cluster.config.ca!, requestCert: true }, (request, response) => {
    asked.push(request.url ?? '');
    response.writeHead(answer.status, { 'content-type': 'text/plain' });
    response.write(answer.body);
    if (!request.url?.includes('follow=true')) {
      response.end();
      return;
    }
    openStreams++;
    response.on('close', () => openStreams--);
  });
  kubelet.on('upgrade', (request, socket, head: Buffer) => {
    asked.push(request.url ?? '');
    if (answer.status !== 200) {
      socket.end(`HTTP/1.1 ${answer.status} No\r\nContent-Length: ${answer.body.length}\r\n\r\n${answer.body}`);
      return;
    }
    socket.on('error', () => socket.destroy());
    socket.write(
      'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: v4.channel.k8s.io\r\n\r\n',
    );
    if (head.length > 0) socket.unshift(head);
    upgraded.push(echo(socket));
  });
  await new Promise<void>((resolve) => {
    kubelet.listen(0, '127.0.0.1', resolve);
  });
  const { port } = kubelet.address() as AddressInfo;
  await cluster.client.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  await cluster.client.request({
    method: 'PATCH',
    path: '/api/v1/nodes/n1/status',
    contentType: 'application/merge-patch+json',
    body: {
      status: {
        addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
        daemonEndpoints: { kubeletEndpoint: { Port: port } },
      },
    },
  });
  await cluster.client.resource(pods).create(pod('p', { nodeName: 'n1' }));
  await cluster.client.resource(pods).create(pod('waiting'));
  await cluster.client.resource(pods).create(
    pod('two', {
      nodeName: 'n1',
      containers: [
        { name: 'a', image: 'x' },
        { name: 'b', image: 'x' },
      ],
    }),
  );
});
beforeEach(() => {
  asked = [];
  upgraded = [];
  answer = { status: 200, body: 'hello\n' };
});
afterAll(async () => {
  await cluster.close();
  await audit[Symbol.asyncDispose]();
  kubelet.closeAllConnections();
  kubelet.close();
});

const logs = (name: string, query: Record<string, string> = {}) =>
  cluster.client.request<string>({ method: 'GET', path: `/api/v1/namespaces/default/pods/${name}/log`, query });

test('logs come from the kubelet of the pod, with the requested options', async () => {
  expect(
    await logs('p', { tailLines: '5', timestamps: 'true', sinceSeconds: '60', previous: 'true', limitBytes: '9' }),
  ).toBe('hello\n');
  expect(asked).toEqual([
    '/containerLogs/default/p/app?previous=true&timestamps=true&tailLines=5&limitBytes=9&sinceSeconds=60',
  ]);
});

test('boolean options can be written in any case, as the Python client does', async () => {
  await logs('p', { follow: 'False', previous: 'False', timestamps: 'True', sinceTime: '2026-01-01T00:00:00Z' });
  const query = { command: 'ls', stdin: 'True', stdout: 'True', stderr: 'False', tty: 'True' };
  (await cluster.client.webSocket('/api/v1/namespaces/default/pods/p/exec', query, ['v5.channel.k8s.io'])).close();
  expect(asked).toEqual([
    '/containerLogs/default/p/app?timestamps=true&sinceTime=2026-01-01T00%3A00%3A00Z',
    '/exec/default/p/app?input=1&output=1&tty=1&command=ls',
  ]);
});

test('exec and attach reach the selected container', async () => {
  const connect = async (verb: string, query: Record<string, string>): Promise<void> =>
    (
      await cluster.client.webSocket(`/api/v1/namespaces/default/pods/two/${verb}`, query, ['v5.channel.k8s.io'])
    ).close();
  await connect('exec', { container: 'a', command: 'ls', stderr: 'true' });
  await connect('attach', { container: 'b', stdin: '1', stdout: '1', stderr: '1', tty: '1' });
  expect(asked).toEqual([
    '/exec/default/two/a?error=1&command=ls',
    '/attach/default/two/b?input=1&output=1&error=1&tty=1',
  ]);
});

test('the ports of port-forward are passed to the kubelet', async () => {
  answer = { status: 400, body: 'no such port' };
  await refusal(cluster.client.webSocket('/api/v1/namespaces/default/pods/p/portforward', { ports: '80,81' }, []));
  expect(asked).toEqual(['/portForward/default/p?port=80%2C81']);
});

test('insecureSkipTLSVerifyBackend reads the log of a kubelet whose certificate is not valid', async () => {
  // The certificate of the kubelet is valid only for 127.0.0.1.
  const stranger = createServer(cluster.serving, (_request, response) => response.end('unverified'));
  await once(stranger.listen(0, '127.0.0.2'), 'listening');
  onTestFinished(() => {
    stranger.closeAllConnections();
    stranger.close();
  });
  const status = {
    addresses: [{ type: 'InternalIP', address: '127.0.0.2' }],
    daemonEndpoints: { kubeletEndpoint: { Port: (stranger.address() as AddressInfo).port } },
  };
  await cluster.client.resource(nodes).create({ metadata: { name: 'n2' }, spec: {}, status });
  await cluster.client.resource(pods).create(pod('far', { nodeName: 'n2' }));
  expect((await refusal(logs('far'))).message).toContain('certificate');
  expect(await logs('far', { insecureSkipTLSVerifyBackend: 'true' })).toBe('unverified');
});

test('the container must be named if there are several, and must exist', async () => {
  expect((await refusal(logs('two'))).message).toBe(
    'a container name must be specified for pod two, choose one of: [a b]',
  );
  expect((await refusal(logs('p', { container: 'nope' }))).message).toBe('container nope is not valid for pod p');
  expect(await logs('two', { container: 'b' })).toBe('hello\n');
  expect((await refusal(logs('absent'))).code).toBe(404);
});

test('a pod without a node has an empty log', async () => {
  const { status, body } = await cluster.client.raw({
    method: 'GET',
    path: '/api/v1/namespaces/default/pods/waiting/log',
  });
  expect([status, body.length]).toEqual([204, 0]);
});

test('invalid log options are rejected without a request to the kubelet', async () => {
  expect((await refusal(logs('p', { tailLines: '-1' }))).message).toContain(
    'tailLines: Invalid value: -1: must be greater than or equal to 0',
  );
  expect((await refusal(logs('p', { sinceSeconds: '1', sinceTime: '2026-01-01T00:00:00Z' }))).code).toBe(422);
  expect(asked).toEqual([]);
});

test('stdout or stderr can be read alone, but not with tailLines', async () => {
  expect(await logs('p', { stream: 'Stderr', insecureSkipTLSVerifyBackend: 'true' })).toBe('hello\n');
  expect(asked).toEqual(['/containerLogs/default/p/app?stream=Stderr']);
  expect((await refusal(logs('p', { stream: 'Stdout', tailLines: '1' }))).message).toContain(
    '`tailLines` and specific `stream` are mutually exclusive for now',
  );
  expect((await refusal(logs('p', { stream: 'Both' }))).message).toContain(
    'stream: Unsupported value: "Both": supported values: "All", "Stderr", "Stdout"',
  );
});

test('a log can be read over a WebSocket, as bytes or as base64', async () => {
  const path = '/api/v1/namespaces/default/pods/p/log';
  const read = async (...offered: string[]): Promise<string[]> => {
    const socket = await cluster.client.webSocket(path, { tailLines: '5' }, offered);
    expect(socket.protocol).toBe(offered.at(-1) ?? '');
    const messages: string[] = [];
    socket.on('message', (data: Buffer) => messages.push(data.toString()));
    await once(socket, 'close');
    return messages;
  };
  expect(await read('binary.k8s.io')).toEqual(['', 'hello\n']);
  expect(await read('nonsense', 'base64.binary.k8s.io')).toEqual(['', Buffer.from('hello\n').toString('base64')]);
  expect(asked).toEqual(Array(2).fill('/containerLogs/default/p/app?tailLines=5'));
  const refused = await refusal(cluster.client.webSocket(path, {}, ['nonsense']));
  expect(refused.message).toContain('none of the WebSocket protocols nonsense is served');
  expect((await refusal(cluster.client.webSocket(path, { tailLines: '-1' }, ['binary.k8s.io']))).code).toBe(422);
  answer = { status: 200, body: 'a long log\n'.repeat(200_000) };
  const messages = await read('binary.k8s.io');
  expect(messages.join('')).toBe(answer.body);
  expect(Math.max(...messages.map(({ length }) => length))).toBeLessThanOrEqual(32_768);
});

test('errors of the kubelet reach the client', async () => {
  answer = { status: 400, body: 'container "app" in pod "p" is waiting to start: ContainerCreating' };
  const error = await refusal(logs('p'));
  expect(error.status).toMatchObject({ code: 400, reason: 'BadRequest', message: answer.body });
});

test('a followed log arrives while it is written, and the kubelet’s stream ends when the client disconnects', async () => {
  const end = new AbortController();
  const { body } = await cluster.client.stream({
    method: 'GET',
    path: '/api/v1/namespaces/default/pods/p/log',
    query: { follow: 'true' },
    signal: end.signal,
  });
  for await (const chunk of body as AsyncIterable<Buffer>) {
    expect(chunk.toString()).toBe('hello\n');
    break;
  }
  end.abort();
  await eventually(() => openStreams === 0);
});

function echo(transport: Duplex): SpdyConnection {
  const streams = new Map<string, SpdyStream>();
  const connection = new SpdyConnection('server', transport, (stream) => {
    stream.on('error', () => undefined);
    streams.set(stream.headers['streamtype'] ?? '', stream);
    const [error, stdin, stdout] = ['error', 'stdin', 'stdout'].map((type) => streams.get(type));
    if (!error || !stdin || !stdout) return;
    stdin.on('data', (data: Buffer) => stdout.write(data.toString().toUpperCase()));
    stdin.once('end', () => {
      stdout.end('.');
      error.end(JSON.stringify({ kind: 'Status', status: 'Success' }));
    });
  });
  return connection;
}

const exec = (query: Record<string, string | string[]>, client = cluster.client, protocol = 'v5.channel.k8s.io') =>
  client.webSocket('/api/v1/namespaces/default/pods/p/exec', query, [protocol]);

test('exec over a WebSocket is translated to SPDY for the kubelet', async () => {
  const socket = await exec({ command: ['echo', 'a b'], stdin: 'true', stdout: 'true' });
  expect(socket.protocol).toBe('v5.channel.k8s.io');
  const said = ['', '', '', ''];
  socket.on('message', (data: Buffer) => (said[data[0]!] += data.toString('utf8', 1)));
  socket.send(Buffer.from('\0typed '));
  socket.send(Buffer.from('\0more'));
  socket.send(Buffer.from([255, 0]));
  await once(socket, 'close');
  expect(said).toEqual(['', 'TYPED MORE.', '', '{"kind":"Status","status":"Success"}']);
  const url = new URL(asked[0]!, 'https://kubelet');
  expect(url.pathname).toBe('/exec/default/p/app');
  expect(url.searchParams.getAll('command')).toEqual(['echo', 'a b']);
  expect(url.searchParams.get('input')).toBe('1');
});

test('policies and webhooks can change the options of a connection', async () => {
  const { client } = cluster;
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CONNECT'], resources: ['pods/exec'] }];
  const expression = '[JSONPatch{op: "add", path: "/command/0", value: "audited"}]';
  await client.resource(mutatingAdmissionPolicies).create({
    metadata: { name: 'audited' },
    spec: {
      matchConstraints: { resourceRules: rules },
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
      reinvocationPolicy: 'Never',
    },
  });
  const binding = { metadata: { name: 'audited' }, spec: { policyName: 'audited' } };
  await client.resource(mutatingAdmissionPolicyBindings).create(binding);
  const server = new WebhookServer(cluster.serving);
  await server.listen();
  const url = server.on('/options', () => patching({ op: 'replace', path: '/container', value: 'a' }));
  const clientConfig = { url, caBundle: Buffer.from(cluster.config.ca ?? '').toString('base64') };
  const webhook = { clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] };
  await client
    .resource(mutatingWebhookConfigurations)
    .create({ metadata: { name: 'options' }, webhooks: [{ name: 'a.example.com', ...webhook }] });
  const connect = () => {
    const query = { command: ['id'], container: 'b', stdout: 'true' };
    return client.webSocket('/api/v1/namespaces/default/pods/two/exec', query, ['v5.channel.k8s.io']);
  };
  try {
    (await connect()).close();
    const seen = new URL(asked[0]!, 'https://kubelet');
    expect(seen.pathname).toBe('/exec/default/two/a');
    expect(seen.searchParams.getAll('command')).toEqual(['audited', 'id']);
    server.on('/options', () => patching({ op: 'replace', path: '/command', value: 'id' }));
    expect((await refusal(connect())).message).toContain('PodExecOptions');
  } finally {
    await client.resource(mutatingAdmissionPolicyBindings).delete('audited');
    await client.resource(mutatingAdmissionPolicies).delete('audited');
    await client.resource(mutatingWebhookConfigurations).delete('options');
    server.close();
  }
});

test('exec and log requests have audit events at their start and end, without the transferred data', async () => {
  // The last events of earlier tests may still come.
  const earlier = new Set((await audit.events()).map(({ auditID }) => auditID));
  const socket = await exec({ command: 'secret', stdin: 'true', stdout: 'true' });
  await once(socket, 'message');
  const events = async () => (await audit.events()).filter(({ auditID }) => !earlier.has(auditID));
  expect((await events()).map(({ stage }) => stage)).toEqual(['RequestReceived', 'ResponseStarted']);
  socket.terminate();
  await eventually(async () => expect(await events()).toHaveLength(3));
  answer = { status: 200, body: 'top secret' };
  await logs('p');
  await eventually(async () => expect(await events()).toHaveLength(6));
  const found = await events();
  expect(found[2]).toMatchObject({ stage: 'ResponseComplete', responseStatus: { code: 101 } });
  expect(found[5]).toMatchObject({ stage: 'ResponseComplete', responseStatus: { code: 200 } });
  for (const event of found) expect(event).not.toHaveProperty('responseObject');
});

test('a command ends if the client or the kubelet disconnects', async () => {
  const first = await exec({ command: 'x', stdin: 'true', stdout: 'true' });
  await once(first, 'message');
  first.terminate();
  await eventually(() => upgraded[0]!.closed);
  const second = await exec({ command: 'x', stdin: 'true', stdout: 'true' });
  await once(second, 'message');
  const closed = once(second, 'close');
  let status = '';
  second.on('message', (data: Buffer) => (status += data.toString('utf8', 1)));
  upgraded[1]!.destroy();
  await closed;
  expect(JSON.parse(status)).toMatchObject({
    status: 'Failure',
    message: 'Internal error occurred: the connection to the kubelet ended before the command',
  });
});

test('a failed connection to the kubelet has the message after which clients try again', async () => {
  kubelet.once('connection', (socket: Duplex) => socket.destroy());
  const error = await refusal(exec({ command: 'x', stdout: 'true' }));
  expect(error.code).toBe(500);
  expect(error.message).toMatch(/^error dialing backend: /);
});

test('if the kubelet rejects an upgrade, the client receives the kubelet’s error', async () => {
  answer = { status: 404, body: 'no such container' };
  const error = await refusal(exec({ command: 'x', stdout: 'true' }));
  expect(error.status).toMatchObject({ code: 404, message: 'no such container' });
});

test('exec needs the permission, a command and a stream', async () => {
  const reader = new RestClient(await cluster.configFor('system:kube-scheduler'));
  const error = await refusal(exec({ command: 'x', stdout: 'true' }, reader));
  reader.close();
  expect(error.message).toContain('User "system:kube-scheduler" cannot get resource "pods/exec"');
  expect((await refusal(exec({ stdout: 'true' }))).message).toBe('you must specify a command for exec');
  expect((await refusal(exec({ command: 'x' }))).message).toBe(
    'you must specify at least one of stdin, stdout, stderr',
  );
  expect(asked).toEqual([]);
});

test('exec without an upgrade is rejected', async () => {
  const error = await refusal(
    cluster.client.request({ method: 'POST', path: '/api/v1/namespaces/default/pods/p/exec' }),
  );
  expect(error.status).toMatchObject({ code: 400, message: 'Upgrade request required' });
});

test('exec in a pod without a node is rejected', async () => {
  const waiting = cluster.client.webSocket(
    '/api/v1/namespaces/default/pods/waiting/exec',
    { command: 'x', stdout: 'true' },
    ['v5.channel.k8s.io'],
  );
  expect((await refusal(waiting)).message).toBe('pod waiting does not have a host assigned');
});

/** Sends an upgrade and returns the raw connection, which WebSocket libraries would not do. */
function rawUpgrade(path: string, headers: Record<string, string>, method = 'POST') {
  const { ca, cert, key } = cluster.config;
  const sent = request({
    host: '127.0.0.1',
    port: cluster.server.port,
    method,
    path,
    headers: { connection: 'Upgrade', ...headers },
    ca: ca!,
    cert: cert!,
    key: key!,
    agent: false,
  });
  const { promise, resolve, reject } = Promise.withResolvers<{
    status: number;
    body: string;
    socket?: Duplex;
    protocol?: unknown;
  }>();
  sent.on('upgrade', (reply, socket) => {
    const protocol = reply.headers['sec-websocket-protocol'];
    resolve({ status: reply.statusCode ?? 0, body: '', socket, protocol });
  });
  sent.on('response', (reply) => {
    let body = '';
    reply.on('data', (chunk: Buffer) => {
      body += chunk.toString();
    });
    reply.on('end', () => resolve({ status: reply.statusCode ?? 0, body }));
  });
  sent.on('error', reject);
  sent.end();
  return promise;
}

const execPath = '/api/v1/namespaces/default/pods/p/exec?command=x&stdin=true&stdout=true';

test('exec over SPDY is forwarded unchanged', async () => {
  const { status, socket } = await rawUpgrade(execPath, {
    upgrade: 'SPDY/3.1',
    'x-stream-protocol-version': 'v4.channel.k8s.io',
  });
  expect(status).toBe(101);
  const client = new SpdyConnection('client', socket!);
  const [error, stdin, stdout] = await Promise.all(
    ['error', 'stdin', 'stdout'].map((streamtype) => client.open({ streamtype })),
  );
  stdin!.end('typed');
  let said = '';
  for await (const chunk of stdout as AsyncIterable<Buffer>) said += chunk.toString();
  expect(said).toBe('TYPED.');
  error!.destroy();
  client.destroy();
});

test('port-forward over a WebSocket is a tunnel for SPDY', async () => {
  const { status, socket, protocol } = await rawUpgrade(
    '/api/v1/namespaces/default/pods/p/portforward',
    {
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
      'sec-websocket-protocol': 'SPDY/3.1+portforward.k8s.io',
    },
    'GET',
  );
  expect([status, protocol]).toEqual([101, 'SPDY/3.1+portforward.k8s.io']);
  const spdy = new SpdyConnection('client', frames(socket!));
  const [stdin, stdout] = await Promise.all(
    ['stdin', 'stdout', 'error'].map((streamtype) => spdy.open({ streamtype })),
  );
  stdin!.end('x'.repeat(100_000));
  let said = '';
  for await (const chunk of stdout as AsyncIterable<Buffer>) said += chunk.toString();
  expect(said).toBe(`${'X'.repeat(100_000)}.`);
  expect(asked).toEqual(['/portForward/default/p']);
  spdy.destroy();
});

/** Wraps a connection after its WebSocket handshake. ws itself cannot request a protocol with a slash in its name. */
function frames(socket: Duplex): Duplex {
  const { Receiver, Sender } = ws as unknown as {
    Receiver: new (options: object) => Writable;
    Sender: new (socket: Duplex) => { send(data: Buffer, options: object, sent: () => void): void };
  };
  const receiver = new Receiver({ isServer: false });
  const sender = new Sender(socket);
  const transport = new Duplex({
    read: () => undefined,
    write: (data: Buffer, _encoding, done) =>
      sender.send(data, { binary: true, mask: true, fin: true, compress: false }, () => done()),
  });
  receiver.on('message', (data: Buffer) => transport.push(data));
  socket.on('error', () => undefined).pipe(receiver);
  return transport;
}

test('upgrades to other protocols are rejected', async () => {
  const { status, body } = await rawUpgrade(execPath, { upgrade: 'TLS/1.0' });
  expect([status, (JSON.parse(body) as { message: string }).message]).toEqual([
    400,
    'unable to upgrade: upgrades to "TLS/1.0" are not served',
  ]);
});

test('the Upgrade header is ignored for other paths', async () => {
  const { status, body } = await rawUpgrade('/api/v1/nodes/n1', { upgrade: 'websocket' }, 'GET');
  expect([status, (JSON.parse(body) as { kind: string }).kind]).toEqual([200, 'Node']);
});
