import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { callUrl, isPaused } from './call-url.ts';

const post = { headers: {}, body: 'text' };
const minuteMs = 60_000;

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://:token@127.0.0.1:${(server.address() as AddressInfo).port}/private-topic`;
}

test('the login in a URL is sent as basic authentication, and an endless response is not read', async () => {
  const seen: unknown[] = [];
  const url = await serve(({ method, headers }, response) => {
    seen.push([method, headers.authorization]);
    response.write('and so on');
  });
  expect([await callUrl(url, { post, nowMs: 0 }), await callUrl(url, { nowMs: 0 })]).toEqual([undefined, undefined]);
  const login = `Basic ${btoa(':token')}`;
  expect(seen).toEqual([
    ['POST', login],
    ['GET', login],
  ]);
});

test('a redirect is not followed', async () => {
  const paths: unknown[] = [];
  const url = await serve((request, response) => {
    paths.push(request.url);
    response.writeHead(307, { location: '/other' }).end();
  });
  const failure = await callUrl(url, { post, nowMs: 0 });
  expect(failure?.reason).toMatch(/^the receiver answered 307 Temporary Redirect; redirects are not followed/);
  expect(paths).toEqual(['/private-topic']);
});

test.for([
  ['120', 2],
  ['999999', 30],
  ['soon', 0],
] as const)('429 with Retry-After %s pauses for %i minutes', async ([header, minutes]) => {
  const url = await serve((request, response) =>
    response.writeHead(429, request.url, { 'retry-after': header }).end(request.url),
  );
  const failure = await callUrl(url, { post, nowMs: 0 });
  expect(failure).toEqual({
    sinceMs: 0,
    reason: 'the receiver answered 429 Too Many Requests',
    retryAtMs: minutes * minuteMs,
  });
  expect([isPaused(failure, minutes * minuteMs - 1), isPaused(failure, minutes * minuteMs)]).toEqual([true, false]);
});

test('a receiver that hangs is left, and the pause grows with the time of its failure', async () => {
  const url = await serve(() => undefined);
  const earlier = { sinceMs: 0, reason: '', retryAtMs: 0 };
  expect(await callUrl(url, { post, earlier, nowMs: 10 * minuteMs, timeoutMs: 100 })).toEqual({
    sinceMs: 0,
    reason: 'the receiver did not answer within 0.1 s',
    retryAtMs: 20 * minuteMs,
  });
});

test('the error of a connection has no part of the URL', async () => {
  const url = await serve((request) => request.socket.destroy());
  expect((await callUrl(url, { post, nowMs: 0 }))?.reason).toBe('the request failed (ECONNRESET)');
  expect((await callUrl(url.replace('http', 'https'), { nowMs: 0 }))?.reason).toBe('the request failed (EPROTO)');
});
