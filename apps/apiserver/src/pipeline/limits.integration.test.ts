import { once } from 'node:events';
import { connect as connect2, constants, type ClientHttp2Session } from 'node:http2';
import { connect } from 'node:tls';
import { configMaps } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, refusal } from '../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const maps = '/api/v1/namespaces/default/configmaps';
const post = (body: string, contentType = 'application/json') =>
  cluster.client.request({ method: 'POST', path: maps, body, contentType });

function tls() {
  const { ca, cert, key } = cluster.config;
  return { ca: ca!, cert: cert!, key: key! };
}

/** Sends text over a new connection, and returns everything received until the connection is closed. */
function raw(text: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port: cluster.server.port, ...tls(), ALPNProtocols: ['http/1.1'] });
    let answer = '';
    socket.on('data', (chunk: Buffer) => (answer += chunk.toString()));
    socket.on('close', () => resolve(answer));
    socket.on('error', () => undefined);
    socket.write(text);
  });
}

test.each([
  ['a malformed request line', 'what is this\r\n\r\n', '400 Bad Request'],
  ['an unknown method', 'CONJURE /api HTTP/1.1\r\nhost: x\r\n\r\n', '400 Bad Request'],
  ['a bad header', 'GET /api HTTP/1.1\r\nhost: x\r\nbad header\r\n\r\n', '400 Bad Request'],
  [
    'too large a header',
    `GET /api HTTP/1.1\r\nhost: x\r\nx: ${'y'.repeat(1_200_000)}\r\n\r\n`,
    '431 Request Header Fields Too Large',
  ],
])('%s gets a response in plain text, and the connection is closed', async (_what, text, status) => {
  const answer = await raw(text);
  expect(answer.slice(0, answer.indexOf('\r\n'))).toBe(`HTTP/1.1 ${status}`);
  expect(answer).toContain('text/plain');
  expect(answer.endsWith(`\r\n\r\n${status}`)).toBe(true);
});

test.each([
  [16_000, 403],
  [17_000, 431],
])('over HTTP/1.1, no header is dropped after %i groups: the status is %i', async (count, code) => {
  const headers = `${'impersonate-group: g\r\n'.repeat(count)}impersonate-user: guest\r\n`;
  const answer = await raw(`GET ${maps} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n${headers}\r\n`);
  expect(answer.slice(0, 12)).toBe(`HTTP/1.1 ${code}`);
});

test('over HTTP/2, a user can be impersonated with 16,000 groups', async ({ onTestFinished }) => {
  const session = connect2(`https://127.0.0.1:${cluster.server.port}`, { ...tls(), maxSendHeaderBlockLength: 2 ** 20 });
  onTestFinished(() => session.destroy());
  const groups = [...Array<string>(16_000).fill('g'), 'system:masters'];
  const stream = session.request({ ':path': maps, 'impersonate-user': 'guest', 'impersonate-group': groups });
  const [headers] = await once(stream, 'response');
  expect(headers[':status']).toBe(200);
});

test.each(['PROPFIND', 'TRACE', 'OPTIONS', 'SEARCH'])('the HTTP method %s is not allowed', async (method) => {
  const answer = await raw(`${method} /api/v1/pods HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n`);
  expect(answer).toMatch(/^HTTP\/1\.1 405 /);
  expect(answer).toContain('the server does not allow this method on the requested resource');
});

test.each([
  ['/metrics', 200],
  ['/%6detrics', 404],
  ['/metrics#', 404],
  ['/readyz/../livez', 404],
  ['/%61pi/v1/secrets', 404],
  ['/api/v1/%73ecrets', 200],
  ['https://x/metrics', 404],
  ['https://x/api/v1/secrets', 404],
  ['/version%', 400],
])('a request for %s only reaches the handler of the path that was authorized', async (path, status) => {
  const answer = await raw(`GET ${path} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n`);
  expect(answer.split(' ', 2)[1]).toBe(String(status));
});

function ask2(session: ClientHttp2Session, headers: Record<string, string>): Promise<number | undefined> {
  return new Promise((resolve) => {
    const stream = session.request({ ':path': '/readyz', ...headers });
    stream.on('response', (reply) => resolve(reply[':status']));
    stream.on('error', () => resolve(undefined));
    stream.on('close', () => resolve(undefined));
    stream.resume();
    stream.end();
  });
}

test('a client that keeps opening and resetting streams is disconnected (CVE-2023-44487)', async () => {
  const session = connect2(cluster.server.url, tls());
  const away = new Promise<number>((resolve) => session.on('goaway', resolve));
  session.on('error', () => undefined);
  await new Promise((resolve) => session.once('connect', resolve));
  let going = true;
  const gone = away.then((code) => {
    going = false;
    return code;
  });
  while (going && !session.destroyed) {
    const streams = Array.from({ length: 100 }, () => session.request({ ':path': '/api/v1/pods?watch=true' }));
    for (const stream of streams) stream.on('error', () => undefined);
    // The headers must be sent first. Otherwise, the stream would end without a frame.
    await new Promise((resolve) => session.ping(resolve));
    for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
  }
  expect(await gone).not.toBe(constants.NGHTTP2_NO_ERROR);
  expect(await cluster.client.request({ method: 'GET', path: '/readyz' })).toBe('ok');
});

