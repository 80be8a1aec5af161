import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatDialError } from './http-probe.ts';
import { runLifecycleHandler, runProbe } from './run-probe.ts';

/** Responses that Go's client accepts. The first ones are typical of CGI scripts and of `echo ... | nc -l`. */
const looseResponses: Readonly<Record<string, string>> = {
  '/line-feeds': 'HTTP/1.1 200 OK\n\nok',
  '/mixed-line-ends': 'HTTP/1.1 200 OK\r\nContent-Type: text/plain\n\nok',
  '/more-than-its-length': 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok, and more\n',
  '/folded-header': 'HTTP/1.1 200 OK\r\nName: one\r\n two\r\n\r\nok',
  '/length-and-chunks':
    'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n',
  '/large-header': `HTTP/1.1 200 OK\r\nName: ${'x'.repeat(100_000)}\r\n\r\nok`,
};

let server: Server;
let port: number;
let requested: string[] = [];
/** The path /N redirects N times and then answers 200; /broken answers 500. */
beforeAll(async () => {
  server = createServer(({ url = '' }, response) => {
    requested.push(url);
    if (url in looseResponses) return void response.socket?.end(looseResponses[url]!);
    if (url === '/not-http') return void response.socket?.end('ok\n');
    if (url === '/silent') return;
    if (url === '/stalled') return void response.write('half');
    if (url === '/cut') return void response.write('half', () => response.destroy());
    if (url === '/endless') return void response.write('x'.repeat(20_000));
    const left = Number(url.slice(1));
    if (url === '/broken') response.writeHead(500);
    else if (url === '/to-broken') response.writeHead(302, { location: '/broken' });
    else if (url === '/elsewhere') response.writeHead(302, { location: 'http://other.invalid/broken' });
    else if (url === '/upgrade') response.writeHead(101, { connection: 'upgrade', upgrade: 'other' });
    else if (url === '/nowhere') response.writeHead(302);
    else if (left > 0) response.writeHead(307, { location: `http://127.0.0.1:${port}/${left - 1}` });
    response.end(url === '/elsewhere' ? 'moved' : undefined);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterAll(() => server.close());

async function probe(path: string, host?: string, timeoutSeconds = 30) {
  requested = [];
  const container = { name: 'c', image: 'i' };
  const target = { runtime: undefined as never, containerId: '', container, ip: '127.0.0.1' };
  return runProbe(target, { httpGet: { path, port, host }, timeoutSeconds });
}

test('a probe fails if it is redirected to a failing page of the same host', async () => {
  expect(await probe('/to-broken')).toEqual({ ok: false, message: 'HTTP probe failed with statuscode: 500' });
  expect(requested).toEqual(['/to-broken', '/broken']);
});

test('redirects to other hosts or without a location are not followed and count as success with a warning', async () => {
  const warning = 'Probe terminated redirects, Response body: ';
  expect(await probe('/elsewhere')).toMatchObject({ ok: true, warning: `${warning}moved` });
  expect(await probe('/nowhere')).toMatchObject({ ok: true, warning });
  expect(await probe('/1')).toEqual({ ok: true, message: '' });
});

test.each(Object.keys(looseResponses))('a probe accepts the response of %s, as in upstream', async (path) => {
  expect(await probe(path)).toEqual({ ok: true, message: 'ok' });
});

test('a response without a status line fails the probe', async () => {
  expect(await probe('/not-http')).toMatchObject({ ok: false });
});

test('a response that switches the protocol fails the probe', async () => {
  expect(await probe('/upgrade')).toEqual({ ok: false, message: 'HTTP probe failed with statuscode: 101' });
});

test('the timeout can be longer than a timer', async () => {
  expect(await probe('/1', undefined, 2 ** 31 - 1)).toMatchObject({ ok: true });
});

test('a probe sends at most ten requests', async () => {
  expect(await probe('/9')).toMatchObject({ ok: true });
  expect(await probe('/10')).toMatchObject({
    ok: false,
    message: `Get "http://127.0.0.1:${port}/0": stopped after 10 redirects`,
  });
  expect(requested).toHaveLength(10);
});

test('with an empty host, the address of the pod is used', async () => {
  expect(await probe('/', '')).toMatchObject({ ok: true });
  const target = {
    runtime: undefined as never,
    containerId: '',
    container: { name: 'c', image: 'i' },
    ip: '127.0.0.1',
  };
  expect(await runProbe(target, { tcpSocket: { host: '', port }, timeoutSeconds: 30 })).toMatchObject({ ok: true });
});

test('if all addresses of a host refuse the connection, the message names the first', () => {
  const errors = ['127.0.0.1', '::1'].map((address) => ({ code: 'ECONNREFUSED', address, port: 81 }));
  const error = Object.assign(new AggregateError(errors), { code: 'ECONNREFUSED' });
  expect(formatDialError(error)).toBe('dial tcp 127.0.0.1:81: connect: connection refused');
});

const withoutRuntime = {
  runtime: { execSync: () => Promise.reject(new Error('no runtime')) } as never,
  containerId: '',
  container: { name: 'c' },
  ip: '127.0.0.1',
};

test.each([
  [{ exec: { command: ['true'] } }, 'no runtime'],
  [{ httpGet: { port: 'www' } }, '"www"'],
  [{ tcpSocket: { port: 'www' } }, '"www"'],
])('the probe %j cannot be carried out, and has no outcome', async (handler, message) => {
  await expect(runProbe(withoutRuntime, handler)).rejects.toThrow(message);
});

test('a body that breaks off gives no outcome, but one that is too long does', async () => {
  await expect(probe('/cut')).rejects.toThrow('reading the body');
  expect(await probe('/endless')).toMatchObject({ ok: true });
});

test.each(['/broken', '/cut'])('a hook succeeds with any response: %s', async (path) => {
  expect(await runLifecycleHandler(withoutRuntime, { httpGet: { path, port } }, 30_000)).toMatchObject({ ok: true });
});

test('an HTTPS hook falls back to HTTP, without its credentials', async () => {
  const httpGet = { scheme: 'HTTPS', port, httpHeaders: [{ name: 'authorization', value: 'secret' }] };
  const request = once(server, 'request');
  expect(await runLifecycleHandler(withoutRuntime, { httpGet }, 30_000)).toMatchObject({
    ok: true,
    warning: expect.stringContaining('retry with HTTP succeeded'),
  });
  expect((await request)[0].headers).not.toHaveProperty('authorization');
});

test('the timeout ends a probe that waits for the headers or for the body', async () => {
  const message = expect.stringContaining('context deadline exceeded (Client.Timeout exceeded while awaiting headers)');
  expect(await probe('/silent', undefined, 0.05)).toEqual({ ok: false, message });
  await expect(probe('/stalled', undefined, 2)).rejects.toThrow('reading the body: context deadline exceeded');
});
