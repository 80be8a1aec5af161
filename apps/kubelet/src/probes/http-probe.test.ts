import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatDialError } from './http-probe.ts';
import { runProbe } from './run-probe.ts';

let server: Server;
let port: number;
let requested: string[] = [];
/** The path /N redirects N times and then answers 200; /broken answers 500. */
beforeAll(async () => {
  server = createServer(({ url = '' }, response) => {
    requested.push(url);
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
