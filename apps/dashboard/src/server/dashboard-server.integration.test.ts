import { once } from 'node:events';
import { get, request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { configMaps, serviceAccounts } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { openPage } from '../page/open-page.ts';
import { AddressToken } from './address-token.ts';
import { LoginSessions } from './login-sessions.ts';
import { serveDashboard, type DashboardServer } from './serve-dashboard.ts';

let cluster: TestApiserver;
let client: RestClient;
let dashboard: DashboardServer;
let access: AddressToken;
let session: Session;

beforeAll(async () => {
  cluster = await startTestApiserver();
  client = new RestClient(cluster.config);
  access = new AddressToken();
  const page = await openPage();
  dashboard = await serveDashboard({ host: '127.0.0.1', port: 0, access, client, page });
  session = sessionOf(await open(address()));
  await client
    .resource(configMaps)
    .create({ metadata: { name: 'note', namespace: 'default' }, data: { word: 'hello' } });
});

afterAll(async () => {
  await dashboard[Symbol.asyncDispose]();
  client.close();
  await cluster.close();
});

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

async function open(url: string, headers: Record<string, string> = {}, method = 'GET', body?: string): Promise<Answer> {
  const request = httpRequest(url, { method, headers, agent: false }).end(body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
}

/** The headers of the page's requests. */
type Session = Record<'cookie' | 'x-wherry-session-key', string>;

function sessionOf({ headers, body }: Answer): Session {
  const cookie = headers['set-cookie']?.[0]?.split(';')[0] ?? '';
  return { cookie, 'x-wherry-session-key': /data-session-key="(.*?)"/.exec(body)?.[1] ?? '' };
}

async function statusOfSocket(url: string, headers: Record<string, string>, ...protocols: string[]): Promise<number> {
  const socket = new WebSocket(url, ['stream.wherry.io', ...protocols], { headers });
  socket.once('open', () => socket.terminate());
  const [response] = await Promise.race([
    once(socket, 'upgrade'),
    once(socket, 'unexpected-response').then(([, refusal]) => [refusal.destroy()]),
  ]);
  return response.statusCode;
}

const address = (): string => access.address(dashboard.url);
const inCluster = (path: string): string => `${dashboard.url}/cluster${path}`;
const note = '/api/v1/namespaces/default/configmaps/note';
const rehearsal = '/rehearsal?node=node-0';

describe('access', () => {
  test('the token of the address becomes a cookie that scripts and other sites cannot use', async () => {
    const { status, headers, body } = await open(address());
    expect(status).toBe(200);
    expect(body).toContain('<!doctype html>');
    expect(headers['set-cookie']).toEqual([
      expect.stringMatching(/^wherry-dashboard-\w+=[\w-]{43}; Path=\/; HttpOnly; SameSite=Strict$/),
    ]);
    expect(headers['referrer-policy']).toBe('same-origin');
  });

  test.for([
    ['without a token', '/'],
    ['with a wrong token', `/?token=${'A'.repeat(43)}`],
    ['for the cluster', `/cluster${note}`],
  ])('a request %s is refused', async ([, path]) => {
    const { status, headers, body } = await open(dashboard.url + path);
    expect(status).toBe(401);
    expect(body).toContain('dashboard');
    expect(headers['set-cookie']).toBeUndefined();
  });

  test('an address works once, and the next one opens the page again', async () => {
    const first = address();
    await open(first, {}, 'HEAD');
    expect((await open(first)).status).toBe(200);
    const again = await open(first);
    expect(again.status).toBe(401);
    expect(sessionOf(again)).toEqual({ cookie: '', 'x-wherry-session-key': '' });
    expect((await open(inCluster(note), sessionOf(await open(address())))).status).toBe(200);
  });

  test('neither the cookie nor the key opens anything alone', async () => {
    const { cookie, 'x-wherry-session-key': key } = session;
    for (const half of [{ cookie }, { 'x-wherry-session-key': key }, { ...session, 'x-wherry-session-key': 'wrong' }]) {
      for (const path of [note, '/apiservers', rehearsal]) expect((await open(inCluster(path), half)).status).toBe(401);
      expect(await statusOfSocket(inCluster(note), half)).toBe(401);
    }
    expect((await open(dashboard.url, { cookie })).body).not.toContain(key);
    expect(await statusOfSocket(inCluster(note), { cookie }, `session-key.wherry.io.${key}`)).toBe(101);
  });

  test.for(['/%63luster', '/clus%74er', 'http://127.0.0.1/cluster'])(
    'another spelling of the path is checked too: %s',
    async (prefix) => {
      const { port } = new URL(dashboard.url);
      for (const rest of ['/apiservers', note, rehearsal]) {
        const statusWith = async (headers: Record<string, string>): Promise<unknown> => {
          const [response] = await once(
            get({ host: '127.0.0.1', port, path: prefix + rest, headers, agent: false }),
            'response',
          );
          return response.resume().statusCode;
        };
        expect([await statusWith({}), await statusWith(session)]).toEqual([401, 404]);
      }
    },
  );

  test('the key of a WebSocket is not forwarded', async () => {
    const upgrade = vi.spyOn(client, 'upgrade');
    const protocols = ['v5.channel.k8s.io', `session-key.wherry.io.${session['x-wherry-session-key']}`];
    const socket = new WebSocket(inCluster('/api/v1/namespaces/default/pods/none/exec'), protocols, {
      headers: session,
    });
    const [, response] = await once(socket, 'unexpected-response');
    response.destroy();
    expect(upgrade.mock.lastCall?.[2]).toMatchObject({ headers: { 'sec-websocket-protocol': protocols[0] } });
    upgrade.mockRestore();
  });

  test('the token gives no access to the cluster without its exchange', async () => {
    const token = new URL(address()).search;
    expect((await open(inCluster(note) + token)).status).toBe(401);
  });
});

describe('requests of other web sites', () => {
  test.for([
    ['under a name that was pointed to this host', { host: 'attacker.example' }],
    ['from another site', { origin: 'http://attacker.example' }],
    ['from another port of this host', { origin: 'http://127.0.0.1:1' }],
    ['from a sandboxed frame', { origin: 'null' }],
    ['that a browser marks as cross-site', { 'sec-fetch-site': 'cross-site' }],
    ['that a browser marks as same-site', { 'sec-fetch-site': 'same-site' }],
    ['that show a response as a page', { 'sec-fetch-site': 'same-origin', 'sec-fetch-dest': 'document' }],
    ['that run a response as a script', { 'sec-fetch-site': 'same-origin', 'sec-fetch-dest': 'script' }],
  ] as const)('%s are refused, even with the cookie', async ([, headers]) => {
    expect((await open(inCluster(note), { ...session, ...headers })).status).toBe(403);
    expect((await open(inCluster(note), { ...session, ...headers }, 'DELETE')).status).toBe(403);
    const socket = new WebSocket(inCluster(`${note}?watch=true`), 'stream.wherry.io', {
      headers: { ...session, ...headers },
    });
    const [, response] = (await once(socket, 'unexpected-response')) as [unknown, IncomingMessage];
    expect(response.statusCode).toBe(403);
    response.destroy();
  });

  test('a link on another site opens the page', async () => {
    const navigation = { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' };
    expect((await open(address(), navigation)).status).toBe(200);
  });

  test('WebSockets need the cookie', async () => {
    const socket = new WebSocket(inCluster(note), 'stream.wherry.io');
    const [, response] = (await once(socket, 'unexpected-response')) as [unknown, IncomingMessage];
    expect(response.statusCode).toBe(401);
    response.destroy();
  });
});

describe('the document', () => {
  test('allows only its own scripts and styles', async () => {
    const { headers, body } = await open(`${dashboard.url}/objects/core/v1/pods`, session);
    const policy = headers['content-security-policy'] as string;
    expect(policy).toContain("default-src 'none'");
    expect(policy).toMatch(/script-src 'self' 'sha256-[\w+/]{43}=';/);
    expect(policy).not.toContain('unsafe');
    const nonce = /style-src 'self' 'nonce-([^']+)'/.exec(policy)?.[1];
    expect(body).toContain(`nonce="${nonce}"`);
    expect((await open(dashboard.url, session)).headers['content-security-policy']).not.toContain(nonce);
  });

  test('its modules are served without types, and unchanged ones only once', async () => {
    const { status, headers, body } = await open(`${dashboard.url}/page/main.ts`, session);
    expect(status).toBe(200);
    expect(headers['content-type']).toContain('text/javascript');
    expect(body).not.toContain('as HTMLElement');
    const again = await open(`${dashboard.url}/page/main.ts`, { ...session, 'if-none-match': headers.etag as string });
    expect(again.status).toBe(304);
  });

  test('all libraries of the import map exist', async () => {
    const { body } = await open(dashboard.url, session);
    const map = JSON.parse(/<script type="importmap">(.*)<\/script>/.exec(body)?.[1] ?? '') as { imports: object };
    for (const path of Object.values(map.imports) as string[])
      expect((await open(dashboard.url + path, session)).status, path).toBe(200);
  });

  test.for([
    '/page/../src/main.ts',
    '/page/%2e%2e/src/main.ts',
    '/page/..%2fsrc/main.ts',
    '/page/tsconfig.json',
    '/libraries/fastify/fastify.js',
  ])('other files are not served: %s', async (path) => {
    // Written as it is: URL would resolve the dots.
    const { host, port } = { host: '127.0.0.1', port: new URL(dashboard.url).port };
    const [response] = (await once(get({ host, port, path, headers: session, agent: false }), 'response')) as [
      IncomingMessage,
    ];
    expect(await text(response)).not.toContain('runDaemon');
    if (response.statusCode !== 404) expect(response.headers['content-type']).toContain('text/html');
  });
});

describe('the cluster', () => {
  test('is read and changed with the rights of the kubeconfig', async () => {
    const { status, headers, body } = await open(inCluster(note), session);
    expect(status).toBe(200);
    expect(JSON.parse(body)).toMatchObject({ kind: 'ConfigMap', data: { word: 'hello' } });
    expect(headers['content-security-policy']).toContain('sandbox');
    const patch = { ...session, 'content-type': 'application/merge-patch+json' };
    const changed = await open(inCluster(note), patch, 'PATCH', JSON.stringify({ data: { second: 'bye' } }));
    expect(JSON.parse(changed.body)).toMatchObject({ data: { word: 'hello', second: 'bye' } });
  });

  test('gets no credentials from the browser', async () => {
    const headers = { ...session, authorization: 'Bearer other', 'impersonate-user': 'nobody' };
    const { body } = await open(
      inCluster('/apis/authentication.k8s.io/v1/selfsubjectreviews'),
      { ...headers, 'content-type': 'application/json' },
      'POST',
      '{"kind":"SelfSubjectReview","apiVersion":"authentication.k8s.io/v1"}',
    );
    expect(JSON.parse(body)).toMatchObject({ status: { userInfo: { username: 'kubernetes-admin' } } });
  });

  test('sends its errors unchanged', async () => {
    const { status, body } = await open(inCluster('/api/v1/namespaces/default/configmaps/none'), session);
    expect(status).toBe(404);
    expect(JSON.parse(body)).toMatchObject({ kind: 'Status', reason: 'NotFound' });
  });

  test('sends a watch over a WebSocket, as objects or as rows', async () => {
    for (const [protocol, kind] of [
      ['stream.wherry.io', 'ConfigMap'],
      ['table.stream.wherry.io', 'Table'],
    ] as const) {
      const path = '/api/v1/namespaces/default/configmaps?watch=true&fieldSelector=metadata.name=note';
      const socket = new WebSocket(inCluster(path), protocol, { headers: session });
      const messages: string[] = [];
      await new Promise<void>((resolve) => {
        socket.on('message', (data: Buffer) => {
          messages.push(data.toString());
          if (messages.length === 2) resolve();
        });
      });
      expect(JSON.parse(messages[0] as string)).toEqual({ status: 200 });
      expect(JSON.parse(messages[1] as string)).toMatchObject({ type: 'ADDED', object: { kind } });
      socket.terminate();
    }
  });

  test('that does not respond is named in the answer, and the server still stops at once', async () => {
    // An apiserver that ends every connection.
    const broken = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(broken, 'listening');
    const brokenUrl = `https://127.0.0.1:${(broken.address() as AddressInfo).port}`;
    const down = new RestClient({ servers: [brokenUrl] });
    const access = new AddressToken();
    const page = await openPage();
    const server = await serveDashboard({ host: '127.0.0.1', port: 0, access, client: down, page });
    const session = sessionOf(await open(access.address(server.url)));
    const { status, body } = await open(`${server.url}/cluster/api/v1/pods`, session);
    expect(status).toBe(502);
    expect(body).toContain(brokenUrl);
    const socket = new WebSocket(`${server.url}/cluster/api/v1/pods`, 'stream.wherry.io', {
      headers: session,
    });
    const [message] = (await once(socket, 'message')) as [Buffer];
    expect(JSON.parse(message.toString())).toEqual({ error: expect.stringContaining(brokenUrl) });
    await server[Symbol.asyncDispose]();
    down.close();
    broken.close();
  });

  test('an error of a stream has the status and the message of the apiserver', async () => {
    const socket = new WebSocket(inCluster('/api/v1/nonsense?watch=true'), 'stream.wherry.io', { headers: session });
    const messages: string[] = [];
    socket.on('message', (data: Buffer) => messages.push(data.toString()));
    await once(socket, 'close');
    expect(JSON.parse(messages[0] as string)).toEqual({ status: 404 });
    expect(JSON.parse(messages.slice(1).join(''))).toMatchObject({ kind: 'Status', code: 404 });
  });
});

describe('a rehearsal', () => {
  test.for([{ origin: 'http://other.example' }, { host: 'other.example' }, { 'sec-fetch-dest': 'document' }])(
    'is refused with the header %o',
    async (header) => {
      expect((await open(inCluster(rehearsal), Object.assign({}, session, header))).status).toBe(403);
    },
  );

  test('needs a node', async () => {
    expect((await open(inCluster('/rehearsal'), session)).status).toBe(400);
  });

  test('runs alone, until its request closes or it fails', async () => {
    const reading = Promise.withResolvers<AbortSignal>();
    const raw = vi.spyOn(client, 'raw').mockRejectedValue(new Error('the cluster is away'));
    onTestFinished(() => raw.mockRestore());
    raw.mockImplementationOnce(async ({ signal }) => {
      reading.resolve(signal!);
      await once(signal!, 'abort');
      throw signal!.reason;
    });
    const first = get(inCluster(rehearsal), { headers: session, agent: false });
    const signal = await reading.promise;
    expect((await open(inCluster(rehearsal), session)).status).toBe(429);
    first.destroy();
    await Promise.all([once(first, 'error'), once(signal, 'abort')]);
    const failure = { status: 500, body: 'the cluster is away\n' };
    expect(await open(inCluster(rehearsal), session)).toMatchObject(failure);
    expect(await open(inCluster(rehearsal), session)).toMatchObject(failure);
  });
});

describe('with a login', () => {
  let server: DashboardServer;
  let anonymous: RestClient;

  beforeAll(async () => {
    anonymous = new RestClient({ servers: cluster.config.servers, ca: cluster.config.ca });
    server = await serveDashboard({
      host: '127.0.0.1',
      port: 0,
      access: new LoginSessions(anonymous),
      client: anonymous,
      page: await openPage(),
    });
  });
  afterAll(async () => {
    await server[Symbol.asyncDispose]();
    anonymous.close();
  });

  const logIn = (token: string, headers: Record<string, string> = {}): Promise<Answer> =>
    open(
      `${server.url}/login`,
      { 'content-type': 'application/x-www-form-urlencoded', ...headers },
      'POST',
      `token=${token}`,
    );

  test('a user acts with the token that was entered, until the logout', async () => {
    await client.resource(serviceAccounts).create({ metadata: { name: 'reader', namespace: 'default' } });
    const { status } = await client.request<{ status: { token: string } }>({
      method: 'POST',
      path: '/api/v1/namespaces/default/serviceaccounts/reader/token',
      body: { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} },
    });
    const answer = await logIn(status.token);
    expect(JSON.stringify(answer)).not.toContain(status.token);
    const session = sessionOf(answer);
    const { cookie, 'x-wherry-session-key': key } = session;
    // Another application on this host receives the cookie. It can neither use the session nor end it.
    const other = sessionOf(await logIn(status.token));
    for (const stolen of [{ cookie }, { ...other, cookie }])
      expect((await open(`${server.url}/cluster${note}`, stolen)).status).toBe(401);
    expect((await open(server.url, { cookie })).body).not.toContain(key);
    await open(`${server.url}/logout`, { cookie }, 'POST');
    const read = await open(`${server.url}/cluster${note}`, session);
    expect(JSON.parse(read.body)).toMatchObject({
      code: 403,
      message: expect.stringContaining('system:serviceaccount:default:reader'),
    });
    expect((await open(server.url, session)).body).toContain('data-access="login"');
    expect((await open(`${server.url}/cluster${rehearsal}`, session)).status).toBe(501);
    await open(
      `${server.url}/logout`,
      { cookie, 'content-type': 'application/x-www-form-urlencoded' },
      'POST',
      `key=${key}`,
    );
    expect((await open(`${server.url}/cluster${note}`, session)).status).toBe(401);
  });

  test('a token that the cluster does not know is refused', async () => {
    for (const token of ['wrong', 'a%0d%0ab', '']) {
      const { status, headers, body } = await logIn(token);
      expect(status).toBe(401);
      expect(headers['set-cookie']).toBeUndefined();
      expect(body).toContain('does not accept this token');
    }
  });

  test('another web site cannot log a user in or out', async () => {
    expect((await logIn('wrong', { origin: 'http://attacker.example' })).status).toBe(403);
    expect((await open(`${server.url}/logout`, { origin: 'null' }, 'POST')).status).toBe(403);
  });

  test('the form needs no script, and can be sent only to this server', async () => {
    const { headers, body } = await open(server.url);
    expect(body).toContain('<form method="post" action="/login">');
    expect(headers['content-security-policy']).toContain("form-action 'self'");
    expect(headers['content-security-policy']).not.toContain('script-src');
  });
});