test('over HTTP/2, unknown methods are not allowed and headers may be long', async () => {
  const session = connect2(cluster.server.url, tls());
  session.on('error', () => undefined);
  expect(await ask2(session, { ':path': '/api/v1/pods', ':method': 'CONJURE' })).toBe(405);
  expect(await ask2(session, { long: 'x'.repeat(30_000) })).toBe(200);
  session.close();
});

test.each([
  ['a health check', { ':path': '/readyz' }],
  ['the renewal of a Lease', { ':path': '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/n1' }],
])('%s does not wait behind hundreds of other requests', async (_what, urgent) => {
  const session = connect2(cluster.server.url, tls());
  session.on('error', () => undefined);
  await new Promise((resolve) => session.once('connect', resolve));
  const answered: string[] = [];
  const others = Array.from({ length: 900 }, () =>
    ask2(session, { ':path': '/api/v1/namespaces/default/configmaps' }).then(() => answered.push('other')),
  );
  await Promise.all([...others, ask2(session, urgent).then(() => answered.push('urgent'))]);
  // It was sent last. Part of the others are answered before the server has read it.
  expect(answered.indexOf('urgent')).toBeLessThan(700);
  session.close();
});

test.each([
  ['aliases of aliases (CVE-2019-11253)', 'application/yaml', bomb(), /yaml/],
  ['deep YAML (CVE-2019-11254)', 'application/yaml', `metadata: ${'['.repeat(20_000)}`, /exceeded max depth/],
  ['deep JSON', 'application/json', `{"data":${'['.repeat(100_000)}${']'.repeat(100_000)}}`, /exceeded max depth/],
  ['deep JSON that does not end', 'application/json', '[{"a":'.repeat(100_000), /unexpected end of JSON input/],
])('%s only cause an error with status 400', async (_what, contentType, body, message) => {
  const error = await refusal(post(body, contentType));
  expect([error.code, error.message]).toEqual([400, expect.stringMatching(message)]);
});

function bomb(): string {
  const lines = ['a: &a [x,x,x,x,x,x,x,x,x,x]'];
  for (const [name, of] of 'bcdefghi'.split('').map((letter, i) => [letter, 'abcdefgh'[i]!] as const)) {
    lines.push(`${name}: &${name} [${Array.from({ length: 10 }, () => `*${of}`).join(',')}]`);
  }
  return lines.join('\n');
}

test('a body may have at most 3 MiB', async () => {
  const error = await refusal(post(JSON.stringify(configMap('huge', { a: 'x'.repeat(3 * 1024 * 1024) }))));
  expect(error.status).toMatchObject({ code: 413, reason: 'RequestEntityTooLarge' });
});

test('the error for malformed JSON has upstream’s message', async () => {
  const error = await refusal(post('{"metadata": {"name": "x",}}'));
  expect(error.message).toBe(
    `the object provided is unrecognized (must be of type ConfigMap): couldn't get version/kind; json parse error: invalid character '}' looking for beginning of object key string ({"metadata": {"name": "x",}})`,
  );
});

test('keys that JavaScript treats as special are plain data in JSON and YAML', async () => {
  const data = JSON.parse('{"__proto__":"a","constructor":"b","prototype":"c","toString":"d"}') as Record<
    string,
    string
  >;
  await post(JSON.stringify(configMap('json-keys', data)).replace('"data":{', '"data":{"__proto__":"a",'));
  await post(
    'metadata: {name: yaml-keys}\ndata: {__proto__: a, constructor: b, prototype: c, toString: d}\n',
    'application/yaml',
  );
  for (const name of ['json-keys', 'yaml-keys']) {
    const { body } = await cluster.client.raw({ method: 'GET', path: `${maps}/${name}` });
    expect(Object.entries((JSON.parse(body.toString()) as { data: object }).data)).toEqual(
      expect.arrayContaining([
        ['__proto__', 'a'],
        ['constructor', 'b'],
        ['toString', 'd'],
      ]),
    );
  }
  expect(({} as Record<string, unknown>)['a']).toBeUndefined();
  await cluster.client.resource(configMaps).list({ labelSelector: 'constructor=x' });
});

test('a request over HTTP/2 may have hundreds of headers, such as the groups of an impersonated user', async () => {
  const session = connect2(`https://127.0.0.1:${cluster.server.port}`, tls());
  const groups = Array.from({ length: 300 }, (_, i) => `group-${i}`);
  const headers = { 'impersonate-user': 'someone', 'impersonate-group': groups } as unknown as Record<string, string>;
  expect(await ask2(session, { ...headers, ':path': '/api/v1/namespaces' })).toBe(403);
  session.destroy();
});
